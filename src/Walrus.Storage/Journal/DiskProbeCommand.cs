namespace Walrus.Storage.Journal;

/// <summary>
/// Passes through the commit queue like a write, and measures the disk space on the way. Stores nothing. A file system that hangs blocks
/// the commit thread, and not the caller's.
/// </summary>
internal sealed class DiskProbeCommand(Flusher flusher, DiskReserve reserve, bool flush) : JournalCommand<DiskSpace?>
{
    private static readonly TimeSpan IdleFlushInterval = TimeSpan.FromSeconds(5);

    private DiskSpace? _space;

    /// <inheritdoc/>
    public override bool NeedsFlush => flush;

    /// <inheritdoc/>
    public override int Waiters => 0;

    /// <inheritdoc/>
    protected override DiskSpace? Outcome => _space;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        _space = reserve.Measure();

        // Nothing else would reveal a fault of an idle disk. Unlike a group commit, a direct flush appends no flush marker.
        if (!flush && flusher.IdleTime >= IdleFlushInterval)
        {
            writer.WriteOut();
            flusher.Flush();
        }

        return true;
    }
}
