using System.Text;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Cluster.Coordinators;

/// <summary>Locates the coordinator of a key, which is a group ID or a transactional ID, in its internal topic.</summary>
internal static class CoordinatorTopics
{
    /// <summary>The partition count at creation. Lookups must use the existing topic's actual count.</summary>
    public const int Partitions = 16;

    /// <summary>
    /// The configuration of the coordinator topics, which is the same as the cursor topic's: quorum acks, small segments that load quickly,
    /// and no retention limit.
    /// </summary>
    public static TopicConfiguration Configuration => CursorTopic.Configuration;

    /// <summary>
    /// Maps a key to its partition by the CRC-32C of its UTF-8 bytes. Stored data depends on this, so it must never change.
    /// </summary>
    public static PartitionNumber PartitionOf(string key, int partitions) =>
        new((int)(Crc32C.Compute(Encoding.UTF8.GetBytes(key)) % (uint)partitions));

    /// <summary>Returns the key's partition, or null while the topic is missing from this node's metadata.</summary>
    public static PartitionId? PartitionOf(IClusterView view, TopicName topic, string key) =>
        view.State.FindTopic(topic) is { } known ? known.PartitionId(PartitionOf(key, known.Partitions.Length).Value) : null;

    /// <summary>
    /// Returns the node that coordinates a partition, or null while no reachable node does. A node with a disk fault learns of its
    /// failover late or never, so it stops naming itself at once.
    /// </summary>
    public static NodeIncarnation? LeaderOf(IClusterView view, PartitionId? partition)
    {
        if (partition is not { } id || view.State.FindPartition(id) is not { } metadata
            || (view.Health.HasDiskFault(view.Own.Node) && view.IsCutOffFrom(metadata)))
        {
            return null;
        }

        return CoordinatorRouter.Find(metadata) is { } leader && view.IsLive(leader.Node) ? leader : null;
    }
}
