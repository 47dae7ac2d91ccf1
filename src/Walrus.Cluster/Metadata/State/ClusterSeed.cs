using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Walrus.Cluster;

/// <summary>Derives pseudo-random IDs deterministically from <see cref="ClusterMetadata.Seed"/>.</summary>
internal static class ClusterSeed
{
    private const int GuidBytes = 16;

    /// <summary>
    /// The number that is hashed with the seed to derive the first producer ID. Topic UUIDs hash the topic ID instead, which is never 0.
    /// </summary>
    private const long ForProducers = 0;

    /// <summary>The first producer ID lies between this value and twice it, far above the IDs of format level 0.</summary>
    private const long ProducersFrom = 1L << 58;

    /// <summary>Derives the UUID of a topic that was created without one.</summary>
    public static TopicUuid UuidOf(Guid seed, TopicId topic) => TopicUuid.Of(new Guid(Draw(seed, topic.Value), bigEndian: true));

    /// <summary>
    /// Derives the first producer ID. It is random so that a client that outlives its cluster does not collide with a new cluster's
    /// producer and get falsely deduplicated.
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
