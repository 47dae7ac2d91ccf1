using Walrus.Storage.Journal;

namespace Walrus.Storage;

/// <content>Measurements for a host that watches the disk.</content>
public sealed partial class LogEngine
{
    /// <summary>How long the current flush of the journal has been running, or zero if none is running.</summary>
    internal TimeSpan CurrentFlushDuration => _context.Flusher.RunningTime;

    /// <summary>The budget of the engine's background I/O. A host charges its own background reads and writes to it too.</summary>
    internal IoBudget IoBudget => _context.IoBudget;

    /// <summary>
    /// Waits in the write queue like an append, so the duration of the call shows how long writes wait for the disk. Returns the disk
    /// space, or null if it is unknown. Also flushes the journal if the disk has been idle for five seconds.
    /// </summary>
    /// <param name="flush">Whether to include a flush in any case.</param>
    /// <param name="cancellationToken">Cancels only the wait.</param>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    internal ValueTask<DiskSpace?> ProbeDiskAsync(bool flush, CancellationToken cancellationToken = default) =>
        RunAsync(new DiskProbeCommand(_context.Flusher, _context.Reserve, flush), cancellationToken);
}
