using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;

namespace Walrus.Cluster;

/// <summary>
/// Rolls over what this node writes: at each look what <see cref="RolloverPolicy"/> names, and at a graceful stop everything. It drains a segment first, then
/// proposes the exact end: appends meanwhile wait for the next segment.
/// </summary>
internal sealed partial class RolloverMonitor(IClusterView view, IMetadataProposer proposer, ILedSegments led, TimeSpan interval, TimeProvider time, ILogger<RolloverMonitor> log)
{
    private readonly TriggeredLoop _loop = new(interval, time);
    private readonly TimeSpan _pause = interval < Limits.LeaseInterval ? interval : Limits.LeaseInterval;
    private readonly ConcurrentDictionary<SegmentId, TaskCompletionSource> _rolling = new();
    private object? _nodes;

    /// <summary>Entries from which this node rolls over what it leads, in place of the cluster's default; null goes by that.</summary>
    public long? EntriesMaxHere { get; init; }

    /// <summary>Finds out what a segment's record is to say of its content; null leaves that unknown.</summary>
    public SegmentContents? Contents { get; init; }

    /// <summary>
    /// A node may have come, or a disk may be full: looks at once. What it is needed for as a replica has fewer copies than it should, and would be out of
    /// reach if its only node died before the next look.
    /// </summary>
    public void Trigger() => _loop.Trigger();

    /// <summary>Looks at once when the nodes in the metadata have changed. One caller at a time.</summary>
    public void Reconcile(ClusterMetadata state)
    {
        if (!ReferenceEquals(_nodes, state.Nodes))
        {
            _nodes = state.Nodes;
            Trigger();
        }
    }

