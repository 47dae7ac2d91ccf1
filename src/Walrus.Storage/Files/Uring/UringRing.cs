using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Files.Uring;

/// <summary>
/// An io_uring that runs two linked operations synchronously, so its completion queue cannot overflow. Not thread-safe. Does not use
/// IORING_SETUP_SINGLE_ISSUER, because journal writes are submitted from different threads.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe class UringRing : IDisposable
{
    private const uint EntriesAtOnce = 2;

    private readonly SafeFileHandle _ring;
    private readonly nint _rings;
    private readonly nuint _ringsBytes;
    private readonly UringEntry* _entries;
    private readonly nuint _entriesBytes;
    private readonly UringParameters _layout;
    private ulong _sequence;
    private bool _isDisposed;

    private UringRing(SafeFileHandle ring, UringParameters layout)
    {
        _ring = ring;
        _layout = layout;
        _ringsBytes = Math.Max(
            layout.SubmissionArray + (layout.SubmissionEntries * sizeof(uint)),
            layout.Completions + (layout.CompletionEntries * (uint)sizeof(UringCompletion)));
        _entriesBytes = layout.SubmissionEntries * (uint)sizeof(UringEntry);
        _rings = Map(_ringsBytes, UringCalls.RingsOffset);
        try
        {
            _entries = (UringEntry*)Map(_entriesBytes, UringCalls.EntriesOffset);
        }
        catch (IOException)
        {
            _ = LibC.Unmap(_rings, _ringsBytes);
            throw;
        }
    }

    /// <summary>True if submitted operations may still be in flight after an error. Their buffers must never be freed.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>Creates a ring, or returns false with the reason.</summary>
    public static bool TryCreate([System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out UringRing? ring, out string rejection)
    {
        ring = null;
        if (!Environment.Is64BitProcess)
        {
            rejection = "io_uring requires a 64-bit process";
            return false;
        }

        UringParameters layout = default;
        int descriptor = UringCalls.Setup(EntriesAtOnce, &layout);
        if (descriptor < 0)
        {
            rejection = UringErrors.Of(Marshal.GetLastPInvokeError());
            return false;
        }

        SafeFileHandle handle = new(descriptor, ownsHandle: true);
        try
        {
            if ((layout.Features & UringParameters.FeaturesNeeded) != UringParameters.FeaturesNeeded)
            {
                throw new IOException("the kernel's io_uring is older than 5.5");
            }

            ring = new UringRing(handle, layout);
            rejection = string.Empty;
            return true;
        }
        catch (IOException e)
        {
            handle.Dispose();
            rejection = e.Message;
            return false;
        }
    }

    /// <summary>Registers a fixed buffer at index 0. May fail because of RLIMIT_MEMLOCK.</summary>
    public bool TryRegister(AlignedBuffer buffer)
    {
        LibC.Vector registered = new() { Start = (byte*)buffer.Address, Length = (nuint)buffer.Span.Length };
        return UringCalls.RegisterBuffer(_ring, &registered) == 0;
    }

    /// <summary>
    /// Submits two linked operations, waits for them and returns their results. A null result means that the operation was not submitted.
    /// </summary>
    /// <exception cref="IOException">The outcome is unknown and the ring is unusable.</exception>
    public (int? First, int? Second) RunLinked(UringEntry first, UringEntry second)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        _sequence += 2;
        first.UserData = _sequence;
        first.Flags = UringEntry.LinkNext;
        second.UserData = _sequence + 1;
        uint tail = Field(_layout.SubmissionTail);
        Put(tail, first);
        Put(tail + 1, second);
        Volatile.Write(ref Field(_layout.SubmissionTail), tail + 2);

        // Ignore the return value: the submission queue's head shows how many entries the kernel consumed, and Collect retries an
        // interrupted wait.
        _ = UringCalls.Enter(_ring, submit: EntriesAtOnce, wait: EntriesAtOnce);
        uint taken = Volatile.Read(ref Field(_layout.SubmissionHead)) - tail;
        Volatile.Write(ref Field(_layout.SubmissionTail), tail + taken);
        return Collect((int)taken);
    }

    public void Dispose()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            _ = LibC.Unmap((nint)_entries, _entriesBytes);
            _ = LibC.Unmap(_rings, _ringsBytes);
            _ring.Dispose();
        }
    }

    private (int? First, int? Second) Collect(int expected)
    {
        Span<int?> results = [null, null];
        SpinWait pause = default;
        for (int got = 0; got < expected;)
        {
            uint head = Field(_layout.CompletionHead);
            if (head == Volatile.Read(ref Field(_layout.CompletionTail)))
            {
                WaitForOne(ref pause);
                continue;
            }

            UringCompletion done = Completions[head & Field(_layout.CompletionMask)];
            Volatile.Write(ref Field(_layout.CompletionHead), head + 1);
            if (done.UserData - _sequence < EntriesAtOnce)
            {
                results[(int)(done.UserData - _sequence)] = done.Result;
                got++;
            }
        }

        return (results[0], results[1]);
    }

    private void WaitForOne(ref SpinWait pause)
    {
        if (UringCalls.Enter(_ring, submit: 0, wait: 1) >= 0)
        {
            return;
        }

        int errno = Marshal.GetLastPInvokeError();
        if (!UringErrors.IsPassing(errno))
        {
            IsBroken = true;
            throw new IOException($"waiting for io_uring failed with error {errno}", errno);
        }

        pause.SpinOnce();
    }

    private void Put(uint at, UringEntry entry)
    {
        uint slot = at & Field(_layout.SubmissionMask);
        _entries[slot] = entry;
        ((uint*)(_rings + (nint)_layout.SubmissionArray))[slot] = slot;
    }

    private UringCompletion* Completions => (UringCompletion*)(_rings + (nint)_layout.Completions);

    private ref uint Field(uint offset) => ref *(uint*)(_rings + (nint)offset);

    private nint Map(nuint bytes, long offset)
    {
        nint at = UringCalls.Map(0, bytes, UringCalls.ReadWrite, UringCalls.SharedPopulated, _ring, offset);
        return at != -1 ? at : throw new IOException($"mapping the io_uring queues failed with error {Marshal.GetLastPInvokeError()}");
    }
}
