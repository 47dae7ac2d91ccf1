namespace Walrus.Consensus;

/// <summary>
/// The leader's replication state for one follower (nextIndex and matchIndex in the Raft paper). Matched is always less than Next.
/// </summary>
internal sealed class Progress(NodeId id, LogIndex next, RaftOptions options)
{
    private readonly InFlight _inFlight = new(options.AppendsInFlight, options.AppendBytesInFlight);
    private bool _isProbeOut;

    public NodeId Id => id;

    public ProgressState State { get; private set; }

    /// <summary>The match index: the last entry known to be durable on the follower.</summary>
    public LogIndex Matched { get; private set; }

    /// <summary>The next entry to send.</summary>
    public LogIndex Next { get; private set; } = next;

    /// <summary>The last commit index sent to the follower.</summary>
    public LogIndex CommittedSent { get; private set; }

    /// <summary>True if the follower responded since the last quorum check.</summary>
    public bool IsActive { get; set; } = true;

    /// <summary>The latest ReadIndex round that the follower acknowledged.</summary>
    public long ConfirmedRound { get; set; }

    /// <summary>True if an append must be sent even without new entries, to detect lost messages.</summary>
    public bool IsProbeDue { get; private set; }

    /// <summary>The snapshot transfer in progress, or null.</summary>
    public SnapshotTransfer? Transfer { get; private set; }

    /// <summary>True while entries may be sent.</summary>
    public bool MaySendEntries => State switch
    {
        ProgressState.Probe => !_isProbeOut,
        ProgressState.Replicate => !_inFlight.IsFull,
        _ => false,
    };

    /// <summary>True if an empty append may be sent, which is allowed even when the window is full.</summary>
    public bool MaySendEmpty => State == ProgressState.Replicate || (State == ProgressState.Probe && !_isProbeOut);

    /// <summary>Records a sent append message.</summary>
    public void Sent(LogIndex last, int entries, int bytes, LogIndex committed)
    {
        CommittedSent = LogIndex.Max(CommittedSent, committed);
        IsProbeDue = false;
        if (State == ProgressState.Probe)
        {
            _isProbeOut = true;
        }
        else if (entries > 0)
        {
            Next = last.Next;
            _inFlight.Add(last, bytes);
        }
    }

    /// <summary>Records the follower's acknowledgement up to <paramref name="index"/>.</summary>
    public void Acknowledged(LogIndex index, LogIndex logBase)
    {
        bool isNew = index > Matched;
        Matched = LogIndex.Max(Matched, index);
        Next = LogIndex.Max(Next, index.Next);
        if (State == ProgressState.Replicate)
        {
            _inFlight.FreeThrough(index);
        }
        else if ((State == ProgressState.Probe && index == Matched) || (State == ProgressState.Snapshot && isNew && Matched >= logBase))
        {
            Become(ProgressState.Replicate);
        }
    }

    /// <summary>
    /// Records how far a follower that may not vote has received the log. Advances <see cref="Next"/> but not <see cref="Matched"/>, so
    /// that this follower never counts towards a commit.
    /// </summary>
    public void Received(LogIndex index, LogIndex logBase)
    {
        if (State == ProgressState.Replicate)
        {
            _inFlight.FreeThrough(index);
        }
        else if (State == ProgressState.Probe || index >= logBase)
        {
            Become(ProgressState.Replicate);
        }

        Next = LogIndex.Max(Next, index.Next);
    }

    /// <summary>
    /// Lowers <see cref="Next"/> after a rejected AppendEntries request, and ignores stale rejections. A follower that rejects entries that
    /// it once acknowledged has lost data. It is probed once per heartbeat and makes no progress until it is removed and added again.
    /// </summary>
    public void Rejected(LogIndex rejected, LogIndex candidate)
    {
        if (State == ProgressState.Replicate && rejected > Matched)
        {
            Become(ProgressState.Probe);
        }
        else if (State == ProgressState.Probe && rejected > Matched && rejected == Next.Previous)
        {
            Next = LogIndex.Max(LogIndex.Min(rejected, candidate.Next), Matched.Next);
            _isProbeOut = false;
        }
    }

    /// <summary>Records a heartbeat response. Schedules a probe if the follower still lags, because appends may have been lost.</summary>
    public void Answered(LogIndex last)
    {
        _isProbeOut = false;
        IsProbeDue = Matched < last || State == ProgressState.Probe;
    }

    /// <summary>Falls back to probing after the transport reported lost messages.</summary>
    public void Unreachable()
    {
        if (State == ProgressState.Replicate)
        {
            Become(ProgressState.Probe);
        }

        Transfer?.Lost();
    }

    /// <summary>Starts a snapshot transfer.</summary>
    public void SendSnapshot(Snapshot snapshot)
    {
        Become(ProgressState.Snapshot);
        Transfer = new SnapshotTransfer(snapshot);
    }

    /// <summary>Changes state and clears the send window. Replication resumes after the match index.</summary>
    private void Become(ProgressState state)
    {
        State = state;
        Next = state == ProgressState.Snapshot ? Next : Matched.Next;
        Transfer = null;
        _isProbeOut = false;
        IsProbeDue = false;
        _inFlight.Clear();
    }
}
