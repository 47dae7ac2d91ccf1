using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>Finds the segments to which the metadata assigns too few replicas, as after an outage or a forced removal.</summary>
internal sealed class ReplicaAssignments(ClusterMetadata state)
{
    private readonly int _members = PartitionReplicas.MembersOf(state);

    /// <summary>A topic's replication factor, capped by the number of nodes that can hold a replica.</summary>
    public int WantedOf(TopicMetadata topic) => Math.Min(state.SettingsOf(topic).ReplicationFactor, _members);

    /// <summary>
    /// The number of replicas below which a topic is under-replicated, even if no node is left to hold them. A single broker that never had
    /// a peer is exempt, and so are internal topics, whose factor an operator cannot lower.
    /// </summary>
    public int RequiredOf(TopicMetadata topic) =>
        topic.IsInternal || state.Nodes.Count == 1 ? WantedOf(topic) : state.SettingsOf(topic).ReplicationFactor;

    /// <summary>Returns how many more nodes a segment needs. Segments without records on a disk need none.</summary>
    public int VacanciesOf(SegmentMetadata segment, int wanted)
    {
        if (segment.IsRemote || segment is { IsSealed: true, SealedLength: 0 })
        {
            return 0;
        }

        int assigned = 0;
        foreach (NodeId node in segment.Replicas.Nodes)
        {
            assigned += state.FindNode(node) is { Status: not NodeStatus.Removed } ? 1 : 0;
        }

        return Math.Max(0, wanted - assigned);
    }

    /// <summary>Returns a partition's segments with vacancies, or none if the partition was deleted.</summary>
    public IEnumerable<SegmentId> FindUnderAssigned(PartitionId id)
    {
        if (state.FindTopic(id.Topic) is not { } topic || topic.Find(id.Number) is not { } partition)
        {
            return [];
        }

        int wanted = WantedOf(topic);
        return partition.Segments.Where(segment => VacanciesOf(segment, wanted) > 0).Select(segment => new SegmentId(id, segment.Number));
    }

    /// <summary>Returns all segments with vacancies. Visits every segment.</summary>
    public IEnumerable<SegmentId> FindUnderAssigned() => state.Partitions().SelectMany(item => FindUnderAssigned(item.Id));
}
