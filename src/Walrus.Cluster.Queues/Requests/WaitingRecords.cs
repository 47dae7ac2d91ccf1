using System.Collections.Immutable;

namespace Walrus.Cluster.Queues;

/// <summary>The scanned records of a partition that wait for an earlier record with their key.</summary>
/// <param name="Count">Their number.</param>
/// <param name="IsAtLimit">True if the scan has stopped at a lock limit, so that the later records of all keys wait too.</param>
/// <param name="Keys">The keys with the most waiting records.</param>
internal sealed record WaitingRecords(int Count, bool IsAtLimit, ImmutableArray<BlockedKey> Keys)
{
    public const int KeysMax = 5;
}

/// <summary>A key's first unfinished record, and the number of records that wait for it.</summary>
internal readonly record struct BlockedKey(Offset Offset, int DeliveryCount, int Waiting);
