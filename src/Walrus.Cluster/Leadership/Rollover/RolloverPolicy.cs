using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Decides which open segments to roll over: the full ones, and those that <see cref="LeaderRule"/> places elsewhere. Rollovers to drain a
/// node, change replicas or balance leadership are limited to <see cref="TidyRolloversPerLookMax"/> per check.
/// </summary>
public static class RolloverPolicy
{
    /// <summary>
    /// The maximum number of segments that one periodic check rolls over in order to drain a node, restore replicas or balance leaders.
    /// Each rollover briefly pauses producers.
    /// </summary>
    public const int TidyRolloversPerLookMax = 32;

    private const int OldChangesMax = 500;

    /// <summary>Plans rollovers, accounting for the load that each placement adds.</summary>
    /// <param name="state">The metadata.</param>
    /// <param name="own">This node's ID and incarnation.</param>
    /// <param name="open">The locally led segments. Those that the metadata has reassigned are skipped.</param>
    /// <param name="isLive">Identifies reachable nodes.</param>
    /// <param name="entriesMaxHere">Overrides the cluster's default record limit, but not a topic's own.</param>
    /// <param name="isFull">Identifies nodes with full disks.</param>
    /// <param name="health">Null if no node has a fault.</param>
    /// <param name="segmentsMax">The cluster's allowance of small segments.</param>
    public static ImmutableArray<RolloverDecision> Decide(
        ClusterMetadata state,
        NodeIncarnation own,
        IEnumerable<OpenSegmentFacts> open,
        Func<NodeId, bool> isLive,
        long? entriesMaxHere = null,
        Func<NodeId, bool>? isFull = null,
        ClusterHealth? health = null,
        long segmentsMax = SegmentAllowance.SegmentsMax)
    {
        SegmentAllowance allowance = new(state, segmentsMax);
        PlacementFacts placement = PlacementFacts.From(state, isLive, isFull).Considering(health ?? ClusterHealth.AllHealthy);
        bool cannotWrite = isFull?.Invoke(own.Node) == true;
        OpenSegmentFacts[] segments = [.. open];

        // Sorting is expensive, and the order matters only if there is a rollover.
        return PlanInOrder(segments).Any() ? [.. PlanInOrder([.. InterleaveTopics(segments)])] : [];

        IEnumerable<RolloverDecision> PlanInOrder(OpenSegmentFacts[] ordered) =>
            Plan(state, own, ordered, placement, allowance, entriesMaxHere, cannotWrite);
    }

    private static IEnumerable<RolloverDecision> Plan(
        ClusterMetadata state,
        NodeIncarnation own,
        OpenSegmentFacts[] open,
        PlacementFacts placement,
        SegmentAllowance allowance,
        long? entriesMaxHere,
        bool cannotWrite)
    {
        LeaderBalance balance = new(state, own.Node, open);
        LeaderContext cluster = new(state, placement) { IsOwnDiskFull = cannotWrite, Balance = balance };
        int postponable = 0;
        foreach (OpenSegmentFacts facts in open)
        {
            // A segment whose records cannot commit cannot be rolled over. Trying would only block producers that do not wait for a quorum.
            if (facts.IsStuck || LedPartition.Find(state, facts) is not { } partition || !partition.IsLedBy(own))
            {
                continue;
            }

            RolloverReason? full = FindExceededLimit(partition, entriesMaxHere, allowance);
            if (LeaderRule.Decide(cluster, partition, full) is not { } decision)
            {
                continue;
            }

            if (CanWait(decision.Reason) && ++postponable > TidyRolloversPerLookMax)
            {
                continue;
            }

            balance.Add(partition, decision);
            cluster = cluster.After(partition, decision);
            yield return decision;
        }
    }

    private static bool CanWait(RolloverReason reason) =>
        reason is RolloverReason.LeaderDrains or RolloverReason.Replicas or RolloverReason.Zones or RolloverReason.Balance;

    /// <summary>
    /// True if other nodes can take over a partition from this node's full disk, so that producers should wait instead of failing.
    /// </summary>
    public static bool HasSuccessor(IClusterView view, PartitionId partition)
    {
        ClusterMetadata state = view.State;
        if (state.FindTopic(partition.Topic) is not { } topic)
        {
            return false;
        }

        TopicSettings settings = state.SettingsOf(topic);
        PlacementFacts placement = PlacementFacts.Uncounted(state, view.CanLead, view.IsFull);
        return placement.AreEnough(settings.ReplicationFactor) && placement.HaveRoom(settings);
    }

    /// <summary>
    /// True for a coordinator's segment that is a day old and has many changes. A rollover replaces them with a snapshot, so that the next
    /// coordinator does not replay state that has expired.
    /// </summary>
    internal static bool HasOldChanges(OpenSegmentFacts open, DateTimeOffset now) =>
        open is { Snapshot.Entries: > 0, FirstAppend: { } first }
        && open.Entries - open.Snapshot.Entries > OldChangesMax
        && now.ToUnixTimeMilliseconds() - first.UnixMilliseconds >= TimeSpan.MillisecondsPerDay;

    /// <summary>Orders segments so that each prefix has the same share of every topic. Balancing moves such a prefix.</summary>
    private static IEnumerable<OpenSegmentFacts> InterleaveTopics(IEnumerable<OpenSegmentFacts> open) =>
        from topic in open.OrderBy(static facts => facts.Partition).GroupBy(static facts => facts.Partition.Topic)
        let count = topic.Count()
        from entry in topic.Index()
        orderby (entry.Index + 0.5) / count
        select entry.Item;

    private static RolloverReason? FindExceededLimit(LedPartition partition, long? entriesMaxHere, SegmentAllowance allowance)
    {
        OpenSegmentFacts open = partition.Open;
        if (open.Entries <= 0)
        {
            return null;
        }

        if (open.Entries >= PartitionLoss.SegmentSpanMax)
        {
            return RolloverReason.Entries;
        }

        // The next segment would start with the same snapshot, so a large snapshot raises the limits.
        long entriesMax = partition.Topic.Configuration.SegmentEntriesMax ?? entriesMaxHere ?? partition.Settings.SegmentEntriesMax;
        RolloverReason? reason = open.Entries >= Math.Max(entriesMax, 2 * open.Snapshot.Entries) ? RolloverReason.Entries
            : open.Bytes >= Math.Max(partition.Settings.SegmentBytesMax, 2 * open.Snapshot.Bytes) ? RolloverReason.Bytes
            : null;
        return reason is not null && allowance.AllowsRollover(partition.Topic, open.Bytes) ? reason : null;
    }
}
