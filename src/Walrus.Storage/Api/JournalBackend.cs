namespace Walrus.Storage;

/// <summary>
/// How journal files are written and read. The bytes on disk are the same, so a store may change it at every opening;
/// docs/internals/decisions/0001 and 0002 compare them.
/// </summary>
public enum JournalBackend
{
    /// <summary>Memory-mapped reads and writes. Fastest when flushes are rare, because writes need no system call.</summary>
    Mapped,

    /// <summary>
    /// Writes with pwrite and reads through a memory map. Fastest when every write is flushed. Falls back to <see cref="Positioned"/>
    /// outside Linux.
    /// </summary>
    MappedReads,

    /// <summary>pread and pwrite. For file systems that are not to be mapped (network), and for simulated ones.</summary>
    Positioned,

    /// <summary>
    /// Like <see cref="MappedReads"/>, but submits the write and the fsync as linked io_uring operations. Requires Linux with io_uring
    /// enabled.
    /// </summary>
    IoUring,
}
