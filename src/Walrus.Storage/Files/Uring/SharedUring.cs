using System.Diagnostics.CodeAnalysis;
using System.Runtime.Versioning;

namespace Walrus.Storage.Files.Uring;

/// <summary>A reference-counted io_uring shared by an engine's journal files. Thread-safe.</summary>
internal sealed class SharedUring(SharedUring.Create create)
{
    private readonly Lock _gate = new();
    private UringWriter? _writer;
    private int _users;

    /// <summary>Creates an io_uring, or returns false with the reason.</summary>
    internal delegate bool Create([NotNullWhen(true)] out UringWriter? writer, out string rejection);

    /// <summary>Adds a reference. Returns false with the reason if io_uring is unavailable.</summary>
    [SupportedOSPlatform("linux")]
    public bool TryAcquire([NotNullWhen(true)] out UringWriter? writer, out string rejection)
    {
        lock (_gate)
        {
            rejection = string.Empty;
            if (_writer is null && !create(out _writer, out rejection))
            {
                writer = null;
                return false;
            }

            _users++;
            writer = _writer;
            return true;
        }
    }

    /// <summary>Releases a reference. The last release closes the ring.</summary>
    [SupportedOSPlatform("linux")]
    public void Release()
    {
        lock (_gate)
        {
            if (--_users == 0)
            {
                _writer?.Dispose();
                _writer = null;
            }
        }
    }
}
