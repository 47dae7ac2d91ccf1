using System.Buffers.Binary;

namespace Walrus.Durable.Kafka;

/// <summary>
/// MurmurHash2 in 32 bits with the seed of Kafka's own client: so equal keys go where other producers put them (https://kafka.apache.org, DefaultPartitioner).
/// </summary>
internal static class Murmur2
{
    private const uint Seed = 0x9747b28c;
    private const uint Mix = 0x5bd1e995;
    private const int Shift = 24;

    /// <summary>The hash; its highest bit does not count for partitions.</summary>
    public static uint Compute(ReadOnlySpan<byte> bytes)
    {
        uint hash = Seed ^ (uint)bytes.Length;
        for (; bytes.Length >= sizeof(uint); bytes = bytes[sizeof(uint)..])
        {
            uint word = unchecked(BinaryPrimitives.ReadUInt32LittleEndian(bytes) * Mix);
            word ^= word >> Shift;
            hash = unchecked(hash * Mix) ^ unchecked(word * Mix);
        }

        if (!bytes.IsEmpty)
        {
            for (int at = bytes.Length - 1; at >= 0; at--)
            {
                hash ^= (uint)bytes[at] << (8 * at);
            }

            hash = unchecked(hash * Mix);
        }

        hash ^= hash >> 13;
        hash = unchecked(hash * Mix);
        return hash ^ (hash >> 15);
    }
}
