using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Reads and stores <see cref="ClosedLetters"/>, as groups and cursors of the dead-letter topic.</summary>
internal sealed class ClosedLetterStore(SharedCursors cursors, QueueRouter groups)
{
    public async Task<Result<ClosedLetters>> ReadAsync(LetterQueue queue, PartitionId partition)
    {
        CursorRpcResponse broker = await cursors.PositionAsync(partition, BrokerCursorOf(queue), CancellationToken.None);
        CursorRpcResponse others = await cursors.PositionAsync(partition, OthersCursorOf(queue), CancellationToken.None);
        QueueRpcResponse returned = await groups.DescribeAsync(partition.Topic, HostedLetters.RetryGroup, CancellationToken.None);
        QueueRpcRequest list = new(QueueVerb.ListFinished, new(partition.Topic, queue.ClosingGroup)) { Partition = partition.Number };
        QueueRpcResponse finished = await groups.CallAsync(list, CancellationToken.None);
        if ((ErrorOf(broker, queue) ?? ErrorOf(others, queue) ?? ErrorOf(returned, queue) ?? ErrorOf(finished, queue)) is { } error)
        {
            return error;
        }

        AckedOffsets closed = new(Offset.Zero);
        foreach (OffsetRange range in finished.Finished)
        {
            closed.Add(range);
        }

        Offset returnedUpTo = returned.Places.FirstOrDefault(place => place.Partition == partition.Number).Position;
        return new ClosedLetters(closed, broker.Position ?? Offset.Zero, others.Position ?? Offset.Zero, returnedUpTo);
    }

    public async Task<BrokerError?> CloseAsync(LetterQueue queue, PartitionId partition, IEnumerable<OffsetRange> ranges) =>
        ErrorOf(await groups.FinishAsync(partition, queue.ClosingGroup, ranges, CancellationToken.None), queue);

    /// <summary>Closes ranges, after the claimed letters in them have returned. Counts those that no other request has taken.</summary>
    public async Task<Result<int>> RetryAsync(
        LetterQueue queue, PartitionId partition, List<OffsetRange> ranges, ImmutableArray<FailedDelivery> claims)
    {
        if (claims.IsEmpty)
        {
            BrokerError? unsaved = await CloseAsync(queue, partition, ranges);
            return unsaved is null ? 0 : unsaved;
        }

        QueueRpcRequest request = new(QueueVerb.Finish, new(partition.Topic, queue.ClosingGroup))
        {
            Partition = partition.Number,
            Ranges = [.. ranges],
            Failures = claims,
        };
        QueueRpcResponse response = await groups.CallAsync(request, CancellationToken.None);
        return ErrorOf(response, queue) is { } error ? error : claims.Length - response.Late.Length;
    }

    private static CursorName BrokerCursorOf(LetterQueue queue) => new($"retry-{LetterGroups.HashOf(queue.Source.Name, queue.Group)}");

    private static CursorName OthersCursorOf(LetterQueue queue) => new($"{BrokerCursorOf(queue)}-others");

    private static BrokerError? ErrorOf(CursorRpcResponse cursor, LetterQueue queue) =>
        cursor.Status == CursorStatus.Done ? null : GroupAdminService.ErrorOf(cursor.Status, queue.Letters.Name, cursor.Reason);

    private static BrokerError? ErrorOf(QueueRpcResponse group, LetterQueue queue) => group.Status switch
    {
        CursorStatus.Empty => null,
        CursorStatus.Refused => BrokerError.Invalid($"invalid request: {queue.Letters.Name}: {group.Reason}"),
        _ => GroupAdminService.ErrorOf(group, queue.Letters.Name),
    };
}
