using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Determines a segment's end offset during a failover, for one epoch. A state machine without I/O: responses and time go in, and
/// <see cref="SealEffect"/>s come out, starting with the first <see cref="Tick"/>.
/// </summary>
/// <remarks>
/// <para>Fencing makes a replica reject the old leader. Of N replicas, an ack quorum is a majority, and a seal quorum is the smallest
/// number that overlaps every majority.</para>
/// <para>No acknowledged record is lost. It was durable on an ack quorum before fencing, so the longest replica of a fenced seal quorum
/// contains it. Replicas that may have lost records do not count towards the seal quorum.</para>
/// <para>Before the end offset is proposed, missing records are copied until an ack quorum has the whole segment. If N is even, a seal
/// quorum (N/2) suffices after <see cref="CopiesPatience"/>, because losing any minority still leaves one complete
/// replica.</para>
/// <para>An under-replicated segment always needs an ack quorum (<see cref="NeedsAckQuorum"/>), because sealing makes its uncommitted
/// records readable. A replica that may have lost records, or a spare node, can then receive the data. Neither influences the end
/// offset.</para>
/// <para>Too few replicas may be known to be intact, for example after a cluster-wide power failure without fsync
/// (<see cref="IsDoubtful"/>). The longest replica then determines the end offset, once all replicas on nodes that were not removed have
/// reported. An unreadable replica blocks this until an operator intervenes.</para>
/// </remarks>
internal sealed class SealCoordinator(ReplicaSet set, SegmentEpoch epoch, TimeSpan begun, Func<NodeId, bool>? isRemoved = null)
{
    /// <summary>
    /// How long a failover tries to copy the complete segment to a majority of its replicas. After this time, a segment with an even number
    /// of replicas may be sealed once half of them are complete.
    /// </summary>
    public static readonly TimeSpan CopiesPatience = TimeSpan.FromSeconds(1);

    private readonly SealReplica[] _replicas = [.. set.Nodes.Select(node => new SealReplica(node, isRemoved?.Invoke(node) == true))];
    private readonly List<SealEffect> _effects = [];
    private SealReplica? _spare;
    private TimeSpan? _enoughSince;
    private int _turn;

    /// <summary>
    /// If true, the failover waits until a majority of replicas hold the complete segment, and never settles for fewer after a timeout.
    /// </summary>
    public bool NeedsAckQuorum { get; init; }

    /// <summary>
    /// True if the failover has waited too long for a majority of replicas to hold the whole segment. The caller should then supply another
    /// node to copy it to, with <see cref="AddSpare"/>.
    /// </summary>
    public bool WantsSpare { get; private set; }

    /// <summary>
    /// The node that was added as an extra replica during this failover, once it has all records up to <see cref="End"/>; otherwise null.
    /// </summary>
    public NodeId? Spare => _spare?.Held >= End ? _spare!.Node : null;

    /// <summary>
    /// True if acknowledged records may have been lost: so few replicas are known to be intact that a majority could have stored a record
    /// without any of them.
    /// </summary>
    public bool IsDoubtful { get; private set; }

    /// <summary>True if the segment may have been longer, also if its fsync policy has accepted that.</summary>
    public bool MayHaveLostRecords => IsDoubtful || Array.Exists(_replicas, static replica => replica.MayHaveLostUnflushed);

    /// <summary>True if every replica is fenced and known not to have lost records.</summary>
    public bool IsCertain => Array.TrueForAll(_replicas, replica => replica is { End: not null, MayHaveLostUnflushed: false });

    /// <summary>The proposed end offset, or null.</summary>
    public Offset? End { get; private set; }

    /// <summary>True once the coordinator has proposed an end or aborted.</summary>
    public bool IsDone { get; private set; }

    /// <summary>The number of replicas that reported a trustworthy end offset.</summary>
    public int KnownLengths => _replicas.Count(replica => replica.End is not null);

    /// <summary>The time at which <see cref="Tick"/> is next needed, or null.</summary>
    public TimeSpan? Wake { get; private set; }

    /// <summary>Returns and clears the actions that the caller must perform next, such as fencing a replica or copying records.</summary>
    public IReadOnlyList<SealEffect> TakeEffects()
    {
        SealEffect[] taken = [.. _effects];
        _effects.Clear();
        return taken;
    }

