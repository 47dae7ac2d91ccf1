using System.Buffers.Binary;

namespace Walrus.Durable.Kafka;

/// <summary>32-bit MurmurHash2 with the seed of Kafka's Java client, so that keys map to the same partitions.</summary>
internal static class Murmur2
{
    private const uint Seed = 0x9747b28c;
    private const uint Mix = 0x5bd1e995;
    private const int Shift = 24;

    /// <summary>Computes the hash. The partitioner ignores its highest bit.</summary>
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
