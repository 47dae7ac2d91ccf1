using System.Buffers;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Kafka.Librdkafka;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Relaying;

/// <summary>
/// Routes group or transaction requests to their coordinator. The wrapped handler runs only after this node is confirmed as the
/// coordinator.
/// </summary>
internal sealed class RelayingHandler(IKafkaHandler here, ICoordinatorHost coordinators, KafkaContext context, ControlledShutdown shutdown)
    : IKafkaHandler
{
    /// <summary>Added to the rebalance timeout, because a JoinGroup response arrives only after all members have rejoined.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => here.Keys;

    private NodeId Own => context.View.Own.Node;

    /// <inheritdoc/>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call) =>
        call.Fields is OffsetFetchRequest { RequiresStable: true } && call.Needs(Workarounds.UnstableOffsets)
            ? UnstableOffsets.ForLibrdkafkaAsync(DispatchAsync(call), call.Header)
            : DispatchAsync(call);

    private ValueTask<KafkaReply> DispatchAsync(KafkaCall call)
    {
        if (!call.IsRelayed && shutdown.FindRejection(call.Fields) is { } rejection)
        {
            return new ValueTask<KafkaReply>(new KafkaReply(rejection));
        }

        if (call.Fields is ShareGroupHeartbeatRequest share && ShareErrors.CheckGroup(share.Group) is { Error: not KafkaError.None } check)
        {
            return new ValueTask<KafkaReply>(new KafkaReply(new ConsumerGroupHeartbeatResponse(check.Error, check.Reason)));
        }

        IReadOnlyList<string> keys = KeysOf(call.Fields);
        NodeId[] nodes = call.IsRelayed ? [] : keys is [var only] ? [CoordinatorOf(only)] : [.. keys.Select(CoordinatorOf).Distinct()];
        return nodes switch
        {
            [_, _, ..] => SplitAsync(call),
            _ when IsWrite(call.Fields) && keys is [var key] && (nodes is [] || nodes[0] == Own) && coordinators.IsServing(key) =>
                here.HandleAsync(call),
            [] => ConfirmAndHandleAsync(call, mayRelay: false),
            [var coordinator] => RouteAsync(coordinator, Detach(call), TimeoutOf(call), mayRelay: true),
        };
    }

    /// <summary>A write needs no leadership check, because only the current coordinator can get its record acknowledged.</summary>
    private static bool IsWrite(object request) =>
        request is OffsetCommitRequest or TxnOffsetCommitRequest or InitProducerIdRequest or ITransactionRequest;

    /// <summary>Copies the request out of the connection's buffer. Only JoinGroup and SyncGroup have fields that point into it.</summary>
    private static KafkaCall Detach(KafkaCall call) =>
        call.Fields is JoinGroupRequest or SyncGroupRequest ? call.Keep() : call with { Frame = call.Frame.ToArray(), Memory = null };

    private NodeId CoordinatorOf(string key) => coordinators.LeaderOf(key)?.Node ?? Own;

    private async ValueTask<KafkaReply> ConfirmAndHandleAsync(KafkaCall call, bool mayRelay)
    {
        IReadOnlyList<string> keys = KeysOf(call.Fields);
        KafkaError error = await coordinators.ConfirmAsync(keys, call.StopWaiting);
        return error == KafkaError.None ? await here.HandleAsync(call)
            : mayRelay && keys is [var key] && CoordinatorOf(key) is var next && next != Own
                ? await RouteAsync(next, call, TimeoutOf(call), mayRelay: false)
            : Reject(call, error);
    }

    /// <summary>
    /// Builds an error response. A node that is cut off from the cluster or from a running peer also closes the connection after
    /// OffsetFetch, because clients would otherwise retry on it instead of looking up the coordinator again.
    /// </summary>
    private KafkaReply Reject(KafkaCall call, KafkaError error) => new(CoordinatorErrors.Reject(call.Fields, error))
    {
        EndsConnection = call.Fields is OffsetFetchRequest && (!context.View.HasMajority || context.View.Health.LostPeersOf(Own).Any()),
    };

    private static TimeSpan TimeoutOf(KafkaCall call)
    {
        TimeSpan timeout = (call.Fields as JoinGroupRequest)?.RebalanceTimeout ?? ClusterTimeouts.RouteWaitMax;
        return TimeSpan.FromTicks(Math.Clamp(timeout.Ticks, 0, TimeSpan.TicksPerHour)) + Margin;
    }

    /// <summary>
    /// Sends a request to its coordinator. If there is no response, this node may have become the coordinator in the meantime, so the
    /// request is then tried locally.
    /// </summary>
    private async ValueTask<KafkaReply> RouteAsync(NodeId coordinator, KafkaCall call, TimeSpan timeout, bool mayRelay)
    {
        RoutedRequest request = new(this, context.Data.KafkaRelay, call, mayRelay);
        if (await CoordinatorRouter.SendAsync(context.View, coordinator, request, timeout)
            is { Outcome: NodeResponseStatus.Answered, Response: { } reply })
        {
            return reply;
        }

        call.Client.RenewConnection(); // The unanswered request may still reach the coordinator late.
        return await ConfirmAndHandleAsync(call, mayRelay: false);
    }

    /// <summary>
    /// Sends one coordinator its part of a request that spans several coordinators. The part reuses the client's request header.
    /// </summary>
    private async ValueTask<TAnswer> RoutePartAsync<TAnswer>(
        NodeId coordinator, KafkaCall call, IKafkaRequest request, ReadItem<TAnswer> read)
    {
        RequestHeader header = call.Header;
        ArrayBufferWriter<byte> frame = new();
        header.Write(frame);
        request.Write(new KafkaWriter(frame, header.Version, header.Range.IsFlexible(header.Version)));
        KafkaCall part = call with { Fields = request, Frame = frame.WrittenMemory };
        KafkaReply reply = await RouteAsync(coordinator, part, ClusterTimeouts.RouteWaitMax, mayRelay: false);
        if (reply.Answer is not RelayedResponse relayed)
        {
            return (TAnswer)reply.Answer!;
        }

        KafkaReader from = new(relayed.Bytes, header.Version, header.Range.IsFlexible(header.Version));
        TAnswer response = read(ref from);
        return from.IsBroken ? (TAnswer)(await ConfirmAndHandleAsync(part, mayRelay: false)).Answer! : response;
    }

    /// <summary>Splits a request that names keys of several coordinators, and merges the responses.</summary>
    private async ValueTask<KafkaReply> SplitAsync(KafkaCall call) => new(call.Fields switch
    {
        DescribeGroupsRequest describe => new DescribeGroupsResponse(await ScatterAsync(
            call,
            describe.Groups,
            static group => group,
            groups => describe with { Groups = groups },
            DescribeGroupsResponse.Read,
            static answer => answer.Groups)),
        ConsumerGroupDescribeRequest describe => new ConsumerGroupDescribeResponse(await ScatterAsync(
            call,
            describe.Groups,
            static group => group,
            groups => describe with { Groups = groups },
            ConsumerGroupDescribeResponse.Read,
            static answer => answer.Groups)),
        ShareGroupDescribeRequest describe => new ShareGroupDescribeResponse(await ScatterAsync(
            call,
            describe.Groups,
            static group => group,
            groups => describe with { Groups = groups },
            ShareGroupDescribeResponse.Read,
            static answer => answer.Groups)),
        DeleteGroupsRequest delete => new DeleteGroupsResponse(await ScatterAsync(
            call,
            delete.Groups,
            static group => group,
            static groups => new DeleteGroupsRequest(groups),
            DeleteGroupsResponse.Read,
            static answer => answer.Groups)),
        OffsetFetchRequest fetch => new OffsetFetchResponse(await ScatterAsync(
            call,
            fetch.Groups,
            static query => query.Group,
            queries => fetch with { Groups = queries },
            OffsetFetchResponse.Read,
            static answer => answer.Groups)),
        DescribeTransactionsRequest describe => new DescribeTransactionsResponse(await ScatterAsync(
            call,
            describe.TransactionalIds,
            static id => id,
            static ids => new DescribeTransactionsRequest(ids),
            DescribeTransactionsResponse.Read,
            static answer => answer.Transactions)),
        _ => throw new InvalidOperationException(
            $"Internal error: a {call.Fields} request has only one key, so it cannot be split between coordinators."),
    });

    /// <summary>Sends each coordinator its items, and returns the results in the original order.</summary>
    private async Task<TResult[]> ScatterAsync<TItem, TAnswer, TResult>(
        KafkaCall call,
        IReadOnlyList<TItem> items,
        Func<TItem, string> keyOf,
        Func<TItem[], IKafkaRequest> requestOf,
        ReadItem<TAnswer> read,
        Func<TAnswer, IReadOnlyList<TResult>> partsOf)
        where TAnswer : class
    {
        TResult[] results = new TResult[items.Count];
        await Task.WhenAll(Enumerable.Range(0, items.Count).GroupBy(index => CoordinatorOf(keyOf(items[index]))).Select(async indexes =>
        {
            IKafkaRequest request = requestOf([.. indexes.Select(index => items[index])]);
            TAnswer response = await RoutePartAsync(indexes.Key, call, request, read);
            foreach ((int index, TResult one) in indexes.Zip(partsOf(response)))
            {
                results[index] = one;
            }
        }));
        return results;
    }

    /// <summary>
    /// Returns the group IDs or transactional IDs in a request. List requests such as ListGroups have none, because clients send them to
    /// every broker.
    /// </summary>
    private static IReadOnlyList<string> KeysOf(object request) => request switch
    {
        JoinGroupRequest join => [join.Group],
        SyncGroupRequest sync => [sync.Group],
        HeartbeatRequest heartbeat => [heartbeat.Group],
        ConsumerGroupHeartbeatRequest heartbeat => [heartbeat.Group],
        ConsumerGroupDescribeRequest describe => describe.Groups,
        ShareGroupHeartbeatRequest heartbeat => [heartbeat.Group],
        ShareGroupDescribeRequest describe => describe.Groups,
        LeaveGroupRequest leave => [leave.Group],
        OffsetCommitRequest commit => [commit.Group],
        OffsetDeleteRequest delete => [delete.Group],
        OffsetFetchRequest fetch => [.. fetch.Groups.Select(static query => query.Group)],
        DescribeGroupsRequest describe => describe.Groups,
        DeleteGroupsRequest delete => delete.Groups,
        TxnOffsetCommitRequest commit => [commit.Group],
        InitProducerIdRequest { TransactionalId: { Length: > 0 } id } => [id],
        ITransactionRequest transaction => [transaction.TransactionalId],
        DescribeTransactionsRequest describe => describe.TransactionalIds,
        _ => [],
    };

    private sealed class RoutedRequest(RelayingHandler handler, CoordinatorRelay relay, KafkaCall call, bool mayRelay)
        : ICoordinatorRequest<KafkaReply>
    {
        public ValueTask<KafkaReply> RunLocallyAsync(TimeSpan timeout) => handler.ConfirmAndHandleAsync(call, mayRelay);

        public ValueTask<NodeResponse> ForwardAsync(NodeId coordinator, TimeSpan timeout) =>
            relay.ForwardAsync(
                coordinator, new RelayOrigin(call.Client.HostText, call.Client.Connection, call.Principal), call.Frame, timeout,
                call.StopWaiting);

        public KafkaReply Decode(NodeId coordinator, ReadOnlySpan<byte> payload)
        {
            byte[] body = payload.ToArray();
            return new KafkaReply(new RelayedResponse(body))
            {
                HasRelayedFailure = CoordinatorResponses.HasFailure(call.Header.Range, call.Header.Version, body),
            };
        }
    }
}
