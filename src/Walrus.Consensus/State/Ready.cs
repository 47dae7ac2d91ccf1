namespace Walrus.Consensus;

/// <summary>
/// A batch of work for the host, in this order: persist <see cref="HardState"/>, <see cref="Entries"/> and <see cref="SnapshotWrites"/>;
/// flush if <see cref="MustFlush"/>; send <see cref="Messages"/>; install <see cref="Install"/>; apply <see cref="Committed"/>; complete
/// <see cref="Reads"/>; call <see cref="RaftNode.Advance"/>. <see cref="EarlyMessages"/> may be sent at any time. The writes may reach the
/// disk in any order before the flush.
/// </summary>
/// <remarks>The node reuses this object and its lists after <see cref="RaftNode.Advance"/>.</remarks>
public sealed class Ready
{
    /// <summary>Messages that may be sent before the flush, so that a leader replicates in parallel with its own write.</summary>
    public IReadOnlyList<Message> EarlyMessages => EarlyMessageList;

    /// <summary>The hard state to persist; null when it has not changed.</summary>
    public HardState? HardState { get; internal set; }

    /// <summary>Entries to write, replacing the log from the first entry's index. May repeat entries that were written before.</summary>
    public IReadOnlyList<LogEntry> Entries => EntryList;

    /// <summary>Received snapshot chunks to store. They do not require a flush.</summary>
    public IReadOnlyList<SnapshotWrite> SnapshotWrites => SnapshotWriteList;

    /// <summary>
    /// True if term, vote or entries changed and must be durable before <see cref="Messages"/> are sent. False if only the commit index
    /// changed.
    /// </summary>
    public bool MustFlush { get; internal set; }

    /// <summary>
    /// Messages to send after this batch's entries, term and vote are durable. Send each at most once, in any order; losses are tolerated.
    /// </summary>
    public IReadOnlyList<Message> Messages => MessageList;

    /// <summary>
    /// A fully received snapshot. The host verifies it, durably replaces the log, restores the state machine and calls
    /// <see cref="RaftNode.ReportSnapshot"/>. No entries are delivered until then.
    /// </summary>
    public Snapshot? Install { get; internal set; }

    /// <summary>Committed entries to apply, in order and each once.</summary>
    public IReadOnlyList<LogEntry> Committed => CommittedList;

    /// <summary>The results of finished ReadIndex requests.</summary>
    public IReadOnlyList<ReadResult> Reads => ReadList;

    /// <summary>The node's role and known leader, or null if neither has changed since the last <see cref="Ready"/>.</summary>
    public SoftState? SoftState { get; internal set; }

    internal List<Message> EarlyMessageList { get; } = [];

    internal List<LogEntry> EntryList { get; } = [];

    internal List<SnapshotWrite> SnapshotWriteList { get; } = [];

    internal List<Message> MessageList { get; } = [];

    internal List<LogEntry> CommittedList { get; } = [];

    internal List<ReadResult> ReadList { get; } = [];

    internal bool IsEmpty =>
        HardState is null && Install is null && SoftState is null
        && EarlyMessageList.Count + EntryList.Count + SnapshotWriteList.Count + MessageList.Count + CommittedList.Count + ReadList.Count
            == 0;

    internal void Clear()
    {
        HardState = null;
        MustFlush = false;
        Install = null;
        SoftState = null;
        EarlyMessageList.Clear();
        EntryList.Clear();
        SnapshotWriteList.Clear();
        MessageList.Clear();
        CommittedList.Clear();
        ReadList.Clear();
    }
}
