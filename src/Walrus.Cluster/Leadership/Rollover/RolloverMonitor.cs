using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Rolls over the segments that this node leads, as decided by <see cref="RolloverPolicy"/> and on graceful shutdown. A rollover waits
/// until the segment's appends are committed, then proposes its end offset to the metadata. New appends wait for the next segment.
/// </summary>
internal sealed partial class RolloverMonitor(
    IClusterView view, IMetadataProposer proposer, ILedSegments led, TimeSpan interval, TimeProvider time, ILogger<RolloverMonitor> log)
{
    /// <summary>Maximum concurrent rollovers.</summary>
    public const int RolloversAtOnceMax = 256;

    /// <summary>
    /// How long a segment rollover waits for pending appends to commit before it is aborted. Shorter than the request timeout.
    /// </summary>
    public static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(6);

    /// <summary>Backoff before a node retries a failed Raft proposal to roll over a segment.</summary>
    public static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Interval at which a node with a full disk tries to transfer its leaderships.</summary>
    public static readonly TimeSpan FullDiskLookInterval = TimeSpan.FromSeconds(1);

    private readonly TriggeredLoop _loop = new(interval, time);
    private readonly TimeSpan _pause = interval < Reconciler.LeaseInterval ? interval : Reconciler.LeaseInterval;
    private readonly ConcurrentDictionary<SegmentId, TaskCompletionSource> _rolling = new();
    private readonly RecentRestarts _restarts = new();
    private object? _nodes;
    private object? _reassignments;

    /// <summary>This node's override of the cluster's default record limit per segment, or null.</summary>
    public long? EntriesMaxHere { get; init; }

    /// <inheritdoc cref="StateBudgets.Segments"/>
    public long SegmentsMax { get; init; } = SegmentAllowance.SegmentsMax;

    /// <summary>Returns the size of the snapshot in a partition's open segment, or null if no local coordinator writes to it.</summary>
    public Func<PartitionId, (long Entries, long Bytes)?> SnapshotOf { get; init; } = static _ => null;

    /// <summary>The segments that this node leads.</summary>
    public IEnumerable<OpenSegmentFacts> Open => led.Open.Select(open => open with { Snapshot = SnapshotOf(open.Partition) ?? default });

    /// <summary>Collects the statistics that are stored with a sealed segment. If null, they stay unknown.</summary>
    public SegmentContents? Contents { get; init; }

    /// <summary>
    /// Requests an immediate check for segments that should be rolled over to other replicas. Called when a node connects or a disk fills,
    /// to shorten the time for which partitions are under-replicated.
    /// </summary>
    public void Trigger() => _loop.Trigger();

    /// <summary>Requests a rollover check if the nodes or the reassignments in the metadata have changed. Not thread-safe.</summary>
    public void Reconcile(ClusterMetadata state)
    {
        if (!ReferenceEquals(_nodes, state.Nodes) || !ReferenceEquals(_reassignments, state.Reassignments))
        {
            (_nodes, _reassignments) = (state.Nodes, state.Reassignments);
            Trigger();
        }
    }

    /// <summary>Runs rollover checks until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _loop.RunAsync(token => new ValueTask(LookAsync(token)), _pause, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    /// <summary>Runs one check and waits for the resulting rollovers.</summary>
    public Task LookAsync(CancellationToken cancellationToken)
    {
        // Check more often while this node cannot do its work, because producers wait for the leadership to move.
        bool isUrgent = view.IsFull(view.Own.Node) || view.Health.HasFault(view.Own.Node);
        _loop.Interval = isUrgent && interval > FullDiskLookInterval ? FullDiskLookInterval : interval;
        ClusterMetadata state = view.State;
        IEnumerable<OpenSegmentFacts> open = Open;
        if (_restarts.Observe(state.Nodes.Values.Select(static node => node.CurrentIncarnation), time.GetElapsedTime(0)))
        {
            open = open.Select(static facts => facts with { FollowsRestart = true });
        }

        return RollAsync(
            RolloverPolicy.Decide(state, view.Own, open, IsRunning, EntriesMaxHere, view.IsFull, view.Health, SegmentsMax),
            IsRunning,
            cancellationToken);

        // The next segment does not need this node's links. Omitting the nodes behind them would cause a second rollover.
        bool IsRunning(NodeId node) =>
            view.CanLead(node) || (view.Health.IsLinkBroken(view.Own.Node, node) && !view.Health.HasDiskFault(node));
    }

    /// <summary>
    /// Transfers all leaderships to other live nodes before a shutdown, or only that of one partition. In the second case this node keeps
    /// running and can stay a follower. Does nothing if there are no other nodes.
    /// </summary>
    public Task HandOverAsync(CancellationToken cancellationToken, PartitionId? only = null)
    {
        ClusterMetadata state = view.State;
        bool IsOther(NodeId node) => node != view.Own.Node && view.CanLead(node);
        PlacementFacts placement = PlacementFacts.From(state, IsOther, view.IsFull).Considering(view.Health);
        if (placement.Candidates.IsEmpty)
        {
            return Task.CompletedTask;
        }

        if (only is not null)
        {
            placement = PlacementFacts.From(view).Avoiding(ReplicaSet.Of([view.Own.Node]));
        }

        IEnumerable<OpenSegmentFacts> leaving = led.Open.Where(facts => only is null || only == facts.Partition);
        RolloverReason reason = only is null ? RolloverReason.LeaderDrains : RolloverReason.Reassignment;
        return RollAsync(Place(new LeaderContext(state, placement), leaving, reason, keepsLeader: false), IsOther, cancellationToken);
    }

    /// <summary>Rolls over segments for background work such as log compaction. Their leadership stays on this node.</summary>
    public Task RollInPlaceAsync(IReadOnlyCollection<OpenSegmentFacts> segments, RolloverReason reason, CancellationToken cancellationToken)
    {
        if (segments.Count == 0)
        {
            return Task.CompletedTask;
        }

        LeaderContext cluster = new(view.State, PlacementFacts.From(view));
        return RollAsync(Place(cluster, segments, reason, keepsLeader: true), view.CanLead, cancellationToken);
    }

    private static ImmutableArray<RolloverDecision> Place(
        LeaderContext cluster, IEnumerable<OpenSegmentFacts> segments, RolloverReason reason, bool keepsLeader)
    {
        ImmutableArray<RolloverDecision>.Builder decisions = ImmutableArray.CreateBuilder<RolloverDecision>();
        foreach (OpenSegmentFacts facts in segments)
        {
            if (LedPartition.Find(cluster.State, facts) is { } partition
                && LeaderRule.Place(cluster, partition, reason, keepsLeader) is { } decision)
            {
                decisions.Add(decision);
                cluster = cluster.After(partition, decision);
            }
        }

        return decisions.ToImmutable();
    }

    /// <summary>
    /// Runs the rollovers in parallel. Rollovers that only change the leader or replicas are summarized in one log line per reason, because
    /// there can be thousands.
    /// </summary>
    private async Task RollAsync(
        ImmutableArray<RolloverDecision> decisions, Func<NodeId, bool> mayLead, CancellationToken cancellationToken)
    {
        ConcurrentQueue<(RolloverReason Reason, NodeId Successor)> moved = [];
        try
        {
            await Parallel.ForEachAsync(
                decisions,
                new ParallelOptions
                {
                    MaxDegreeOfParallelism = RolloversAtOnceMax,
                    CancellationToken = cancellationToken,
                    TaskScheduler = TaskScheduler.Current,
                },
                async (decision, token) =>
                {
                    if (await RollAsync(decision, mayLead, token) is { } successor && !IsRoutine(decision.Reason))
                    {
                        moved.Enqueue((decision.Reason, successor));
                    }
                });
        }
        finally
        {
            foreach (IGrouping<RolloverReason, NodeId> successors in
                moved.GroupBy(static item => item.Reason, static item => item.Successor))
            {
                (string why, string what) = (WordsFor(successors.Key), Continuation([.. successors]));
                LogMoved(view.Own.Node, why, what, successors.Key);
            }
        }
    }

    /// <summary>Formats a summary such as <c>14 segments continue on nodes 1 (orders-a) and 3 (orders-c)</c>.</summary>
    private string Continuation(NodeId[] successors)
    {
        string[] names = [.. successors.Distinct().Order().Select(node => view.State.NameOf(node))];
        string nodes = names.Length == 1 ? $"node {names[0]}" : $"nodes {string.Join(", ", names[..^1])} and {names[^1]}";
        return successors.Length == 1 ? $"1 partition is now led by {nodes}" : $"{successors.Length} partitions are now led by {nodes}";
    }

    private static bool IsRoutine(RolloverReason reason) =>
        reason is RolloverReason.Entries or RolloverReason.Bytes or RolloverReason.Compaction or RolloverReason.Age;

    private static string WordsFor(RolloverReason reason) => reason switch
    {
        RolloverReason.LeaderDrains => "is transferring its leaderships",
        RolloverReason.LeaderFull => "has a full disk",
        RolloverReason.LeaderUnhealthy => "has a slow disk or broken links",
        RolloverReason.FollowerFull => "has followers with full disks",
        RolloverReason.Reassignment => "is carrying out a reassignment",
        RolloverReason.Zones => "is spreading replicas over zones",
        RolloverReason.Balance => "leads too many partitions compared with other nodes",
        _ => "leads segments whose replica set must change",
    };

    /// <summary>
    /// Rolls over one segment, and returns the next segment's leader or null on failure. Rollovers of the same segment run one at a time.
    /// Otherwise an aborted rollover could resume appends after another had read the final end offset.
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
            if (!await time.WithinAsync(
                DrainMax, async token => end = await led.DrainAsync(segment, decision.Epoch, token), cancellationToken))
            {
                // The pending appends did not commit in time. No end offset has been proposed yet, so it is safe to accept appends again.
                LogTookTooLong(segment, DrainMax);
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
    /// Proposes the metadata command that seals the segment at <paramref name="end"/>, retrying until the outcome is known. Returns the
    /// next segment's leader, or null on failure. After a failure, appends resume only if no earlier proposal can still commit, because
    /// sealing would discard the records appended after <paramref name="end"/>.
    /// </summary>
    private async ValueTask<NodeId?> SealAsync(
        RolloverDecision decision, Offset end, Func<NodeId, bool> mayLead, CancellationToken cancellationToken)
    {
        RolloverDecision current = decision;
        SegmentId segment = new(decision.Partition, decision.Segment);
        bool mayBeInFlight = false;
        CompleteSeal command = new(decision.Partition, decision.Segment, decision.Epoch, view.Own, end, decision.Next);
        command = Contents is null ? command : await Contents.DescribeAsync(command, cancellationToken);
        while (true)
        {
            SegmentAssignment next = current.Next;
            ProposalOutcome outcome = await proposer.ProposeAsync(command with { Next = next, Origin = current.Origin }, cancellationToken);
            if (outcome.IsSuccess || outcome.Result is { Segment.IsSealed: true })
            {
                LogLevel level = IsRoutine(decision.Reason) ? LogLevel.Information : LogLevel.Debug;
                LogRolled(level, segment, end, decision.Reason, next.Leader);
                return next.Leader.Node;
            }

            // A proposal with an unknown outcome may still commit. Retrying it is safe, because it is idempotent.
            mayBeInFlight |= outcome.Status == ProposalStatus.Unknown;
            if (outcome.Status == ProposalStatus.Rejected)
            {
                return null; // This node is stopping.
            }

            if (outcome.Result is { } rejected)
            {
                if (IsGone(rejected.Rejection))
                {
                    return null;
                }

                RolloverDecision? other = PlaceAgain(decision, mayLead);
                if (!mayBeInFlight && (other is null || !IsAboutPlacement(rejected.Rejection)))
                {
                    LogRefused(segment, MetadataErrorTexts.Describe(rejected));
                    led.Reopen(segment);
                    return null;
                }

                current = other ?? current;
            }

            await Task.Delay(RetryPause, time, cancellationToken);
        }
    }

    /// <summary>Chooses another placement for a rollover whose proposal was rejected.</summary>
    private RolloverDecision? PlaceAgain(RolloverDecision rejected, Func<NodeId, bool> mayLead)
    {
        ClusterMetadata state = view.State;
        LeaderContext cluster = new(state, PlacementFacts.From(state, mayLead, view.IsFull).Considering(view.Health));
        OpenSegmentFacts open = new(rejected.Partition, rejected.Segment, rejected.Epoch, Entries: 0, Bytes: 0);
        RolloverDecision? other = Place(cluster, [open], rejected.Reason, keepsLeader: rejected.Next.Leader == view.Own).FirstOrDefault();
        return other is null ? null : other with { Origin = other.Origin with { Rotates = rejected.Origin.Rotates } };
    }

    /// <summary>
    /// True if the rollover is permanently obsolete: the topic was deleted, the segment was trimmed, or a failover took over.
    /// </summary>
    private static bool IsGone(MetadataError rejection) =>
        rejection is MetadataError.SegmentTrimmed or MetadataError.UnknownTopic or MetadataError.UnknownPartition
            or MetadataError.WrongEpoch;

    /// <summary>True if only the next segment's placement was rejected, so that another placement may succeed.</summary>
    private static bool IsAboutPlacement(MetadataError rejection) =>
        rejection is MetadataError.UnknownNode or MetadataError.NodeRemoved or MetadataError.NodeNotActive
            or MetadataError.StaleIncarnation;

    [LoggerMessage(2503, LogLevel.Information, "Node {Node} {Why}; {What} ({Reason})")]
    private partial void LogMoved(NodeId node, string why, string what, RolloverReason reason);

    [LoggerMessage(EventId = 2500, Message = "Segment {Segment} rolled over at offset {End} ({Reason}); {Leader} leads the next segment")]
    private partial void LogRolled(LogLevel level, SegmentId segment, Offset end, RolloverReason reason, NodeIncarnation leader);

    [LoggerMessage(2501, LogLevel.Warning, "Segment {Segment} could not be rolled over: {Why}")]
    private partial void LogRefused(SegmentId segment, string why);

    [LoggerMessage(
        2502,
        LogLevel.Warning,
        "Segment {Segment} could not be rolled over within {Max}; the rollover is aborted, and the segment accepts appends again")]
    private partial void LogTookTooLong(SegmentId segment, TimeSpan max);
}
