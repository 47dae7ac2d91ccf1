using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Delivers records to native consumers, and acknowledges, releases or extends their deliveries.</summary>
internal sealed class DeliveryService(
    IClusterView view, TopicLookup topics, ITopicResolver resolver, SharedCursors cursors, QueueRouter groups, TimeProvider time)
{
    private readonly PartitionRotation _rotation = new();

    /// <summary>Consumes the next record of the topic's shared cursor. The value is null if there is no record.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Result<Entry?>> NextAsync(TopicName name)
    {
        Result<TopicMetadata> topic = resolver.TryResolve(name) ?? await resolver.ResolveAsync(name, TopicId.None);
        if (topic.Error is { } error)
        {
            return error;
        }

        CursorRpcResponse read = await cursors.NextOfAnyAsync(topic.Value, _rotation.Next(topic.Value), CursorName.Shared);
        return read.Status switch
        {
            CursorStatus.Done => read.Entry,
            CursorStatus.Empty => (Entry?)null,
            CursorStatus.Refused => BrokerError.Unavailable(read.Reason),
            _ => GroupAdminService.ErrorOf(read.Status, name, read.Reason),
        };
    }

    /// <summary>Reads for a consumer group (TAKE or RECEIVE). If records were delivered, the caller must dispose <c>Read</c>.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Result<(TopicId Topic, QueueRpcResponse Read)>> ReadAsync(
        RequestKind kind, TopicName name, GroupRequest group, CancellationToken left)
    {
        Result<TopicMetadata> topic = resolver.TryResolve(name) ?? await resolver.ResolveAsync(name, TopicId.None);
        if (topic.Error is { } error)
        {
            return error;
        }

        try
        {
            TopicId id = topic.Value.Id;
            QueueRpcResponse read =
                await (group.Wait == TimeSpan.Zero ? CallAsync(kind, id, group, CancellationToken.None) : WaitAsync(kind, id, group, left));
            return read.Status is CursorStatus.Done or CursorStatus.Empty
                ? (id, read)
                : GroupAdminService.ErrorOf(read.Status, name, read.Reason);
        }
        catch (OperationCanceledException)
        {
            return BrokerError.OutcomeUnknown("the client disconnected during the long poll");
        }
    }

    public async ValueTask<Result<SettledReceipts>> SettleAsync(
        RequestKind kind, TopicName name, GroupRequest group, List<(TopicId Topic, DeliveryReceipt Receipt)> given)
    {
        TopicSearch search = await topics.FindAsync(name);
        if (search.Topic is not { } topic)
        {
            return search.Error;
        }

        // Receipts of a deleted topic with the same name must not settle records of the new topic.
        ImmutableArray<DeliveryReceipt> receipts = [.. given.Where(one => one.Topic == topic.Id).Select(one => one.Receipt)];
        QueueRpcRequest request = new(VerbOf(kind), new QueueKey(topic.Id, group.Group))
        {
            Receipts = receipts,
            Visibility = group.Visibility,
            IsUnused = group.IsUnused,
            Delay = group.Delay,
            RunsAlone = group.RunsAlone,
            Reason = group.Reason,
            Error = view.State.Level >= FormatLevel.Six ? group.Error : null,
        };
        QueueSettlement settled = await groups.SettleAsync(request, CancellationToken.None);
        if (settled.Status != CursorStatus.Done)
        {
            return GroupAdminService.ErrorOf(settled.Status, name, settled.Reason);
        }

        string[] late =
        [
            .. given.Where(one => one.Topic != topic.Id).Select(one => one.Receipt.ToText(one.Topic)),
            .. settled.Late.Select(one => one.ToText(topic.Id)),
        ];
        return new SettledReceipts(given.Count - late.Length, late);
    }

    /// <summary>
    /// Long-polls for records, and stops if the client disconnects, because records delivered after that would be lost (TAKE) or delayed
    /// (RECEIVE). A short grace period lets a client that half-closes its connection still receive the available records.
    /// </summary>
    private async ValueTask<QueueRpcResponse> WaitAsync(RequestKind kind, TopicId topic, GroupRequest group, CancellationToken left)
    {
        long began = time.GetTimestamp();
        using CancellationTokenSource over = new(Timeout.InfiniteTimeSpan, time);
        await using CancellationTokenRegistration leaving = left.UnsafeRegister(
            _ =>
            {
                TimeSpan looks = QueueLimits.LookMin - time.GetElapsedTime(began);
                if (looks > TimeSpan.Zero)
                {
                    over.CancelAfter(looks);
                }
                else
                {
                    over.Cancel();
                }
            },
            null);
        return await CallAsync(kind, topic, group, over.Token);
    }

    private ValueTask<QueueRpcResponse> CallAsync(
        RequestKind kind, TopicId topic, GroupRequest group, CancellationToken cancellationToken) => groups.CallAsync(
        new QueueRpcRequest(VerbOf(kind), new QueueKey(topic, group.Group))
        {
            EntriesMax = group.EntriesMax,
            Visibility = group.Visibility,
            Wait = group.Wait,
            IsWhole = group.IsWhole,
            KeepsExhausted = group.KeepsExhausted,
            IsolatesSuspects = group.IsolatesSuspects,
        },
        cancellationToken);

    private static QueueVerb VerbOf(RequestKind kind) => kind switch
    {
        RequestKind.Take => QueueVerb.Take,
        RequestKind.Receive => QueueVerb.Receive,
        RequestKind.Ack => QueueVerb.Acknowledge,
        RequestKind.Release => QueueVerb.Release,
        RequestKind.Reject => QueueVerb.Reject,
        _ => QueueVerb.Extend,
    };
}
