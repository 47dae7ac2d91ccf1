namespace Walrus.Protocol;

/// <summary>The records of one partition that an ordered queue has read, and that wait for an earlier record with their key.</summary>
/// <param name="Partition">The partition number.</param>
/// <param name="Records">The number of those records.</param>
/// <param name="IsAtLimit">True if the queue reads no further because of its lock limit, so that later records of all keys wait.</param>
/// <param name="Keys">Up to five keys, those with the most waiting records first.</param>
public sealed record WaitingRecordsDocument(int Partition, int Records, bool IsAtLimit, IReadOnlyList<BlockedKeyDocument> Keys);

/// <summary>A key with waiting records. The key itself is omitted, because describing a group needs no read grant on the topic.</summary>
/// <param name="Offset">The key's first unfinished record.</param>
/// <param name="DeliveryCount">How many times that record has been delivered.</param>
/// <param name="Waiting">The number of records that wait for it.</param>
public sealed record BlockedKeyDocument(long Offset, int DeliveryCount, int Waiting);
