using System.Collections.Immutable;
using Walrus.Security;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// The metadata invariants, named as in the specification. Tests check them after every command, and a snapshot that violates one is
/// rejected.
/// </summary>
public static class MetadataInvariants
{
    /// <summary>Returns one message per violation, starting with the invariant's name.</summary>
    public static ImmutableArray<string> Check(ClusterMetadata state)
    {
        ImmutableArray<string>.Builder found = ImmutableArray.CreateBuilder<string>();
        CheckNodes(state, found);
        CheckTopics(state, found);
        CheckAccess(state, found);
        if (state.Reassignments.Any(entry => state.FindPartition(entry.Key) is null || !entry.Value.Nodes.All(state.Nodes.ContainsKey)))
        {
            found.Add("DomainConsistency: a reassignment names an unknown partition or node");
        }

        foreach ((PartitionId id, _, PartitionMetadata partition) in state.Partitions())
        {
            CheckSegments(state, id, partition, found);
            if (!IsCompactionValid(state, partition))
            {
                found.Add(
                    $"CompactionConsistency: partition {id} has an invalid segment reserved for compaction output, or invalid pending "
                        + $"compaction output");
            }

            if (partition.Segments.Find(segment => !IsStored(state, segment)) is { } lost)
            {
                found.Add(
                    $"ReplicasOrObject: {id} segment {lost.Number} has invalid tiered storage metadata, or its records are neither on a "
                        + $"replica nor in the object store");
            }
        }

        return found.ToImmutable();
    }

    private static void CheckNodes(ClusterMetadata state, ImmutableArray<string>.Builder found)
    {
        bool isFounded = state.Cluster != ClusterId.None;
        if ((!isFounded && (state.Nodes.Count > 0 || state.Topics.Count > 0))
            || state.ConfigurationVersion.Value < 1
            || state.Level > FormatLevel.Newest
            || !state.Configuration.TopicDefaults.IsValid)
        {
            found.Add("DomainConsistency: the cluster's ID, format level or configuration is invalid");
        }

        foreach ((NodeId id, NodeMetadata node) in state.Nodes)
        {
            if (node.Id != id || id.Value < 1 || id >= state.NextNode || id.Value > NodeId.NodeIdMax
                || node.StoreNumber is < 0 or > NodeId.NodeStoresMax || node.Incarnation.Value < 1 || node.Store.Value == Guid.Empty)
            {
                found.Add($"DomainConsistency: node {id} has an invalid ID, incarnation or store identity");
            }
        }
    }

    private static void CheckAccess(ClusterMetadata state, ImmutableArray<string>.Builder found)
    {
        AccessTable access = state.Access;
        bool isSound = access.Mode is AccessMode.Open or AccessMode.Required
            && access.Users.All(user => user.Key == user.Value.Name && user.Value.IsValid) && access.Grants.All(grant => grant.IsValid)
            && access.Users.Count <= AccessTable.UsersMax && access.Grants.Count <= AccessTable.GrantsMax
            && (access.Mode == AccessMode.Open || access.HasAdministrator);
        if (!isSound || (state.Level == FormatLevel.First && access != AccessTable.Empty))
        {
            found.Add("DomainConsistency: users and grants are invalid");
        }
    }

    private static void CheckTopics(ClusterMetadata state, ImmutableArray<string>.Builder found)
    {
        foreach ((TopicId id, TopicMetadata topic) in state.Topics)
        {
            bool isListed = state.TopicIds.TryGetValue(topic.Name, out TopicId listed) && listed == id;
            bool isSound = isListed && topic.Id == id && id >= TopicId.First && id < state.NextTopic
                && topic.ConfigurationVersion.Value >= 1
                && topic.Configuration.IsValid && topic.Partitions.Length is > 0 and <= PartitionNumber.PartitionsMax;
            if (!isSound)
            {
                found.Add($"DomainConsistency: topic {id} ({topic.Name}) has an invalid ID, configuration or partition count");
            }

            if (topic.Uuid == TopicUuid.None != (state.Level == FormatLevel.First))
            {
                found.Add($"LevelKept: the UUID of topic {id}, {topic.Uuid}, is invalid at format level {state.Level}");
            }
        }

        long segments = state.Partitions().Sum(item => (long)item.Partition.Segments.Count);
        if (state.TopicIds.Count != state.Topics.Count || state.SegmentCount != segments)
        {
            found.Add("DomainConsistency: the metadata's count of topic names or segments is inconsistent");
        }
    }

