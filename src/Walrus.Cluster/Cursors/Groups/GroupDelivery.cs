using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>An entry that a group hands out.</summary>
/// <param name="Receipt">To be given back with what became of it; of one that was handed out for good it only says where it is from.</param>
/// <param name="Count">How often it was handed out by the group's present owner, this time included: an owner that changes begins to count again.</param>
/// <param name="Entry">The entry, without key and headers.</param>
public readonly record struct GroupDelivery(DeliveryReceipt Receipt, int Count, Entry Entry);

/// <summary>The end of a call about entries that consumers have.</summary>
/// <param name="Fate">How it ended.</param>
/// <param name="Late">The receipts that say nothing any more: for those nothing was done, for all others it was.</param>
/// <param name="Reason">Which node failed and why, as text; null when done.</param>
public readonly record struct GroupSettlement(CursorFate Fate, ImmutableArray<DeliveryReceipt> Late, string? Reason = null);

/// <summary>Where a group is in one partition.</summary>
/// <param name="Partition">Which.</param>
/// <param name="Position">Everything below is done with.</param>
/// <param name="DoneAbove">Entries above the position that are done with.</param>
/// <param name="InFlight">Entries that consumers have.</param>
public readonly record struct GroupPlace(PartitionNumber Partition, Offset Position, long DoneAbove, int InFlight);

/// <summary>A group as its owner has it acknowledged.</summary>
/// <param name="Topic">Whose entries it shares out.</param>
/// <param name="Name">Its name.</param>
/// <param name="Places">Where it is; partitions that are not named are at their start.</param>
public sealed record GroupStanding(TopicId Topic, CursorName Name, ImmutableArray<GroupPlace> Places);
