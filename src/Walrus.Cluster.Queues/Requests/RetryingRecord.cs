namespace Walrus.Cluster.Queues;

/// <summary>A record that has failed and awaits its next attempt.</summary>
/// <param name="Partition">The partition number.</param>
/// <param name="Offset">The record's offset.</param>
/// <param name="Count">Its failed attempts.</param>
/// <param name="DueIn">The rest of its backoff.</param>
/// <param name="Waiting">The records of its key that wait for it.</param>
/// <param name="Reason">Why the last attempt failed, or null if the consumer has not reported that.</param>
internal readonly record struct RetryingRecord(
    PartitionNumber Partition, Offset Offset, int Count, TimeSpan DueIn, int Waiting, string? Reason)
{
    /// <summary>The most records in one response.</summary>
    public const int ListedMax = 20;
}
