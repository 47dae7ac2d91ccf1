using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>A record delivered to a group's consumer.</summary>
/// <param name="Receipt">Identifies the delivery. For TAKE, it only gives the partition and offset.</param>
/// <param name="Count">How many times the record has been delivered, from 1.</param>
/// <param name="Entry">The record. It may lack its key and headers, unless whole records were requested.</param>
public readonly record struct QueueDelivery(DeliveryReceipt Receipt, int Count, Entry Entry)
{
    /// <summary>True if the consumer must run the record alone. See <see cref="CrashSuspects"/>.</summary>
    internal bool IsSuspect { get; init; }
}

/// <summary>
/// The result of an acknowledge, release or extend request. <paramref name="Late"/> lists the delivery receipts that were ignored as stale.
/// </summary>
public readonly record struct QueueSettlement(CursorStatus Status, ImmutableArray<DeliveryReceipt> Late, string? Reason = null);

/// <summary>A group's progress in one partition.</summary>
/// <param name="Partition">The partition number.</param>
/// <param name="Position">The first unacknowledged offset.</param>
/// <param name="DoneAbove">The number of acknowledged records above the position.</param>
/// <param name="InFlight">The number of records leased to consumers.</param>
public readonly record struct GroupPartitionProgress(PartitionNumber Partition, Offset Position, long DoneAbove, int InFlight)
{
    /// <summary>The number of records that await a redelivery.</summary>
    internal int Retrying { get; init; }

    /// <summary>The number of records that await their dead letter.</summary>
    internal int Archiving { get; init; }

    /// <summary>Null unless records wait for their key.</summary>
    internal WaitingRecords? Waiting { get; init; }
}

/// <summary>
/// A group's committed progress. In a partition that is missing from <paramref name="Places"/>, the group is at the log start.
/// </summary>
public sealed record QueueProgressSummary(TopicId Topic, CursorName Name, ImmutableArray<GroupPartitionProgress> Places);
