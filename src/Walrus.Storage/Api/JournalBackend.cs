namespace Walrus.Storage;

/// <summary>
/// The I/O method for journal files. All backends write the same bytes, so a store can be reopened with a different backend. Decision
/// records 0001 and 0002 in docs/internals/decisions compare the backends.
/// </summary>
internal enum JournalBackend
{
    /// <summary>Memory-mapped reads and writes. Fastest when flushes are rare, because writes need no system call.</summary>
    Mapped,

    /// <summary>
    /// Writes with pwrite and reads through a memory map. Fastest when every write is flushed. Falls back to <see cref="Positioned"/>
    /// outside Linux.
    /// </summary>
    MappedReads,

    /// <summary>
    /// Uses pread and pwrite. Intended for network file systems, where memory mapping is unsafe, and for simulated file systems.
    /// </summary>
    Positioned,

    /// <summary>
    /// Like <see cref="MappedReads"/>, but submits the write and the fsync as linked io_uring operations. Requires Linux with io_uring
    /// enabled.
    /// </summary>
    IoUring,
}
