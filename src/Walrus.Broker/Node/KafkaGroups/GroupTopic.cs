using System.Text;
using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Node.KafkaGroups;

/// <summary>
/// The internal topic for Kafka group metadata and committed offsets, like <c>__consumer_offsets</c>. The first FindCoordinator request
/// creates it.
/// </summary>
internal static class GroupTopic
{
    /// <summary>The partition count at creation. Lookups must use the existing topic's actual count.</summary>
    public const int Partitions = 16;

    public static TopicName Name { get; } = new("__walrus_groups");

    /// <summary>The same as the cursor topic: quorum acks, small segments that load quickly, and no retention limit.</summary>
    public static TopicConfiguration Configuration => CursorTopic.Configuration;

    /// <summary>
    /// Maps a group to its partition by the CRC-32C of its UTF-8 name. The mapping is part of the stored format and must never change.
    /// </summary>
    public static PartitionNumber PartitionOf(string group, int partitions) =>
        new((int)(Crc32C.Compute(Encoding.UTF8.GetBytes(group)) % (uint)partitions));
}
