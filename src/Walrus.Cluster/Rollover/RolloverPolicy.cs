using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>
/// Which of a node's open segments to roll over now. Segments that are long enough go at once, all of them, and never empty; so do all segments that suffer
/// from a full disk, if others have room. Those that go for another reason may be empty, and at most <see cref="Limits.TidyRolloversPerLookMax"/> of them go in
/// one look.
/// </summary>
public static class RolloverPolicy
{
    /// <summary>Decides, each placement knowing of those before it.</summary>
    /// <param name="state">The metadata.</param>
    /// <param name="own">The node that asks, in its life of now.</param>
    /// <param name="open">What it writes; segments that are no longer its own in <paramref name="state"/> are passed over.</param>
    /// <param name="isLive">Whether a node answers, as far as the caller knows.</param>
    /// <param name="entriesMaxHere">
    /// What the asking node goes by in place of the cluster's default; topics with a value of their own keep it. Null: nothing of that kind.
    /// </param>
    /// <param name="isFull">Whether a node's disk is full, as far as the caller knows. Null: no disk is.</param>
    public static ImmutableArray<RolloverDecision> Decide(
        ClusterMetadata state, NodeLife own, IEnumerable<OpenSegmentFacts> open, Func<NodeId, bool> isLive, long? entriesMaxHere = null, Func<NodeId, bool>? isFull = null)
    {
        PlacementFacts placement = PlacementFacts.From(state, isLive, isFull);
        bool cannotWrite = isFull?.Invoke(own.Node) == true;
        ImmutableArray<RolloverDecision>.Builder decisions = ImmutableArray.CreateBuilder<RolloverDecision>();
        int tidied = 0;
        foreach (OpenSegmentFacts facts in open.OrderBy(item => item.Partition))
        {
            if (facts.IsStuck || Find(state, own, facts, entriesMaxHere) is not var (settings, segment))
            {
                continue; // Draining what is stuck would only hold up writers that do not wait for followers.
            }

            RolloverReason? reason = Length(facts, settings)
                ?? Room(segment, settings, placement, cannotWrite)
                ?? (tidied < Limits.TidyRolloversPerLookMax ? Tidy(state, own.Node, (facts, segment), settings, placement) : null);
            bool isLong = reason is RolloverReason.Entries or RolloverReason.Bytes; // It has as much as it may, and nothing is wrong with its leader.
            bool keepsLeader = isLong && (facts.NeedsStableLeader || state.FindTopic(facts.Partition.Topic) is { IsInternal: true });
            if (reason is { } why && SegmentPlacement.AfterRollover(placement, segment, settings.ReplicationFactor, keepsLeader) is { } next)
            {
                tidied += why is RolloverReason.Entries or RolloverReason.Bytes or RolloverReason.LeaderFull or RolloverReason.FollowerFull ? 0 : 1;
                placement = placement.Without(segment).With(next);
                decisions.Add(new RolloverDecision(facts.Partition, facts.Segment, facts.Epoch, why, next));
            }
        }

        return decisions.ToImmutable();
    }

    /// <summary>
    /// Whether others can write a partition that this node cannot while its disk is full: then <see cref="Decide"/> hands it on, and writers had better wait
    /// for it. Walks the nodes.
    /// </summary>
    public static bool HasHeir(IClusterView view, PartitionId partition)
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

    private static (TopicSettings Settings, SegmentMetadata Segment)? Find(ClusterMetadata state, NodeLife own, OpenSegmentFacts facts, long? entriesMaxHere)
    {
        TopicMetadata? topic = state.FindTopic(facts.Partition.Topic);
        SegmentMetadata? segment = topic?.Find(facts.Partition.Number)?.Last;
        bool isOwn = segment is { Status: SegmentStatus.Open } && segment.Number == facts.Segment && segment.Epoch == facts.Epoch && segment.Leader == own;
        if (!isOwn)
        {
            return null;
        }

        TopicSettings settings = state.SettingsOf(topic!);
        bool followsDefault = topic!.Configuration.SegmentEntriesMax is null;
        return (followsDefault && entriesMaxHere is { } here ? settings with { SegmentEntriesMax = here } : settings, segment!);
    }

