namespace Walrus.Cluster;

/// <summary>
/// Finds out where one segment ends (docs/cluster.md, "Failover", steps 2 to 4). Pure: answers, losses and the time go in, <see cref="SealEffect"/>s come out.
/// For one epoch; a new attempt begins with a new coordinator, which may have the same epoch.
/// </summary>
/// <remarks>
/// <para>Why the end is never short: an acknowledged entry was durable on an ack quorum before any of its members promised, and any seal quorum has one of those
/// members. So the longest of <see cref="ReplicaSet.SealQuorum"/> promised copies has it; more copies only make it longer. A replica that cannot vouch is none of them.</para>
/// <para>Why the copies suffice: the whole segment is on <see cref="ReplicaSet.AckQuorum"/> replicas before the end is proposed. Where the number of replicas is even,
/// the seal quorum is smaller, and it may be that no more answer: after <see cref="Limits.SealCopiesPatience"/> the seal quorum is enough. It survives the loss
/// of any minority, since fewer than half are fewer than <see cref="ReplicaSet.SealQuorum"/>.</para>
/// <para>That does not suffice where the topic wants more copies than the segment has replicas (<see cref="NeedsAckQuorum"/>): the seal makes entries readable,
/// and their retries acknowledged, that only the seal quorum may have. Then a copy that cannot vouch is completed, or one on a node outside the set, a spare.
/// Neither has a say in where the segment ends.</para>
/// <para>When too few can vouch (a power cut of all nodes under a schedule that flushes later), but every replica has promised and told what it holds, or belongs to a removed node, no replica is left that
/// could know more: the longest of all counts (<see cref="IsDoubtful"/>). A copy that turned out unreadable is not among them: then an operator has to look.</para>
/// </remarks>
/// <param name="set">The segment's replicas.</param>
/// <param name="epoch">The coordinator's.</param>
/// <param name="begun">The time. No request is sent before the first <see cref="Tick"/>.</param>
/// <param name="isRemoved">Whether a node is no more; none is when not given.</param>
internal sealed class SealCoordinator(ReplicaSet set, SegmentEpoch epoch, TimeSpan begun, Func<NodeId, bool>? isRemoved = null)
{
    private readonly SealReplica[] _replicas = [.. set.Nodes.Select(node => new SealReplica(node, isRemoved?.Invoke(node) == true))];
    private readonly List<SealEffect> _effects = [];
    private SealReplica? _spare;
    private TimeSpan? _enoughSince;
    private int _turn;

    /// <summary>Whether an ack quorum must have the whole segment, however long that takes.</summary>
    public bool NeedsAckQuorum { get; init; }

    /// <summary>True while the replicas have not sufficed in time, and no spare was added: see <see cref="AddSpare"/>.</summary>
    public bool WantsSpare { get; private set; }

    /// <summary>The spare, once it holds all up to the proposed <see cref="End"/>.</summary>
    public NodeId? Spare => _spare?.Held >= End ? _spare!.Node : null;

    /// <summary>True when the end is what is left, and may be less than was acknowledged: fewer than a seal quorum could vouch.</summary>
    public bool IsDoubtful { get; private set; }

    /// <summary>True when every replica has promised that it has never had more than it has now.</summary>
    public bool IsCertain => Array.TrueForAll(_replicas, replica => replica is { End: not null, IsWhatIsLeft: false });

    /// <summary>The end that was proposed; null before.</summary>
    public Offset? End { get; private set; }

    /// <summary>True once nothing more comes: it has proposed or given up.</summary>
    public bool IsDone { get; private set; }

    /// <summary>How many replicas have told their length.</summary>
    public int KnownLengths => _replicas.Count(replica => replica.End is not null);

    /// <summary>When something is due without an answer; null when nothing is.</summary>
    public TimeSpan? Wake { get; private set; }

    /// <summary>What is to be done since the last call.</summary>
    public IReadOnlyList<SealEffect> TakeEffects()
    {
        SealEffect[] taken = [.. _effects];
        _effects.Clear();
        return taken;
    }

    /// <summary>Time has passed; the first call begins.</summary>
    public void Tick(TimeSpan now) => Decide(now);

