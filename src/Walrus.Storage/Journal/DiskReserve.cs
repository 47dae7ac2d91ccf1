using Walrus.Storage.Files;

namespace Walrus.Storage.Journal;

/// <summary>
/// Keeps entries from filling the volume to the last byte: they are refused while less is free than the journal ring may hold and two files more, and while the
/// engine finds no room. What the journal holds can then still be packed, the store be opened, and topics be trimmed and deleted, which all take a little space
/// before they free any. Thread-safe.
/// </summary>
/// <param name="files">Says how much is free.</param>
/// <param name="directory">The store's.</param>
/// <param name="bytes">How much is kept, see <see cref="BytesFor"/>.</param>
/// <param name="toCome">What the ring will still take for its files, which is as good as taken.</param>
internal sealed class DiskReserve(IFileSystem files, string directory, long bytes, Func<long> toCome)
{
    private volatile DiskFullException? _refusal;

    /// <summary>
    /// For a ring of so many files: one more than it has may be needed to open the store, and packs are a little larger than what is in them.
    /// </summary>
    public static long BytesFor(long fileBytes, int filesMax) => fileBytes * (filesMax + 2);

    /// <summary>Entries are refused since, or are taken again. Raised by the thread that has found it out, which waits.</summary>
    public event EventHandler? Changed;

    /// <summary>Why entries are refused; null while there is room.</summary>
    public DiskFullException? Refusal => _refusal;

    /// <summary>Looks how much is free. True when entries are refused since, or are taken again.</summary>
    public bool Look() => Set(BytesLeft() < bytes ? new DiskFullException(directory, bytes) : null);

    /// <summary>The engine has met a full volume, whatever the last look said. True when entries are refused since.</summary>
    public bool Met(DiskFullException full) => Set(full);

    /// <summary>What can be written without touching the reserve; nothing while entries are refused.</summary>
    public long SpareBytes => _refusal is null ? BytesLeft() - bytes : 0;

    /// <summary>Space for operations that free more than they write. Half the reserve stays for packing and for opening the store.</summary>
    public long SpareBytesToFreeMore => BytesLeft() - (bytes / 2);

    /// <summary>Call before accepting entries.</summary>
    /// <exception cref="DiskFullException">They are refused.</exception>
    public void ThrowIfShort()
    {
        if (_refusal is { } refusal)
        {
            throw refusal.Again();
        }
    }

    private bool Set(DiskFullException? refusal)
    {
        bool hasChanged = _refusal is null != refusal is null;
        _refusal = refusal;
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
            return long.MaxValue; // Where that cannot be known, the engine goes on until it meets the end.
        }
    }
}