    /// <summary>
    /// Handles the failover's timeouts and retries. The first call starts the failover by requesting that all replicas reject the old
    /// leader.
    /// </summary>
    public void Tick(TimeSpan now) => Decide(now);

    /// <summary>
    /// Adds a node outside the replica set to receive a copy of the segment, because too few replicas can be completed. Allowed only while
    /// <see cref="WantsSpare"/> is true.
    /// </summary>
    public void AddSpare(NodeId node, TimeSpan now)
    {
        if (!WantsSpare || set.Contains(node))
        {
            throw new InvalidOperationException(
                $"Cannot add node {node} as a replacement replica: it is already a replica, or the segment needs no replacement.");
        }

        _spare = new SealReplica(node);
        Decide(now);
    }

    /// <summary>
    /// Processes a replica's response to the request to reject the old leader and report its end offset. Null means no response.
    /// </summary>
    public void Sealed(NodeId node, SealResponse? response, TimeSpan now) => Take(node, response, isCompletion: false, now);

    /// <summary>Processes the target's response to a <see cref="CopyPart"/>. Null means no response.</summary>
    public void Copied(CopyPart part, SealResponse? response, TimeSpan now) => Take(part.Target, response, isCompletion: true, now);

    /// <summary>
    /// Processes a failed read from a copy source. <paramref name="isLost"/> is true if its replica is corrupt, missing or too short, and
    /// false if it did not respond.
    /// </summary>
    public void SourceFailed(CopyPart part, bool isLost, TimeSpan now)
    {
        if (IsDone)
        {
            return;
        }

        SealReplica source = Of(part.Source);
        if (isLost)
        {
            source.Lose(doubtful: null);
        }
        else
        {
            source.Avoid(now);
        }

        Of(part.Target).Rest(now, isHeard: true);
        Decide(now);
    }

    private void Take(NodeId node, SealResponse? response, bool isCompletion, TimeSpan now)
    {
        if (IsDone)
        {
            return;
        }

        SealReplica replica = Of(node);
        switch (response)
        {
            case { Status: SealStatus.Fenced } outbid when outbid.Promised > epoch:
                Finish(new GiveUp($"node {replica.Node} has already accepted a newer failover, with epoch {outbid.Promised}"));
                break;
            case { Status: SealStatus.MaybeTruncated } doubted:
                replica.Lose(doubted.Promised == epoch ? doubted.End : null);
                break;
            case { Status: SealStatus.Sealed } spare when spare.Promised == epoch && replica == _spare && !isCompletion:
                // A spare node never replicated from the leader, so its end offset must not determine the segment's.
                replica.Lose(spare.End);
                break;
            case { Status: SealStatus.Sealed or SealStatus.SealedAsLeft } promised when promised.Promised == epoch:
                replica.MayHaveLostUnflushed |= promised.Status == SealStatus.SealedAsLeft;

                // For a replica that may have lost records, only the response to a copy updates its end offset. A delayed response to the
                // fence request could report an end offset from before the loss.
                bool isMore = replica.Doubtful is not null && isCompletion ? replica.Completed(promised.End) : replica.Has(promised.End);
                if (!isMore)
                {
                    replica.Rest(now, isHeard: true); // The replica's end offset did not advance, so back off.
                }

                break;
            default:
                // NotSealing usually means that the replica's metadata is stale, so retry and keep waiting for that replica's end offset.
                replica.Rest(now, isHeard: response?.Status != SealStatus.NotSealing);
                break;
        }

        Decide(now);
    }

