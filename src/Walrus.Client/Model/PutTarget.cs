namespace Walrus.Client;

/// <summary>Selects an entry's partition. The default is round-robin.</summary>
public readonly record struct PutTarget
{
    private readonly int _partitionPlusOne;
    private readonly uint _hash;
    private readonly bool _isKeyed;

    private PutTarget(int partitionPlusOne, uint hash, bool isKeyed)
    {
        _partitionPlusOne = partitionPlusOne;
        _hash = hash;
        _isKeyed = isKeyed;
    }

    /// <summary>Selects partitions round-robin.</summary>
    public static PutTarget InTurn => default;

    /// <summary>Selects the partition with this zero-based number.</summary>
    public static PutTarget Partition(int partition)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(partition, Limits.TopicPartitionsMax);
        return new PutTarget(partition + 1, 0, isKeyed: false);
    }

    /// <summary>Equal keys go to the same partition: CRC-32C of the key, modulo the partitions. The key is not stored.</summary>
    public static PutTarget ByKey(ReadOnlySpan<byte> key) => new(0, Crc32C.Compute(key), isKeyed: true);

    /// <summary>Returns the partition. <paramref name="turn"/> is the round-robin counter.</summary>
    internal int Choose(int partitions, ref uint turn) =>
        _partitionPlusOne > 0 ? _partitionPlusOne - 1
        : _isKeyed ? (int)(_hash % (uint)partitions)
        : (int)(turn++ % (uint)partitions);
}
