using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Where a cursor is.</summary>
/// <param name="Partition">Whose entries it hands out.</param>
/// <param name="Name">Its name.</param>
/// <param name="Position">The next offset that it hands out.</param>
public readonly record struct CursorStanding(PartitionId Partition, CursorName Name, Offset Position);

/// <summary>What a consumer group has done with in one partition.</summary>
/// <param name="Partition">Which.</param>
/// <param name="Name">The group's name.</param>
/// <param name="Position">Everything below.</param>
/// <param name="Done">And these above it, in order.</param>
public readonly record struct GroupReach(PartitionId Partition, CursorName Name, Offset Position, ImmutableArray<OffsetRange> Done);

/// <summary>Tells where all cursors and consumer groups are, as the log of their moves says it: for backups.</summary>
/// <param name="survey">Reads the log.</param>
/// <param name="view">The metadata.</param>
public sealed class PositionSurvey(StateSurvey survey, IClusterView view)
{
    /// <summary>How many parts the answer has; 0 while the cluster is being made.</summary>
    public int Shares => view.State.FindTopic(CursorTopic.Name)?.Partitions.Length ?? 0;

    /// <summary>The positions of one part: every move that was acknowledged before is in it. A reason when it cannot be had at the moment.</summary>
    /// <param name="share">From 0, below <see cref="Shares"/>.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<(ImmutableArray<CursorStanding> Cursors, ImmutableArray<GroupReach> Groups, string? Problem)> ReadAsync(int share, CancellationToken cancellationToken)
    {
        if (view.State.FindTopic(CursorTopic.Name) is not { } topic)
        {
            return ([], [], "the cursor topic has not been created yet");
        }

        (CursorTable? table, string? problem) = await survey.ReadAsync(topic.PartitionId(share), static isWhole => new CursorTable(isWhole), cancellationToken);
        if (table is null)
        {
            return ([], [], problem);
        }

        ClusterMetadata state = view.State;
        table.ForgetGone(state);
        return (
            [.. table.Cursors.Select(cursor => new CursorStanding(cursor.Key.Partition, cursor.Key.Name, Still(state.FindPartition(cursor.Key.Partition), cursor.Position, cursor.Newest)))],
            [.. table.Groups.Items.Select(item => ReachOf(state, item))],
            null);
    }

    /// <summary>A group's own item says that it is there: at the start of partitions that have no item.</summary>
    private static GroupReach ReachOf(ClusterMetadata state, in GroupItem item)
    {
        if (item.Part is not { } part)
        {
            return new GroupReach(new PartitionId(item.Key.Topic, new PartitionNumber(0)), item.Key.Name, Offset.Zero, []);
        }

        PartitionId partition = new(item.Key.Topic, part.Partition);
        Offset reached = part.Ranges.IsEmpty ? part.Position : part.Ranges[^1].To;
        Offset end = Still(state.FindPartition(partition), reached, part.Newest);
        return new GroupReach(
            partition,
            item.Key.Name,
            Offset.Min(part.Position, end),
            [.. part.Ranges.Where(range => range.From < end).Select(range => range with { To = Offset.Min(range.To, end) })]);
    }

    /// <summary>What of a position still counts: entries below it may have been lost with their only copy, and others have their offsets.</summary>
    private static Offset Still(PartitionMetadata? partition, Offset position, SegmentNumber newest) => partition?.CutBelow(position, newest) ?? position;
}
