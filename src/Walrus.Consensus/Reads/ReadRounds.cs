namespace Walrus.Consensus;

/// <summary>
/// Implements ReadIndex (Raft thesis 6.4). A read records the commit index and waits until a majority acknowledges a later heartbeat. All
/// reads between two <see cref="Ready"/> batches share one heartbeat round.
/// </summary>
internal sealed class ReadRounds(SafetyRules rules)
{
    private readonly Queue<(ReadRequest Request, LogIndex Index, long Round)> _asked = new();
    private readonly List<ReadRequest> _beforeFirstCommit = [];

    /// <summary>
    /// The sequence number sent in heartbeats. Followers echo it, which confirms this node's leadership for pending reads.
    /// </summary>
    public long Round { get; private set; }

    /// <summary>True if pending reads are waiting for heartbeats that have not been sent yet.</summary>
    public bool IsRoundDue { get; private set; }

    public int Pending => _asked.Count + _beforeFirstCommit.Count;

    /// <summary>Queues a read, with <paramref name="committed"/> as its read index.</summary>
    public void Ask(ReadRequest request, LogIndex committed, bool hasCommittedInTerm)
    {
        if (!rules.MayRead(hasCommittedInTerm))
        {
            _beforeFirstCommit.Add(request);
            return;
        }

        if (!IsRoundDue)
        {
            Round++;
            IsRoundDue = true;
        }

        _asked.Enqueue((request, committed, Round));
    }

    /// <summary>Starts the reads that were deferred until the term's first commit.</summary>
    public void FirstCommitted(LogIndex committed)
    {
        foreach (ReadRequest request in _beforeFirstCommit)
        {
            Ask(request, committed, hasCommittedInTerm: true);
        }

        _beforeFirstCommit.Clear();
    }

    /// <summary>Records that the current round's heartbeats were sent.</summary>
    public void Sent() => IsRoundDue = false;

    /// <summary>
    /// Adds to <paramref name="into"/> the reads that can proceed now that a majority has acknowledged heartbeat round
    /// <paramref name="round"/>.
    /// </summary>
    public void Confirmed(long round, List<ReadResult> into)
    {
        while (_asked.TryPeek(out (ReadRequest Request, LogIndex Index, long Round) oldest) && rules.IsConfirmed(oldest.Round, round))
        {
            _asked.Dequeue();
            into.Add(new ReadResult(oldest.Request, IsConfirmed: true, oldest.Index));
        }
    }

    /// <summary>Fails all pending reads after a loss of leadership.</summary>
    public void Reject(List<ReadResult> into)
    {
        IEnumerable<ReadRequest> all = _beforeFirstCommit.Concat(_asked.Select(static read => read.Request));
        into.AddRange(all.Select(static request => new ReadResult(request, IsConfirmed: false, LogIndex.Zero)));
        _beforeFirstCommit.Clear();
        _asked.Clear();
    }
}
