using System.Text;
using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Node.KafkaGroups;

/// <summary>
/// The internal topic in which coordinators write what their groups are and where they have come to. Made when a client first asks for a coordinator.
/// </summary>
internal static class GroupTopic
{
    /// <summary>How many partitions it is made with. Afterwards the topic itself says how many it has.</summary>
    public const int Partitions = 16;

    /// <summary>Its name.</summary>
    public static TopicName Name { get; } = new("__walrus_groups");

    /// <summary>As for cursors: acknowledged by a quorum, in segments that are loaded quickly, and nothing goes by age or size.</summary>
    public static TopicConfiguration Configuration => CursorTopic.Configuration;

    /// <summary>
    /// The partition whose leader coordinates a group: CRC-32C of its name in UTF-8, modulo <paramref name="partitions"/>. Fixed for ever, because its records
    /// lie there.
    /// </summary>
    public static PartitionNumber PartitionOf(string group, int partitions) => new((int)(Crc32C.Compute(Encoding.UTF8.GetBytes(group)) % (uint)partitions));
}
