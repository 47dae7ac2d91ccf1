namespace Walrus.Client;

/// <summary>Where a record is stored in its topic.</summary>
/// <param name="Partition">The partition, from 0.</param>
/// <param name="Offset">The offset in the partition, from 0.</param>
public readonly record struct RecordPosition(int Partition, long Offset);
