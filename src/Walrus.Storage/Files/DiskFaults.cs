using Walrus.Storage.Files;

namespace Walrus.Storage;

/// <summary>Injects disk faults in application tests. Assign an instance to <see cref="LogOptions.Faults"/>. Thread-safe.</summary>
#pragma warning disable CA1001 // The instance has no single owner. The lock's lazily created handles are left to the finalizer.
public sealed class DiskFaults
#pragma warning restore CA1001
{
    private const int InputOutput = 5; // EIO

    private readonly ReaderWriterLockSlim _gate = new();
    private volatile bool _isFull;
    private bool _isCutOff;

    /// <summary>Simulates a full disk. Appends are rejected shortly afterwards, while trimming and deletion still work.</summary>
    public bool IsFull
    {
        get => _isFull;
        set
        {
            _isFull = value;
            Changed?.Invoke(this, EventArgs.Empty);
        }
    }

    /// <summary>Raised whenever <see cref="IsFull"/> is assigned.</summary>
    internal event EventHandler? Changed;

    /// <summary>Simulates a process crash: waits for I/O in flight, then permanently fails all further I/O.</summary>
    public void CutOff()
    {
        _gate.EnterWriteLock();
        _isCutOff = true;
        _gate.ExitWriteLock();
    }

    /// <summary>Begins a file operation that <see cref="CutOff"/> waits for. Throws if the crash was already injected.</summary>
    internal Passage Enter(string operation, string path)
    {
        _gate.EnterReadLock();
        if (!_isCutOff)
        {
            return new Passage(_gate);
        }

        _gate.ExitReadLock();
        throw operation == FailingFileSystem.Flushing
            ? FileFaults.FlushFailure(InputOutput, path)
            : FileFaults.FromErrno(InputOutput, operation, path);
    }

    internal readonly ref struct Passage(ReaderWriterLockSlim gate)
    {
        public void Dispose() => gate.ExitReadLock();
    }
}
