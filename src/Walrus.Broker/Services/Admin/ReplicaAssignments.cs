using Walrus.Cluster;

namespace Walrus.Broker.Services;

/// <summary>Finds the segments to which the metadata assigns too few replicas, as after an outage or a forced removal.</summary>
internal sealed class ReplicaAssignments(ClusterMetadata state)
{
    private readonly int _activeNodes = Math.Max(1, state.Nodes.Values.Count(static node => node.Status == NodeStatus.Alive));

    /// <summary>A topic's replication factor, capped by the number of active nodes.</summary>
    public int WantedOf(TopicMetadata topic) => Math.Min(state.SettingsOf(topic).ReplicationFactor, _activeNodes);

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
