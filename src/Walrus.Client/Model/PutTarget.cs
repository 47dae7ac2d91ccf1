namespace Walrus.Client;

/// <summary>Selects an entry's partition. The default is round-robin.</summary>
internal readonly record struct PutTarget
{
    private readonly int _partitionPlusOne;

    // The key's hash under every supported partitioner. The topic's partitioner is not known yet when the target is created, and keeping a
    // copy of the key would allocate.
    private readonly (uint Crc32C, uint Murmur2, uint Crc32)? _hashes;

    private PutTarget(int partitionPlusOne, (uint, uint, uint)? hashes) => (_partitionPlusOne, _hashes) = (partitionPlusOne, hashes);

    /// <summary>Selects partitions round-robin.</summary>
    public static PutTarget InTurn => default;

    /// <summary>Selects the partition with this zero-based number.</summary>
    public static PutTarget Partition(int partition)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(partition, PartitionNumber.PartitionsMax);
        return new PutTarget(partition + 1, null);
    }

    /// <summary>
    /// Selects the partition by hashing the key with the topic's <see cref="Partitioner"/>. The key is not stored with the entry.
    /// </summary>
    public static PutTarget ByKey(ReadOnlySpan<byte> key) => new(
        0, (Crc32C.Compute(key), Partitioners.Hash(Partitioner.Murmur2, key), Partitioners.Hash(Partitioner.Crc32, key)));

    /// <summary>Returns the partition. <paramref name="turn"/> is the round-robin counter.</summary>
    internal int Choose(int partitions, Partitioner partitioner, ref uint turn)
    {
        if (_partitionPlusOne > 0)
        {
            return _partitionPlusOne - 1;
        }

        uint number = _hashes is not { } hashes ? turn++
            : partitioner == Partitioner.Murmur2 ? hashes.Murmur2
            : partitioner == Partitioner.Crc32 ? hashes.Crc32
            : hashes.Crc32C;
        return (int)(number % (uint)partitions);
    }
}
