using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>
/// Decides which open segments to roll over. Rollovers for size limits and faults happen immediately. Rollovers to drain a node, change
/// replicas or balance leadership are limited to <see cref="Limits.TidyRolloversPerLookMax"/> per check.
/// </summary>
public static class RolloverPolicy
{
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
        bool mustResign = placement.Health.HasFault(own.Node) && placement.Leaders.All(candidate => candidate.Incarnation.Node != own.Node);
        bool servesKafka = open.Any(static facts => facts.HasKafkaClients);
        LeaderBalance balance = new(state, own.Node, open.Any(facts => Rotates(state, facts)));
        int tidied = 0;
        foreach (OpenSegmentFacts facts in open)
        {
            if (facts.IsStuck || Find(state, own, facts, entriesMaxHere) is not var (settings, segment))
            {
                // A segment whose records cannot commit cannot be rolled over. Trying would only block producers that do not wait for a
                // quorum.
                continue;
            }

            RolloverReason? urgent = Length(facts, settings, state.FindTopic(facts.Partition.Topic)!, allowance)
                ?? Room(segment, settings, placement, cannotWrite)
                ?? (mustResign ? RolloverReason.LeaderUnhealthy : null);
            SegmentAssignment? requested = state.Reassignments.GetValueOrDefault(facts.Partition) is { IsPending: true } pending
                ? SegmentPlacement.AsRequested(placement, pending.Nodes, pending.SetsFactor ? 1 : settings.ReplicationFactor)
                : null;
            urgent ??= requested is null ? null : RolloverReason.Reassignment;
            RolloverReason? reason = urgent
                ?? (tidied < Limits.TidyRolloversPerLookMax ? Tidy(state, own.Node, (facts, segment), settings, placement) : null);
            SegmentAssignment? next = requested ?? reason switch
            {
                null => null,
                RolloverReason.Balance => balance.Next(facts, segment, placement, settings.ReplicationFactor),

                // Rotation would overload the next node, which would pass the same partitions on again.
                RolloverReason.LeaderUnhealthy => SegmentPlacement.AfterFailover(placement, segment, settings.ReplicationFactor),

                // Rotating only the other partitions would fill a returning node, and balancing would leave the Kafka partitions here.
                RolloverReason.Replicas when servesKafka =>
                    SegmentPlacement.AfterRollover(placement, segment, settings.ReplicationFactor, keepsLeader: true),
                { } other =>
                    SegmentPlacement.AfterRollover(placement, segment, settings.ReplicationFactor, KeepsLeader(state, facts, other)),
            };
            if (reason is { } why && next is not null)
            {
                tidied += urgent is null ? 1 : 0;
                placement = placement.Without(segment).With(next);
                RolloverDecision decision = new(facts.Partition, facts.Segment, facts.Epoch, why, next);
                balance.Add(decision);
                yield return decision;
            }
        }
    }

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

    /// <summary>
    /// Leadership rotates only for partitions of native clients. Kafka changes no leader on a healthy cluster, so its clients handle that
    /// worst: they pause, reorder records or fail their acknowledgements. A schedule topic's new leader would read it all again.
    /// </summary>
    private static bool KeepsLeader(ClusterMetadata state, OpenSegmentFacts facts, RolloverReason reason)
    {
        TopicMetadata topic = state.FindTopic(facts.Partition.Topic)!;
        bool isStable = facts.HasKafkaClients || state.Queues.HasShareGroup(topic.Id) || topic.IsSchedule;
        return reason switch
        {
            RolloverReason.Zones => true,
            RolloverReason.Entries or RolloverReason.Bytes => isStable || topic.IsInternal,
            RolloverReason.Replicas or RolloverReason.FollowerFull => isStable,
            _ => false,
        };
    }

    private static bool Rotates(ClusterMetadata state, OpenSegmentFacts facts) =>
        state.FindTopic(facts.Partition.Topic) is not null && !KeepsLeader(state, facts, RolloverReason.Entries);

    /// <summary>Orders segments so that each prefix has the same share of every topic. Balancing moves such a prefix.</summary>
    private static IEnumerable<OpenSegmentFacts> InterleaveTopics(IEnumerable<OpenSegmentFacts> open) =>
        from topic in open.OrderBy(static facts => facts.Partition).GroupBy(static facts => facts.Partition.Topic)
        let count = topic.Count()
        from entry in topic.Index()
        orderby (entry.Index + 0.5) / count
        select entry.Item;

    private static (TopicSettings Settings, SegmentMetadata Segment)? Find(
        ClusterMetadata state, NodeIncarnation own, OpenSegmentFacts facts, long? entriesMaxHere)
    {
        TopicMetadata? topic = state.FindTopic(facts.Partition.Topic);
        SegmentMetadata? segment = topic?.Find(facts.Partition.Number)?.Last;
        bool isOwn = segment is { Status: SegmentStatus.Open }
            && segment.Number == facts.Segment
            && segment.Epoch == facts.Epoch
            && segment.Leader == own;
        if (!isOwn)
        {
            return null;
        }

        TopicSettings settings = state.SettingsOf(topic!);
        bool followsDefault = topic!.Configuration.SegmentEntriesMax is null;
        return (followsDefault && entriesMaxHere is { } here ? settings with { SegmentEntriesMax = here } : settings, segment!);
    }

    private static RolloverReason? Length(OpenSegmentFacts facts, TopicSettings settings, TopicMetadata topic, SegmentAllowance allowance)
    {
        if (facts.Entries <= 0)
        {
            return null;
        }

        // The next segment would start with the same snapshot, so a large snapshot raises the limits.
        RolloverReason? reason = facts.Entries >= Math.Max(settings.SegmentEntriesMax, 2 * facts.Snapshot.Entries) ? RolloverReason.Entries
            : facts.Bytes >= Math.Max(settings.SegmentBytesMax, 2 * facts.Snapshot.Bytes) ? RolloverReason.Bytes
            : null;
        return reason is not null && allowance.AllowsRollover(topic, facts.Bytes) ? reason : null;
    }

    private static RolloverReason? Room(SegmentMetadata segment, TopicSettings settings, PlacementFacts placement, bool cannotWrite)
    {
        if (cannotWrite)
        {
            return placement.HaveRoom(settings) ? RolloverReason.LeaderFull : null;
        }

        // Replace a follower as soon as its disk is full. If a second follower's disk filled up too, commits could stall, and a rollover
        // would no longer be possible.
        ImmutableArray<PlacementCandidate> candidates = placement.Candidates;
        int full = candidates.Count(candidate => candidate.IsFull && segment.Replicas.Contains(candidate.Incarnation.Node));
        int fullNext =
            Math.Max(0, Math.Min(settings.ReplicationFactor, candidates.Length) - candidates.Count(candidate => !candidate.IsFull));
        return full > fullNext ? RolloverReason.FollowerFull : null;
    }

    /// <summary>Returns Balance for any partition that may move. <see cref="LeaderBalance"/> decides whether it does.</summary>
    private static RolloverReason? Tidy(
        ClusterMetadata state,
        NodeId own,
        (OpenSegmentFacts Facts, SegmentMetadata Metadata) open,
        TopicSettings settings,
        PlacementFacts placement)
    {
        SegmentMetadata segment = open.Metadata;
        ImmutableArray<PlacementCandidate> candidates = placement.Candidates;
        if (placement.AreDraining)
        {
            return null; // All reachable nodes are draining, so a rollover would only pass leadership among them.
        }

        bool canLead = candidates.Any(candidate => candidate.Incarnation.Node == own);
        if (!canLead || state.FindNode(own) is not { Status: NodeStatus.Alive })
        {
            // Roll over only if another node can lead.
            return candidates.Any(candidate => candidate.Incarnation.Node != own) ? RolloverReason.LeaderDrains : null;
        }

        int wanted = Math.Min(settings.ReplicationFactor, candidates.Length);
        bool allTakePart = segment.Replicas.Nodes.All(node => state.FindNode(node) is { Status: NodeStatus.Alive });
        if (!allTakePart || open.Facts.HasReplicaLostItsStore
            || (segment.Replicas.Count < wanted && !AwaitsLowerFactor(state, open.Facts.Partition, segment)))
        {
            return RolloverReason.Replicas;
        }

        PlacementCandidate self = candidates.First(candidate => candidate.Incarnation.Node == own);
        if (self.IsFull)
        {
            // This node's disk is full, but no other node can take over. Keep leading, so that appends fail with a disk-full error.
            return null;
        }

        if (SegmentPlacement.CanImproveSpread(placement, segment, settings.ReplicationFactor))
        {
            return RolloverReason.Zones;
        }

        // Tools verify a reassignment, so balancing moves other partitions until this one has rolled over again.
        return open.Facts.DefersBalancing || state.Reassignments.GetValueOrDefault(open.Facts.Partition)?.AreMetBy(segment) == true
            ? null
            : RolloverReason.Balance;
    }

    /// <summary>True for a reassigned segment whose topic keeps its old factor only until its other partitions have followed.</summary>
    private static bool AwaitsLowerFactor(ClusterMetadata state, PartitionId id, SegmentMetadata segment) =>
        state.Reassignments.GetValueOrDefault(id) is { SetsFactor: true } requested && requested.AreMetBy(segment)
        && state.Reassignments.Any(other => other.Key.Topic == id.Topic && other.Value is { IsPending: true, SetsFactor: true });
}

/// <summary>A leader's statistics of an open segment: its epoch, record count and stored size.</summary>
public readonly record struct OpenSegmentFacts(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, long Entries, long Bytes)
{
    /// <summary>True if a replica may have lost records since the segment opened, with its disk or in a power failure.</summary>
    public bool HasReplicaLostItsStore { get; init; }

    /// <summary>
    /// True if records cannot commit because too few replicas store them. The leader then cannot close the segment, because it must first
    /// wait for all records to commit.
    /// </summary>
    public bool IsStuck { get; init; }

    /// <summary>True if a Kafka client has written or read the partition on this node.</summary>
    internal bool HasKafkaClients { get; init; }

    /// <summary>True while Kafka clients may not have reconnected to a restarted node. A partition that moved there would pause.</summary>
    internal bool DefersBalancing { get; init; }

    /// <summary>The arrival time of the first record, or null if the segment is empty.</summary>
    internal EntryTimestamp? FirstAppend { get; init; }

    /// <summary>The size of the coordinator's snapshot in a segment of an internal topic.</summary>
    internal (long Entries, long Bytes) Snapshot { get; init; }
}