    private void Decide(TimeSpan now)
    {
        Wake = null;
        WantsSpare = false;
        if (IsDone)
        {
            return;
        }

        Ask(now);
        IsDoubtful = KnownLengths < set.SealQuorum;
        if (IsDoubtful && !HaveAllReported())
        {
            _enoughSince = null;
            return;
        }

        _enoughSince ??= now;
        TimeSpan stragglers = begun + ClusterTimeouts.SealStragglerPatience;
        if (now < stragglers && _replicas.Any(replica => !replica.IsHeard))
        {
            WakeAt(stragglers);
            return;
        }

        Offset end = _replicas.Max(Length)!.Value;
        SealReplica[] known = [.. All.Where(replica => (NeedsAckQuorum ? replica.Held : Length(replica)) is not null)];
        SealReplica[] holders = [.. known.Where(replica => replica.Held >= end)];
        TimeSpan copies = _enoughSince.Value + CopiesPatience;
        if (holders.Length >= Required(isLate: now >= copies))
        {
            End = end;
            Finish(new ProposeEnd(end));
            return;
        }

        if (now < copies)
        {
            WakeAt(copies);
        }

        WantsSpare = NeedsAckQuorum && now >= copies && _spare is null;
        Copy(known, holders, end, now);
    }

    private IEnumerable<SealReplica> All => _spare is null ? _replicas : _replicas.Append(_spare);

    /// <summary>
    /// Returns how many replicas must hold the whole segment before the failover can finish. If too few replicas are known to be intact,
    /// the number is limited to the replicas on nodes that are still cluster members.
    /// </summary>
    private int Required(bool isLate)
    {
        int wanted = isLate && !NeedsAckQuorum ? set.SealQuorum : set.AckQuorum;
        return IsDoubtful ? Math.Min(wanted, _replicas.Count(replica => !replica.IsRemoved)) : wanted;
    }

    /// <summary>True if some replicas are on nodes that are still cluster members, and all of those have reported an end offset.</summary>
    private bool HaveAllReported() =>
        Array.TrueForAll(_replicas, replica => replica.IsRemoved || replica.End is not null || replica.Doubtful is not null)
        && Array.Exists(_replicas, replica => !replica.IsRemoved);

    private Offset? Length(SealReplica replica) => replica.End ?? (IsDoubtful ? replica.Doubtful : null);

    /// <summary>Sends fence requests to the replicas whose end offset is still unknown.</summary>
    private void Ask(TimeSpan now)
    {
        foreach (SealReplica replica in All)
        {
            if (replica.End is not null || replica.MaybeTruncated || replica.IsBusy)
            {
                continue;
            }

            if (now < replica.RetryAt)
            {
                WakeAt(replica.RetryAt);
                continue;
            }

            replica.Begin();
            _effects.Add(new FenceReplica(replica.Node));
        }
    }

    /// <summary>
    /// Starts copying missing records to enough lagging replicas that a majority will have the whole segment. Prefers the replicas that
    /// lack the fewest records.
    /// </summary>
    private void Copy(SealReplica[] known, SealReplica[] holders, Offset end, TimeSpan now)
    {
        SealReplica[] behind = [.. known.Where(replica => replica.Held < end).OrderByDescending(replica => replica.Held)];
        int missing = set.AckQuorum - holders.Length - behind.Count(replica => replica.IsBusy);
        foreach (SealReplica target in behind.Where(replica => !replica.IsBusy))
        {
            if (missing <= 0)
            {
                return;
            }

            if (now < target.RetryAt)
            {
                WakeAt(target.RetryAt);
            }
            else if (Source(holders, now) is { } source)
            {
                missing--;
                target.Begin();
                _effects.Add(new CopyPart(source.Node, target.Node, target.Held!.Value, end));
            }
        }
    }

    /// <summary>
    /// Picks, round-robin, a replica that has the whole segment to copy missing records from. Returns null if all are waiting to be retried
    /// after a failure.
    /// </summary>
    private SealReplica? Source(SealReplica[] holders, TimeSpan now)
    {
        for (int i = 0; i < holders.Length; i++)
        {
            SealReplica source = holders[_turn++ % holders.Length];
            if (now >= source.RetryAt)
            {
                return source;
            }

            WakeAt(source.RetryAt);
        }

        return null;
    }

    private void Finish(SealEffect last)
    {
        IsDone = true;
        Wake = null;
        _effects.Clear();
        _effects.Add(last);
    }

    private void WakeAt(TimeSpan time) => Wake = Wake is { } earlier && earlier <= time ? earlier : time;

    private SealReplica Of(NodeId node) => All.FirstOrDefault(replica => replica.Node == node)
        ?? throw new ArgumentException($"Node {node} is not a replica of the segment.", nameof(node));
}
