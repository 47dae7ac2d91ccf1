using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Walrus.Cluster.Metadata;

/// <summary>Derives pseudo-random IDs deterministically from <see cref="ClusterMetadata.Seed"/>.</summary>
internal static class ClusterSeed
{
    private const int GuidBytes = 16;

    /// <summary>
    /// The number that is hashed with the seed to derive the first producer ID. It cannot collide with the topic IDs that are hashed to
    /// derive topic UUIDs, because no topic ID is 0.
    /// </summary>
    private const long ForProducers = 0;

    /// <summary>
    /// The first producer ID is between this value and twice this value, far above the IDs that were assigned at format level 0.
    /// </summary>
    private const long ProducersFrom = 1L << 58;

    /// <summary>Derives the UUID of a topic that was created without one.</summary>
    public static TopicUuid UuidOf(Guid seed, TopicId topic) => TopicUuid.Of(new Guid(Draw(seed, topic.Value), bigEndian: true));

    /// <summary>
    /// Derives the cluster's first producer ID. It differs between clusters, because a producer that outlives its cluster could otherwise
    /// share an ID with a producer of the new cluster, and have its batches dropped as duplicates.
    /// </summary>
    public static ProducerId FirstProducer(Guid seed) =>
        new(ProducersFrom | (BinaryPrimitives.ReadInt64BigEndian(Draw(seed, ForProducers)) & (ProducersFrom - 1)));

    /// <summary>The first half of the SHA-256 of the seed and the number.</summary>
    private static byte[] Draw(Guid seed, long number)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return SHA256.HashData([.. seed.ToByteArray(bigEndian: true), .. bytes])[..GuidBytes];
    }
}
