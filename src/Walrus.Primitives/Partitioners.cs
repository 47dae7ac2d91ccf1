using System.Buffers.Binary;

namespace Walrus;

/// <summary>The names and hash functions of <see cref="Partitioner"/>.</summary>
internal static class Partitioners
{
    private static readonly string[] Names = ["crc32c", "murmur2", "crc32"];
    private static readonly uint[] Crc32Table = CreateCrc32Table();

    /// <summary>Returns the partitioner's name in settings: <c>crc32c</c>, <c>murmur2</c> or <c>crc32</c>.</summary>
    public static string NameOf(Partitioner partitioner) => Names[(int)partitioner];

    /// <summary>Returns the partitioner of that name, or null.</summary>
    public static Partitioner? Find(string? name) => Array.IndexOf(Names, name) is >= 0 and var index ? (Partitioner)index : null;

    /// <summary>Hashes a key. The key's partition is the hash modulo the partition count.</summary>
    public static uint Hash(Partitioner partitioner, ReadOnlySpan<byte> key) => partitioner switch
    {
        Partitioner.Murmur2 => Murmur2(key) & int.MaxValue,
        Partitioner.Crc32 => Crc32(key),
        _ => Crc32C.Compute(key),
    };

    private static uint Murmur2(ReadOnlySpan<byte> key)
    {
        const uint KafkaSeed = 0x9747B28C;
        const uint Multiplier = 0x5BD1E995;
        uint hash = KafkaSeed ^ (uint)key.Length;
        for (; key.Length >= sizeof(uint); key = key[sizeof(uint)..])
        {
            uint word = BinaryPrimitives.ReadUInt32LittleEndian(key) * Multiplier;
            hash = (hash * Multiplier) ^ ((word ^ (word >> 24)) * Multiplier);
        }

        for (int index = 0; index < key.Length; index++)
        {
            hash ^= (uint)key[index] << (8 * index);
        }

        hash *= key.IsEmpty ? 1 : Multiplier;
        hash = (hash ^ (hash >> 13)) * Multiplier;
        return hash ^ (hash >> 15);
    }

    private static uint Crc32(ReadOnlySpan<byte> key)
    {
        uint crc = uint.MaxValue;
        foreach (byte value in key)
        {
            crc = Crc32Table[(byte)(crc ^ value)] ^ (crc >> 8);
        }

        return ~crc;
    }

    private static uint[] CreateCrc32Table()
    {
        uint[] table = new uint[256];
        for (uint value = 0; value < table.Length; value++)
        {
            uint crc = value;
            for (int bit = 0; bit < 8; bit++)
            {
                crc = (crc >> 1) ^ ((crc & 1) * 0xEDB88320);
            }

            table[value] = crc;
        }

        return table;
    }
}
