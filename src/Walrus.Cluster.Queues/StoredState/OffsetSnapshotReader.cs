using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>A cursor and the next offset that it delivers.</summary>
public readonly record struct CursorOffset(PartitionId Partition, CursorName Name, Offset Position);

/// <summary>
/// A group's acknowledged offsets in one partition: everything below <paramref name="Position"/>, plus the sorted ranges in
/// <paramref name="Done"/>.
/// </summary>
public readonly record struct QueueAcknowledgements(
    PartitionId Partition, CursorName Name, Offset Position, ImmutableArray<OffsetRange> Done)
{
    internal ImmutableArray<FailedDelivery> Failures { get; init; } = [];
}

/// <summary>Reads the committed positions of all cursors and native groups, for backups.</summary>
public sealed class OffsetSnapshotReader(CoordinatorStateReader survey, IClusterView view)
{
    /// <summary>The cursor topic's partition count, or 0 during cluster bootstrap.</summary>
    public int Shares => view.State.FindTopic(CursorTopic.Name)?.Partitions.Length ?? 0;

    /// <summary>
    /// Reads the cursor and group positions stored in partition <paramref name="share"/> of the internal cursor topic. The result includes
    /// every update that was acknowledged before the call. Returns an error message if the partition is unavailable.
    /// </summary>
    public async Task<(ImmutableArray<CursorOffset> Cursors, ImmutableArray<QueueAcknowledgements> Groups, string? Problem)> ReadAsync(
        int share, CancellationToken cancellationToken)
    {
        if (view.State.FindTopic(CursorTopic.Name) is not { } topic)
        {
            return ([], [], "the internal topic for consumer offsets has not been created yet");
        }

        (CursorTable? table, string? problem) =
            await survey.ReadAsync(topic.PartitionId(share), static isWhole => new CursorTable(isWhole), cancellationToken);
        if (table is null)
        {
            return ([], [], problem);
        }

        ClusterMetadata state = view.State;
        table.RemoveDeletedTopics(state);
        return (
            [
                .. table.Cursors.Select(cursor =>
                    new CursorOffset(
                        cursor.Key.Partition,
                        cursor.Key.Name,
                        Still(state.FindPartition(cursor.Key.Partition), cursor.Position, cursor.Newest))),
            ],
            [.. table.Groups.Items.Select(item => ReachOf(state, item))],
            null);
    }

    /// <summary>
    /// Converts a snapshot item to a group's acknowledged offsets. An item that only declares the group becomes offset 0 of partition 0, so
    /// that the result shows that the group exists.
    /// </summary>
    private static QueueAcknowledgements ReachOf(ClusterMetadata state, in QueueItem item)
    {
        if (item.Part is not { } part)
        {
            return new QueueAcknowledgements(new PartitionId(item.Key.Topic, new PartitionNumber(0)), item.Key.Name, Offset.Zero, []);
        }

        PartitionId partition = new(item.Key.Topic, part.Partition);
        Offset reached = part.Ranges.IsEmpty ? part.Position : part.Ranges[^1].To;
        Offset end = Still(state.FindPartition(partition), reached, part.Newest);
        return new QueueAcknowledgements(
            partition,
            item.Key.Name,
            Offset.Min(part.Position, end),
            [.. part.Ranges.Where(range => range.From < end).Select(range => range with { To = Offset.Min(range.To, end) })])
        {
            Failures = item.Failures.RemoveAll(one => Still(state.FindPartition(partition), one.Offset.Next, part.Newest) <= one.Offset),
        };
    }

    /// <summary>
    /// If the log was truncated below a position, returns the truncation point instead, because the offsets beyond it have been reused.
    /// </summary>
    private static Offset Still(PartitionMetadata? partition, Offset position, SegmentNumber newest) =>
        partition?.FindTruncation(position, newest) ?? position;
}
