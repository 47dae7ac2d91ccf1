using Walrus.Storage.Journal;

namespace Walrus.Storage.Files.Backends;

/// <summary>Selects the journal I/O backend and its fallbacks.</summary>
internal static class JournalBackends
{
    /// <summary>ENODEV: the file system does not support mmap.</summary>
    private const int NoMappings = 19;

    /// <summary>
    /// Returns the default journal I/O backend. On Linux it writes with pwrite instead of mmap, because writing to an already flushed page
    /// through a map costs 2 to 7 µs. io_uring is never the default: its switch to a kernel thread costs more than the system call that it
    /// saves.
    /// </summary>
    public static JournalBackend For(FsyncSchedule schedule, bool isLinux) =>
        schedule.IsEach || isLinux ? JournalBackend.MappedReads : JournalBackend.Mapped;

    /// <summary>Returns the requested or default backend, falling back if the OS or the options rule it out.</summary>
    public static JournalBackendInUse Choose(JournalBackend? wanted, FsyncSchedule schedule, bool mayUseIoUring, bool isLinux)
    {
        JournalBackendInUse chosen = new(wanted ?? For(schedule, isLinux));
        if (chosen.Backend == JournalBackend.IoUring)
        {
            chosen = isLinux && mayUseIoUring
                ? chosen
                : chosen.Replace(JournalBackend.MappedReads, isLinux ? "io_uring was turned off" : "io_uring requires Linux");
        }

        // Outside Linux, MappedReads falls back to pread and pwrite. That is the normal choice there, so report it as a fallback only if
        // the caller requested a specific backend.
        return chosen.Backend == JournalBackend.MappedReads && !isLinux
            ? wanted is null
                ? new JournalBackendInUse(JournalBackend.Positioned)
                : chosen.Replace(JournalBackend.Positioned, "combining mmap reads with pwrite requires Linux")
            : chosen;
    }

    /// <summary>Disables mmap on network volumes, where a failed page fetch raises SIGBUS.</summary>
    public static JournalBackendInUse OnNetwork(JournalBackendInUse before) => before.Backend == JournalBackend.Positioned
        ? before
        : before.Replace(JournalBackend.Positioned, "memory mapping is unsafe on a network volume");

    /// <summary>Disables mapped writes on copy-on-write file systems, where a full volume raises SIGBUS.</summary>
    public static JournalBackendInUse OnCopying(JournalBackendInUse before) =>
        before.Backend is JournalBackend.Mapped or JournalBackend.IoUring
            ? before.Replace(
                JournalBackend.MappedReads,
                "memory-mapped writes are unsafe on a copy-on-write file system, where a full disk crashes the process")
            : before;

    /// <summary>True if mmap failed because the file system does not support it.</summary>
    public static bool IsMappingRejected(Files.FileFault fault) =>
        fault.Code == NoMappings || fault.Kind == Files.FileFaultKind.NotSupported;
}

/// <summary>
/// The selected backend. After a fallback, <paramref name="Instead"/> is the requested backend and <paramref name="Because"/> is the
/// reason.
/// </summary>
internal sealed record JournalBackendInUse(JournalBackend Backend, JournalBackend? Instead = null, string? Because = null)
{
    public JournalBackendInUse Replace(JournalBackend next, string because) => new(next, Instead ?? Backend, because);
}
