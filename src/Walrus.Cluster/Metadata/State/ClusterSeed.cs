using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Walrus.Cluster;

/// <summary>Random numbers that every node works out alike from the one that a command brought (<see cref="ClusterMetadata.Seed"/>).</summary>
internal static class ClusterSeed
{
    private const int GuidBytes = 16;

    /// <summary>Stands in place of a topic's id, which is never 0.</summary>
    private const long ForProducers = 0;

    /// <summary>
    /// Producer ids begin between this and twice this: far above those that clusters of the first level gave out, and as many are left above.
    /// </summary>
    private const long ProducersFrom = 1L << 58;

    /// <summary>The id of a topic that was made without one.</summary>
    public static TopicUuid UuidOf(Guid seed, TopicId topic) => TopicUuid.Of(new Guid(Draw(seed, topic.Value), bigEndian: true));

    /// <summary>
    /// The first producer id of a cluster. A client may outlive its cluster and go on with its id in the next one: were both to begin at 1, entries of one
    /// producer would be taken for repeats of the other's.
    /// </summary>
    public static ProducerId FirstProducer(Guid seed) => new(ProducersFrom | (BinaryPrimitives.ReadInt64BigEndian(Draw(seed, ForProducers)) & (ProducersFrom - 1)));

    /// <summary>The first half of the SHA-256 of the seed and the number.</summary>
    private static byte[] Draw(Guid seed, long number)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return SHA256.HashData([.. seed.ToByteArray(bigEndian: true), .. bytes])[..GuidBytes];
    }
}
