using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Tracks which disk has lost data, and whether another may. A cluster survives the loss of one replica of a segment, and of a minority of
/// the metadata group. No second node therefore loses data until the first is repaired. The guarantees do not hold beyond that.
/// </summary>
internal sealed class Casualties(ClusterWorld world, IReadOnlyDictionary<int, Machine> machines)
{
    private readonly Dictionary<PartitionId, SegmentNumber> _openThen = [];
    private int _struck;

    /// <summary>Whether the disk of <paramref name="node"/> may lose data now.</summary>
    public bool MayStrike(int node) =>
        (_struck == 0 || _struck == node || IsWhole(_struck)) && IsHeldByOthers(node) && !MayHaveOnlyCompleteReplica(node);

    /// <summary>Records that the node's disk has lost data.</summary>
    public void Strike(int node)
    {
        _struck = node;
        _openThen.Clear();
        foreach ((PartitionId id, _, PartitionMetadata partition) in world.Oracle.Metadata.Newest.Partitions())
        {
            _openThen[id] = partition.Last.Number;
        }
    }

    /// <summary>Whether the node has all its replicas again, and is a voter.</summary>
    public bool IsWhole(int node)
    {
        Machine machine = machines[node];
        if (machine.IsDamaged || machine.StoreNumber is not { } store || !world.Up.TryGetValue(node, out SimNode? up) || !up.HasEntered)
        {
            return false;
        }

        MemberSet? members = world.Up.Values.FirstOrDefault(leader => leader.LeadsGroup)?.Members;
        return members?.IsVoter(RaftMember.Of(new NodeId(node), store)) == true
            && members.Voters.All(voter => RaftMember.StoreOf(voter) == machines[(int)RaftMember.NodeOf(voter).Value].StoreNumber)
            && world.Oracle.Metadata.Newest.Partitions().All(item => IsWhole(up, item.Id, item.Partition));
    }

    /// <summary>Whether the segment that was open at the loss is closed, and the node has all its sealed replicas.</summary>
    private bool IsWhole(SimNode node, PartitionId id, PartitionMetadata partition) =>
        (!_openThen.TryGetValue(id, out SegmentNumber then) || partition.Last.Number.Value > then.Value)
        && partition.Segments
            .Where(segment => segment.SealedEnd > segment.Base && segment.Replicas.Contains(node.Life.Node))
            .All(segment => node.Data.Segments.Find(new SegmentId(id, segment.Number))?.End == segment.SealedEnd);

    /// <summary>
    /// Whether other nodes have the node's segments. A segment has only one replica if the other nodes were unresponsive when it opened.
    /// </summary>
    private bool IsHeldByOthers(int node) => world.Oracle.Metadata.Newest.Partitions().All(item =>
        item.Partition.Segments.All(segment => !segment.Replicas.Contains(new NodeId(node))
            || segment.Replicas.Count > 1));

    /// <summary>With a replication factor of 2, a failover can seal records that only one replica has (decision 0008).</summary>
    private bool MayHaveOnlyCompleteReplica(int node) => world.Plan.ReplicationFactor == 2 && (
        from item in world.Oracle.Metadata.Newest.Partitions()
        from segment in item.Partition.Segments
        where segment.Status != SegmentStatus.Open && segment.Replicas.Contains(new NodeId(node))
        let id = new SegmentId(item.Id, segment.Number)
        let end = segment.SealedEnd ?? EndOn(node, id)
        select segment.Replicas.Nodes.Any(other => other.Value != node && (EndOn((int)other.Value, id) ?? segment.Base) >= end))
        .Contains(false);

    private Offset? EndOn(int node, SegmentId segment) =>
        world.Up.GetValueOrDefault(node) is { HasEntered: true } up ? up.Data.Segments.Find(segment)?.End : null;
}