    private static RolloverReason? Length(OpenSegmentFacts facts, TopicSettings settings)
    {
        if (facts.Entries <= 0)
        {
            return null;
        }

        return facts.Entries >= settings.SegmentEntriesMax ? RolloverReason.Entries
            : facts.Bytes >= settings.SegmentBytesMax ? RolloverReason.Bytes
            : null;
    }

    private static RolloverReason? Room(SegmentMetadata segment, TopicSettings settings, PlacementFacts placement, bool cannotWrite)
    {
        if (cannotWrite)
        {
            return placement.HaveRoom(settings) ? RolloverReason.LeaderFull : null;
        }

        // One follower without room is borne, a second one may stop the segment for good, and may come soon: it goes while it can, if fewer followers of the
        // next one will be full.
        ImmutableArray<PlacementCandidate> candidates = placement.Candidates;
        int full = candidates.Count(candidate => candidate.IsFull && segment.Replicas.Contains(candidate.Life.Node));
        int fullNext = Math.Max(0, Math.Min(settings.ReplicationFactor, candidates.Length) - candidates.Count(candidate => !candidate.IsFull));
        return full > fullNext ? RolloverReason.FollowerFull : null;
    }

    private static RolloverReason? Tidy(
        ClusterMetadata state, NodeId own, (OpenSegmentFacts Facts, SegmentMetadata Metadata) open, TopicSettings settings, PlacementFacts placement)
    {
        SegmentMetadata segment = open.Metadata;
        ImmutableArray<PlacementCandidate> candidates = placement.Candidates;
        if (placement.AreDraining)
        {
            return null; // Segments would go round among nodes that all want to be rid of them.
        }

        bool canLead = candidates.Any(candidate => candidate.Life.Node == own);
        if (!canLead || state.FindNode(own) is not { Status: NodeStatus.Alive })
        {
            // No other node can lead, and rolling over to this one again would not help.
            return candidates.Any(candidate => candidate.Life.Node != own) ? RolloverReason.LeaderDrains : null;
        }

        int wanted = Math.Min(settings.ReplicationFactor, candidates.Length);
        bool allTakePart = segment.Replicas.Nodes.All(node => state.FindNode(node) is { Status: NodeStatus.Alive });
        if (!allTakePart || open.Facts.HasReplicaLostItsStore || segment.Replicas.Count < wanted)
        {
            return RolloverReason.Replicas;
        }

        PlacementCandidate self = candidates.First(candidate => candidate.Life.Node == own);
        if (self.IsFull)
        {
            return null; // Others could not write it either, and this node says at least why.
        }

        // One more than the rotation tolerates, so that the next leader has at least two fewer and nothing swings back.
        int least = placement.Leaders.Min(candidate => candidate.Leaderships);
        return self.Leaderships > least + Limits.LeadershipSlackSegments + 1 ? RolloverReason.Balance : null;
    }
}

/// <summary>An open segment as its leader sees it.</summary>
/// <param name="Partition">Its partition.</param>
/// <param name="Segment">Its number.</param>
/// <param name="Epoch">The epoch in which the leader writes it.</param>
/// <param name="Entries">Entries in it.</param>
/// <param name="Bytes">Their bytes as stored.</param>
public readonly record struct OpenSegmentFacts(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, long Entries, long Bytes)
{
    /// <summary>True when one of its replicas has lost what it held of it, and has another store.</summary>
    public bool HasReplicaLostItsStore { get; init; }

    /// <summary>
    /// True when the leader has entries that too few replicas take, because they have no room or do not answer: a rollover would wait for them in vain.
    /// </summary>
    public bool IsStuck { get; init; }

    /// <summary>
    /// True when a Kafka producer without idempotence wrote to the segment. If leadership moved, its requests to the new leader could
    /// overtake those still queued at the old one, and no node could detect that.
    /// </summary>
    internal bool NeedsStableLeader { get; init; }
}
