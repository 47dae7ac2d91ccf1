namespace Walrus.Storage.Files;

/// <summary>
/// An open file. Positions are bytes from its start. I/O errors are thrown as <see cref="StorageException"/>. The caller must never retry a
/// failed <see cref="Flush"/>, because the kernel may have dropped the unwritten pages.
/// </summary>
internal interface IFile : IReadOnlyFile
{
    /// <summary>
    /// Preallocates and zero-fills the file, so that later writes need no new extents. After <see cref="DiskFullException"/>, the length is
    /// undefined.
    /// </summary>
    void Allocate(long length);

    /// <summary>Preallocates without zero-filling where supported. The first flush of each block is then slower.</summary>
    void Reserve(long length) => Allocate(length);

    /// <summary>Writes all of <paramref name="bytes"/> to the OS page cache. They survive a process crash, but not a power loss.</summary>
    void Write(long position, ReadOnlySpan<byte> bytes);

    /// <summary>
    /// Starts a background write. Do not modify <paramref name="buffer"/> until the next <see cref="StartWrite"/>,
    /// <see cref="FinishWrites"/> or <see cref="Flush"/> has ended. Those calls wait for this write and throw its error. Not thread-safe.
    /// </summary>
    void StartWrite(long position, AlignedBuffer buffer, int count) => Write(position, buffer.Span[..count]);

    /// <summary>Waits for the write in flight and throws its error, if any.</summary>
    void FinishWrites()
    {
    }

    /// <summary>
    /// Deallocates a range without changing the file length. Returns false if unsupported. Durable only after <see cref="Flush"/>.
    /// </summary>
    bool PunchHole(long position, long bytes);

    /// <summary>True if the file is known to have no name left: it was deleted, and no hard link refers to it.</summary>
    bool IsUnlinked => false;

    /// <summary>Advises the system to drop the file's flushed pages from its cache.</summary>
    void LeaveCache()
    {
    }

    /// <summary>
    /// Makes all earlier writes durable (fdatasync). After a <see cref="FlushFailedException"/>, the flush must not be retried, because the
    /// kernel may have dropped the unwritten pages.
    /// </summary>
    void Flush();
}