    /// <summary>Looks until <paramref name="cancellationToken"/> is cancelled, which is how it ends.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _loop.RunAsync(token => new ValueTask(LookAsync(token)), _pause, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
    }

    /// <summary>One look: rolls over what is due and waits until that is done.</summary>
    public Task LookAsync(CancellationToken cancellationToken)
    {
        // With a full disk writers wait for it: nodes that have not heard of that still give it segments, and the others may have no room yet.
        _loop.Interval = view.IsFull(view.Own.Node) && interval > Limits.FullDiskLookInterval ? Limits.FullDiskLookInterval : interval;
        return RollAsync(RolloverPolicy.Decide(view.State, view.Own, led.Open, view.CanLead, EntriesMaxHere, view.IsFull), view.CanLead, cancellationToken);
    }

    /// <summary>
    /// Hands everything that this node writes, or only what it writes of one partition, to other nodes that answer. Returns at once when there are none.
    /// </summary>
    public Task HandOverAsync(CancellationToken cancellationToken, PartitionId? only = null)
    {
        ClusterMetadata state = view.State;
        bool IsOther(NodeId node) => node != view.Own.Node && view.CanLead(node);
        PlacementFacts placement = PlacementFacts.From(state, IsOther, view.IsFull);
        if (placement.Candidates.IsEmpty)
        {
            return Task.CompletedTask;
        }

        ImmutableArray<RolloverDecision>.Builder decisions = ImmutableArray.CreateBuilder<RolloverDecision>();
        foreach (OpenSegmentFacts facts in led.Open)
        {
            if ((only is null || only == facts.Partition) && Next(state, facts.Partition, facts.Segment, ref placement) is { } next)
            {
                decisions.Add(new RolloverDecision(facts.Partition, facts.Segment, facts.Epoch, RolloverReason.LeaderDrains, next));
            }
        }

        return RollAsync(decisions.ToImmutable(), IsOther, cancellationToken);
    }

    private static SegmentAssignment? Next(ClusterMetadata state, PartitionId partition, SegmentNumber number, ref PlacementFacts placement)
    {
        if (state.FindTopic(partition.Topic) is not { } topic || topic.Find(partition.Number)?.Find(number) is not { } segment)
        {
            return null;
        }

        SegmentAssignment? next = SegmentPlacement.AfterRollover(placement, segment, state.SettingsOf(topic).ReplicationFactor);
        placement = next is null ? placement : placement.Without(segment).With(next);
        return next;
    }

    /// <summary>
    /// Rolls all of them over. Those that have the same reason, and one that lies with nodes, are logged in one line: a node may lead thousands.
    /// </summary>
    private async Task RollAsync(ImmutableArray<RolloverDecision> decisions, Func<NodeId, bool> mayLead, CancellationToken cancellationToken)
    {
        ConcurrentQueue<(RolloverReason Reason, NodeId Heir)> moved = [];
        try
        {
            await Parallel.ForEachAsync(
                decisions,
                new ParallelOptions { MaxDegreeOfParallelism = Limits.RolloversAtOnceMax, CancellationToken = cancellationToken, TaskScheduler = TaskScheduler.Current },
                async (decision, token) =>
                {
                    if (await RollAsync(decision, mayLead, token) is { } heir && !IsAboutSize(decision.Reason))
                    {
                        moved.Enqueue((decision.Reason, heir));
                    }
                });
        }
        finally
        {
            foreach (IGrouping<RolloverReason, NodeId> heirs in moved.GroupBy(static item => item.Reason, static item => item.Heir))
            {
                (string why, string what) = (WordsFor(heirs.Key), Continuation([.. heirs]));
                LogMoved(view.Own.Node, why, what, heirs.Key);
            }
        }
    }

    /// <summary>Such as <c>14 segments continue on nodes 1 (orders-a) and 3 (orders-c)</c>.</summary>
    private string Continuation(NodeId[] heirs)
    {
        string[] names = [.. heirs.Distinct().Order().Select(node => view.State.NameOf(node))];
        string nodes = names.Length == 1 ? $"node {names[0]}" : $"nodes {string.Join(", ", names[..^1])} and {names[^1]}";
        return heirs.Length == 1 ? $"1 segment continues on {nodes}" : $"{heirs.Length} segments continue on {nodes}";
    }

    private static bool IsAboutSize(RolloverReason reason) => reason is RolloverReason.Entries or RolloverReason.Bytes;

    private static string WordsFor(RolloverReason reason) => reason switch
    {
        RolloverReason.LeaderDrains => "hands over what it leads",
        RolloverReason.LeaderFull => "has a full disk",
        RolloverReason.FollowerFull => "has followers with full disks",
        RolloverReason.Balance => "leads more than its share",
        _ => "leads segments that need other replicas",
    };

    /// <summary>
    /// One rollover of a segment at a time: a stop may want to hand over what a look is rolling over. A rollover that gives up opens the segment again, and
    /// what is taken from then on would lie beyond the end that the other has seen.
    /// </summary>
    private async ValueTask<NodeId?> RollAsync(RolloverDecision decision, Func<NodeId, bool> mayLead, CancellationToken cancellationToken)
    {
        SegmentId segment = new(decision.Partition, decision.Segment);
        TaskCompletionSource own = new(TaskCreationOptions.RunContinuationsAsynchronously);
        while (_rolling.GetOrAdd(segment, own) is var first && first != own)
        {
            await first.Task.WaitAsync(cancellationToken);
        }

        try
        {
            Offset? end = null;
            if (!await time.WithinAsync(Limits.RolloverDrainMax, async token => end = await led.DrainAsync(segment, decision.Epoch, token), cancellationToken))
            {
                // Too few replicas answer. Nothing is proposed yet, and writers are better off waiting for acknowledgements than being refused.
                LogTookTooLong(segment, Limits.RolloverDrainMax);
                led.Reopen(segment);
                return null;
            }

            return end is { } exact ? await SealAsync(decision, exact, mayLead, cancellationToken) : null;
        }
        finally
        {
            _ = _rolling.TryRemove(segment, out _);
            own.SetResult();
        }
    }

    /// <summary>
    /// Proposes until the end is certain. The segment opens again only when no proposal can be applied any more: an entry that was taken beyond a proposed end
    /// would be cut off by it.
    /// </summary>
    /// <returns>The leader of the next segment; null when this one was not sealed.</returns>
    private async ValueTask<NodeId?> SealAsync(RolloverDecision decision, Offset end, Func<NodeId, bool> mayLead, CancellationToken cancellationToken)
    {
        SegmentAssignment next = decision.Next;
        SegmentId segment = new(decision.Partition, decision.Segment);
        bool mayBeUnderWay = false;
        CompleteSeal command = new(decision.Partition, decision.Segment, decision.Epoch, view.Own, end, next);
        command = Contents is null ? command : await Contents.DescribeAsync(command, cancellationToken);
        while (true)
        {
            ProposalOutcome outcome = await proposer.ProposeAsync(command with { Next = next }, cancellationToken);
            if (outcome.IsSuccess || outcome.Result is { Segment.IsSealed: true })
            {
                LogLevel level = IsAboutSize(decision.Reason) ? LogLevel.Information : LogLevel.Debug;
                LogRolled(level, segment, end, decision.Reason, next.Leader);
                return next.Leader.Node;
            }

            // Unknown: the same proposal again finds itself done, if it was.
            mayBeUnderWay |= outcome.Fate == ProposalFate.Unknown;
            if (outcome.Fate == ProposalFate.Rejected)
            {
                return null; // This node stops.
            }

            if (outcome.Result is { } refused)
            {
                if (IsGone(refused.Refusal))
                {
                    return null;
                }

                PlacementFacts placement = PlacementFacts.From(view.State, mayLead, view.IsFull);
                SegmentAssignment? other = Next(view.State, decision.Partition, decision.Segment, ref placement);
                if (!mayBeUnderWay && (other is null || !IsAboutPlacement(refused.Refusal)))
                {
                    LogRefused(segment, RefusalTexts.Describe(refused));
                    led.Reopen(segment);
                    return null;
                }

                next = other ?? next;
            }

            await Task.Delay(Limits.RolloverRetryPause, time, cancellationToken);
        }
    }

    /// <summary>
    /// True when there is nothing left to roll over: the topic was deleted, or an earlier proposal was applied unheard and its segment given up since, or
    /// another node has begun to seal it, which takes this node's lease. No other answer will ever come: an epoch does not come back.
    /// </summary>
    private static bool IsGone(MetadataRefusal refusal) =>
        refusal is MetadataRefusal.SegmentTrimmed or MetadataRefusal.UnknownTopic or MetadataRefusal.UnknownPartition or MetadataRefusal.WrongEpoch;

    /// <summary>True when the node that was to be next has changed meanwhile: another place may do.</summary>
    private static bool IsAboutPlacement(MetadataRefusal refusal) =>
        refusal is MetadataRefusal.UnknownNode or MetadataRefusal.NodeRemoved or MetadataRefusal.NodeNotActive or MetadataRefusal.StaleIncarnation;

    [LoggerMessage(2503, LogLevel.Information, "Node {Node} {Why}; {What} ({Reason})")]
    private partial void LogMoved(NodeId node, string why, string what, RolloverReason reason);

    [LoggerMessage(EventId = 2500, Message = "Segment {Segment} rolled over at {End} ({Reason}); {Leader} leads the next one")]
    private partial void LogRolled(LogLevel level, SegmentId segment, Offset end, RolloverReason reason, NodeLife leader);

    [LoggerMessage(2501, LogLevel.Warning, "Segment {Segment} could not be rolled over: {Why}")]
    private partial void LogRefused(SegmentId segment, string why);

    [LoggerMessage(2502, LogLevel.Warning, "Segment {Segment} could not be rolled over within {Max}; it accepts appends again")]
    private partial void LogTookTooLong(SegmentId segment, TimeSpan max);
}
