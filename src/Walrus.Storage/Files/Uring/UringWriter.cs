using System.Diagnostics.CodeAnalysis;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Files.Uring;

/// <summary>
/// Writes and flushes in one io_uring submission. Copies data to a native buffer, so the GC cannot move it in flight. Thread-safe.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class UringWriter : IDisposable
{
    private readonly Lock _gate = new();
    private readonly UringRing _ring;
    private readonly AlignedBuffer _buffer;
    private readonly byte _write;

    private UringWriter(UringRing ring, bool mayRegister)
    {
        _ring = ring;
        _buffer = new AlignedBuffer(JournalStage.StageBytes);
        _write = mayRegister && ring.TryRegister(_buffer) ? UringEntry.WriteFixed : UringEntry.Write;
    }

    /// <summary>The maximum write size.</summary>
    public static int BytesMax => JournalStage.StageBytes;

    /// <summary>Creates a writer. Uses an unregistered buffer if <paramref name="mayRegister"/> is false.</summary>
    public static bool TryCreate(bool mayRegister, [NotNullWhen(true)] out UringWriter? writer, out string rejection)
    {
        writer = UringRing.TryCreate(out UringRing? ring, out rejection) ? new UringWriter(ring, mayRegister) : null;
        return writer is not null;
    }

    /// <summary>
    /// Writes at most <see cref="BytesMax"/> bytes, then flushes. After an <see cref="IOException"/>, the outcome is unknown.
    /// </summary>
    public LinkedOutcome WriteAndFlush(SafeFileHandle file, long position, ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            if (_ring.IsBroken)
            {
                return new LinkedOutcome(LinkedEnd.Unfinished, 0, 0);
            }

            bytes.CopyTo(_buffer.Span);
            bool isHeld = false;
            try
            {
                file.DangerousAddRef(ref isHeld);
                int descriptor = (int)file.DangerousGetHandle();
                UringEntry write = new()
                {
                    Operation = _write,
                    Descriptor = descriptor,
                    Offset = (ulong)position,
                    Address = (ulong)_buffer.Address,
                    Length = (uint)bytes.Length,
                };
                UringEntry flush = new() { Operation = UringEntry.Fsync, Descriptor = descriptor, OperationFlags = UringEntry.DataOnly };
                (int? written, int? flushed) = _ring.RunLinked(write, flush);
                return LinkedOutcome.Of(written, flushed, bytes.Length);
            }
            finally
            {
                if (isHeld)
                {
                    file.DangerousRelease();
                }
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            _ring.Dispose();
            if (!_ring.IsBroken)
            {
                _buffer.Dispose();
            }
        }
    }
}
