using Walrus.Storage.Files;

namespace Walrus.Storage.Journal;

/// <summary>
/// Rejects appends when the free disk space falls below a reserve, so that archiving the journal, opening the store and deleting data still
/// work. <paramref name="toCome"/> returns the space needed by journal files that are not yet created. Thread-safe.
/// </summary>
internal sealed class DiskReserve(IFileSystem files, string directory, long bytes, Func<long> toCome)
{
    private const int LowSpaceFactor = 4;

    private volatile DiskFullException? _rejection;
    private volatile bool _isLow;

    /// <summary>
    /// Returns the free disk space to reserve: the size of all journal files, plus one file for reopening the store and one for the
    /// overhead of archiving.
    /// </summary>
    public static long BytesFor(long fileBytes, int filesMax) => fileBytes * (filesMax + 2);

    /// <summary>Raised synchronously when the disk-full state changes.</summary>
    public event EventHandler? Changed;

    public long Bytes => bytes;

    /// <summary>The error with which appends are rejected, or null.</summary>
    public DiskFullException? Rejection => _rejection;

    /// <summary>True if the last check found less than four times the reserve, or if appends are rejected.</summary>
    public bool IsLow => _isLow || _rejection is not null;

    /// <summary>Checks the free space. Returns true if the disk-full state changed.</summary>
    public bool Look()
    {
        long left = BytesLeft();
        _isLow = left < LowSpaceFactor * bytes;
        return Set(left < bytes ? new DiskFullException(directory, bytes) : null);
    }

    /// <summary>Records a disk-full error. Returns true if the state changed.</summary>
    public bool Met(DiskFullException full) => Set(full);

    /// <summary>The free disk space beyond the amount reserved for archiving and deleting data, or 0 while the disk is full.</summary>
    public long SpareBytes => _rejection is null ? BytesLeft() - bytes : 0;

    /// <summary>
    /// The disk space available to operations that free more than they write. They may use half of the reserved space; the other half stays
    /// for archiving the journal and reopening the store.
    /// </summary>
    public long SpareBytesToFreeMore => BytesLeft() - (bytes / 2);

    /// <summary>Throws <see cref="DiskFullException"/> if appends must be rejected.</summary>
    public void ThrowIfShort()
    {
        if (_rejection is { } rejection)
        {
            throw rejection.Again();
        }
    }

    /// <summary>Returns the volume's size and free space, or null if they cannot be read.</summary>
    public DiskSpace? Measure()
    {
        try
        {
            return files.TotalBytes(directory) is { } total and > 0
                ? new DiskSpace(total, Math.Clamp(files.FreeBytes(directory), 0, total))
                : null;
        }
        catch (StorageException)
        {
            return null;
        }
    }

    private bool Set(DiskFullException? rejection)
    {
        bool hasChanged = _rejection is null != rejection is null;
        _rejection = rejection;
        if (hasChanged)
        {
            Changed?.Invoke(this, EventArgs.Empty);
        }

        return hasChanged;
    }

    private long BytesLeft()
    {
        try
        {
            return files.FreeBytes(directory) - toCome();
        }
        catch (StorageException)
        {
            return long.MaxValue; // Free space is unknown. Continue until a write fails.
        }
    }
}
