using Walrus.Storage.Files;

namespace Walrus.Storage;

/// <summary>
/// A disk that fails on command, for tests of programs that keep their data in an engine: give it to <see cref="LogOptions.Faults"/>. Thread-safe.
/// </summary>
#pragma warning disable CA1001 // The lock creates its handles only for long waits, and they are left to the collector: the last engine to use the disk is not known.
public sealed class DiskFaults
#pragma warning restore CA1001
{
    private const int InputOutput = 5; // EIO

    private readonly ReaderWriterLockSlim _gate = new();
    private volatile bool _isFull;
    private bool _isCutOff;

    /// <summary>
    /// True lets the volume say that it is full: entries are refused soon, and what frees space goes on. False, unless set, gives the room back.
    /// </summary>
    public bool IsFull
    {
        get => _isFull;
        set
        {
            _isFull = value;
            Changed?.Invoke(this, EventArgs.Empty);
        }
    }

    /// <summary>Raised when the disk is full, or is not any more.</summary>
    internal event EventHandler? Changed;

    /// <summary>
    /// From now on nothing reaches the files, for good: what the engine still does comes to nothing, as if its process had been killed at this moment. Waits
    /// for what is being written.
    /// </summary>
    public void CutOff()
    {
        _gate.EnterWriteLock();
        _isCutOff = true;
        _gate.ExitWriteLock();
    }

    /// <summary>For the time of one call to a file, which <see cref="CutOff"/> waits for.</summary>
    /// <exception cref="StorageException">The files are cut off.</exception>
    internal Passage Enter(string operation, string path)
    {
        _gate.EnterReadLock();
        if (!_isCutOff)
        {
            return new Passage(_gate);
        }

        _gate.ExitReadLock();
        throw operation == FailingFileSystem.Flushing ? FileFaults.FlushFailure(InputOutput, path) : FileFaults.FromErrno(InputOutput, operation, path);
    }

    /// <summary>Ends with the call.</summary>
    internal readonly ref struct Passage(ReaderWriterLockSlim gate)
    {
        public void Dispose() => gate.ExitReadLock();
    }
}