    /// <summary>A node outside the set may be given a copy. Once, when the coordinator <see cref="WantsSpare"/>.</summary>
    public void AddSpare(NodeId node, TimeSpan now)
    {
        if (!WantsSpare || set.Contains(node))
        {
            throw new InvalidOperationException($"Node {node} is a replica of the segment, or no spare is wanted.");
        }

        _spare = new SealReplica(node);
        Decide(now);
    }

    /// <summary>What a replica answered to <see cref="AskSeal"/>; null when it did not.</summary>
    public void Sealed(NodeId node, SealAnswer? answer, TimeSpan now) => Take(node, answer, isCompletion: false, now);

    /// <summary>What the target of a <see cref="CopyPart"/> answered; null when it did not.</summary>
    public void Copied(CopyPart part, SealAnswer? answer, TimeSpan now) => Take(part.Target, answer, isCompletion: true, now);

    /// <summary>The source of a <see cref="CopyPart"/> gave nothing.</summary>
    /// <param name="part">The part.</param>
    /// <param name="isLost">It answered that it cannot: its copy is damaged, gone, or shorter than it had promised. Otherwise it did not answer.</param>
    /// <param name="now">The time.</param>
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

    private void Take(NodeId node, SealAnswer? answer, bool isCompletion, TimeSpan now)
    {
        if (IsDone)
        {
            return;
        }

        SealReplica replica = Of(node);
        switch (answer)
        {
            case { Fate: SealFate.Fenced } outbid when outbid.Promised > epoch:
                Finish(new GiveUp($"node {replica.Node} has promised epoch {outbid.Promised}"));
                break;
            case { Fate: SealFate.MaybeTruncated } doubted:
                replica.Lose(doubted.Promised == epoch ? doubted.End : null);
                break;
            case { Fate: SealFate.Sealed } spare when spare.Promised == epoch && replica == _spare && !isCompletion:
                replica.Lose(spare.End); // It never followed the leader, so its length says nothing about the end.
                break;
            case { Fate: SealFate.Sealed or SealFate.SealedAsLeft } promised when promised.Promised == epoch:
                replica.IsWhatIsLeft |= promised.Fate == SealFate.SealedAsLeft;

                // A late answer from before it lost its data is no answer of what it holds; one to a completion is.
                bool isMore = replica.Doubtful is not null && isCompletion ? replica.Completed(promised.End) : replica.Has(promised.End);
                if (!isMore)
                {
                    replica.Rest(now, isHeard: true); // Nothing new: not again at once.
                }

                break;
            default:
                // One whose metadata is behind says that it does not know the seal: it will soon.
                replica.Rest(now, isHeard: answer?.Fate != SealFate.NotSealing);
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
        if (IsDoubtful && !IsAllThereIs())
        {
            _enoughSince = null;
            return;
        }

        _enoughSince ??= now;
        TimeSpan stragglers = begun + Limits.SealStragglerPatience;
        if (now < stragglers && _replicas.Any(replica => !replica.IsHeard))
        {
            WakeAt(stragglers);
            return;
        }

        Offset end = _replicas.Max(Length)!.Value;
        SealReplica[] known = [.. All.Where(replica => (NeedsAckQuorum ? replica.Held : Length(replica)) is not null)];
        SealReplica[] holders = [.. known.Where(replica => replica.Held >= end)];
        TimeSpan copies = _enoughSince.Value + Limits.SealCopiesPatience;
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

    /// <summary>Whole copies that there must be. Of a doubtful segment no more than there are replicas left.</summary>
    private int Required(bool isLate)
    {
        int wanted = isLate && !NeedsAckQuorum ? set.SealQuorum : set.AckQuorum;
        return IsDoubtful ? Math.Min(wanted, _replicas.Count(replica => !replica.IsRemoved)) : wanted;
    }

    /// <summary>True when every replica has told what it holds, or never will.</summary>
    private bool IsAllThereIs() => Array.TrueForAll(_replicas, replica => replica.IsRemoved || replica.End is not null || replica.Doubtful is not null)
        && Array.Exists(_replicas, replica => !replica.IsRemoved);

    private Offset? Length(SealReplica replica) => replica.End ?? (IsDoubtful ? replica.Doubtful : null);

    /// <summary>Asks those that have said nothing yet, or nothing of use.</summary>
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
            _effects.Add(new AskSeal(replica.Node));
        }
    }

    /// <summary>Completes as many short copies as an ack quorum lacks, those first that lack least.</summary>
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

    /// <summary>One of those that have everything, each in its turn; null while all of them rest.</summary>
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
