using System.Buffers;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;

namespace Walrus.Broker.Services;

/// <summary>Sends ordinary Kafka requests from within the broker, so that coordinators apply the same rules as for any client.</summary>
internal sealed class InternalKafkaClient(IClusterView view, CoordinatorRelay relay, TimeProvider time)
{
    public delegate void WriteFields(KafkaWriter to);

    /// <summary>Repeats a request while its coordinator is changing. <paramref name="errorOf"/> converts any other error.</summary>
    public async ValueTask<Result<T>> RetryAsync<T>(
        string subject, Func<KafkaError, BrokerError> errorOf, Func<Task<(KafkaError Error, T? Value)>> attempt)
    {
        for (long began = time.GetTimestamp(); time.GetElapsedTime(began) < ClusterTimeouts.RouteWaitMax;)
        {
            (KafkaError error, T? value) = await attempt();
            if (error is not (KafkaError.NotCoordinator or KafkaError.CoordinatorLoading or KafkaError.CoordinatorNotAvailable
                or KafkaError.ConcurrentTransactions))
            {
                return error == KafkaError.None ? value! : errorOf(error);
            }

            await Task.Delay(ClusterTimeouts.PlacementPause, time, CancellationToken.None);
        }

        return BrokerError.Unavailable($"no coordinator responded for {subject}; retry later");
    }

    /// <summary>
    /// Calls <paramref name="list"/> for each coordinator node of an internal topic, and concatenates the results. Retries if a call
    /// returns null.
    /// </summary>
    public ValueTask<Result<T[]>> ListAsync<T>(TopicName topic, string subject, Func<NodeId, Task<IEnumerable<T>?>> list) =>
        RetryAsync<T[]>(subject, static error => BrokerError.Invalid($"{error}"), async () =>
        {
            NodeId[] before = Coordinators(topic);
            IEnumerable<T>?[] parts = await Task.WhenAll(before.Distinct().Select(list));

            // Retry if a coordinator moved during the queries, because its items may be missing from both nodes' responses.
            return !parts.Contains(null) && before.SequenceEqual(Coordinators(topic))
                ? (KafkaError.None, [.. parts.SelectMany(static part => part!).Distinct()])
                : (KafkaError.CoordinatorNotAvailable, null);
        });

    /// <summary>
    /// Sends a request to <paramref name="node"/>, or to the request's coordinator if no node is given. Returns null if there is no valid
    /// response.
    /// </summary>
    public async Task<T?> SendAsync<T>(
        ApiKey key, short version, WriteFields write, ReadItem<T> read, NodeId? node = null, string? clientId = null)
        where T : class
    {
        RequestHeader header = new(ApiVersionTable.Find((short)key)!.Value, version, 0, clientId);
        bool isFlexible = header.Range.IsFlexible(version);
        ArrayBufferWriter<byte> frame = new();
        header.Write(frame);
        write(new KafkaWriter(frame, version, isFlexible));
        ReadOnlyMemory<byte>? body = node is { } other && other != view.Own.Node
            ? await ForwardAsync(other, frame.WrittenMemory)
            : await relay.ExecuteAsync(frame.WrittenMemory);
        KafkaReader from = new(body.GetValueOrDefault(), version, isFlexible);
        return body is not null && read(ref from) is var response && !from.IsBroken ? response : null;
    }

    private NodeId[] Coordinators(TopicName topic) =>
        [.. view.State.FindTopic(topic)?.Partitions.Select(static partition => partition.Last.Leader.Node) ?? []];

    private async Task<ReadOnlyMemory<byte>?> ForwardAsync(NodeId node, ReadOnlyMemory<byte> frame)
    {
        using NodeResponse response =
            await relay.ForwardAsync(node, new RelayOrigin(""), frame, ClusterTimeouts.EndWaitMax, CancellationToken.None);
        return response.Status == NodeResponseStatus.Answered ? response.Payload.ToArray() : default(ReadOnlyMemory<byte>?);
    }
}