    private static void CheckSegments(
        ClusterMetadata state, PartitionId id, PartitionMetadata partition, ImmutableArray<string>.Builder found)
    {
        if (partition.Trimmed < 0
            || partition.Start.Value > Offset.NumberMax
            || partition.Tidied().First.Number != partition.First.Number)
        {
            found.Add(
                $"NothingBelowStart: partition {id} starts at offset {partition.Start}, "
                    + $"but still has segment {partition.First.Number} from {partition.First.Base} to {partition.First.SealedEnd}");
        }

        if (state.Level == FormatLevel.First && partition.Trimmed > 0)
        {
            found.Add($"LevelKept: partition {id} is trimmed to the middle of a segment, which format level {state.Level} does not allow");
        }

        SegmentMetadata? before = null;
        foreach (SegmentMetadata segment in partition.Segments)
        {
            if (!IsKnown(state, segment))
            {
                found.Add($"DomainConsistency: partition {id} segment {segment.Number} has an invalid node ID or an out-of-range field");
            }

            if (!IsOfLevel(state, segment) || (state.Level < FormatLevel.Five && segment.Origin != default))
            {
                found.Add($"LevelKept: {id} segment {segment.Number} has fields that do not match format level {state.Level}");
            }

            if (before is null)
            {
                before = segment;
                continue;
            }

            if (!before.IsSealed)
            {
                found.Add($"NoWritesPastOpenSegment: {id} has segment {segment.Number}, but segment {before.Number} is not sealed");
            }

            if (segment.Number != before.Number.Next
                || (segment.Base != before.SealedEnd && !(before.SealedEnd < segment.Base && segment.Base <= partition.Start)))
            {
                found.Add(
                    $"SequentialChain: {id} segment {segment.Number} with base offset {segment.Base} is not contiguous with segment "
                        + $"{before.Number}");
            }

            if (segment.Epoch <= before.Epoch)
            {
                found.Add($"EpochsNeverDecrease: {id} segment {segment.Number} has epoch {segment.Epoch}; it must exceed {before.Epoch}");
            }

            if (segment.LeaderEpoch < before.LeaderEpoch || (state.Level > FormatLevel.First && segment.Serial <= before.Serial))
            {
                found.Add(
                    $"EpochsNeverDecrease: {id} segment {segment.Number} has leader epoch {segment.LeaderEpoch} and serial number "
                        + $"{segment.Serial}, but the previous segment has {before.LeaderEpoch} and {before.Serial}");
            }

            before = segment;
        }

        if (before is null || before.IsSealed)
        {
            found.Add($"OneOpenSegment: {id} has no open segment");
        }
    }

    private static bool IsCompactionValid(ClusterMetadata state, PartitionMetadata partition) =>
        partition.Segments.TrueForAll(segment =>
            !segment.IsSlot || (state.Level >= FormatLevel.Two && segment is { IsSealed: true, SealedLength: 0, IsSequenced: false }))
        && (partition.Compaction.Arrivals is not { Marks: var marks }
            || (state.Level >= FormatLevel.Three && marks.AscendBy(static mark => mark.End)))
        && partition.Compaction.LastSlot.Value < partition.Last.Number.Value
        && (partition.PendingOutput is not { } output
            || (partition.Find(output.Number)!.IsSlot && output.SealedLength > 0 && output.Base <= partition.Start
                && IsKnown(state, output)));

    private static bool IsStored(ClusterMetadata state, SegmentMetadata segment) => segment.Object is { } stored
        ? state.Level >= FormatLevel.Two && stored.IsValid && segment is { SealedLength: > 0, Facts: { Bytes: not null, Times: not null } }
        : !segment.IsRemote || (state.Level >= FormatLevel.Two && segment is { IsSealed: true, SealedLength: 0 });

    /// <summary>True if the segment has exactly the fields that the format level can store.</summary>
    private static bool IsOfLevel(ClusterMetadata state, SegmentMetadata segment) => state.Level == FormatLevel.First
        ? segment.Serial == SegmentSerial.None
            && segment.LeaderEpoch.Value == segment.Number.Value
            && segment.Holes == 0
            && segment.Facts.IsUnknown
        : segment.Serial >= SegmentSerial.First && segment.Serial < state.NextSerial;

    /// <summary>Validates a segment's numbers and node references. An unsealed segment's leader must be one of its replicas.</summary>
    private static bool IsKnown(ClusterMetadata state, SegmentMetadata segment) =>
        segment.Number.Value >= 1 && segment.Epoch.Value >= 1 && segment.SealedLength >= 0
        && segment.LeaderEpoch >= LeaderEpoch.First && segment.Facts.IsValid
        && (segment.Holes == 0 || (segment.Holes > 0 && segment.Holes < segment.SealedLength))
        && (segment.IsSealed || (segment.SealedLength == 0 && segment.Facts.IsUnknown && segment.Replicas.Contains(segment.Leader.Node)))
        && segment.Coordinator.IsNone == (segment.Status != SegmentStatus.Sealing)
        && IsKnownIncarnation(state, segment.Leader)
        && (segment.Coordinator.IsNone || IsKnownIncarnation(state, segment.Coordinator))
        && segment.Replicas.Nodes.All(state.Nodes.ContainsKey);

    private static bool IsKnownIncarnation(ClusterMetadata state, NodeIncarnation incarnation) =>
        state.FindNode(incarnation.Node) is { } node && incarnation.Incarnation.Value >= 1 && incarnation.Incarnation <= node.Incarnation;
}
