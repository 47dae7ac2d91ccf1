using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Routes requests as real clients do in the worst case. It looks up a leader or coordinator again only after an error, and then queries
/// the node that it is already connected to. The oracle checks every response.
/// </summary>
internal sealed class KafkaClient(ClusterWorld world, KafkaOracle oracle, string name)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private SimKafkaConnection? _connection;
    private bool _isRouted;

    /// <summary>Sends pipelined requests to a topic's leader. The responses are null if the connection is lost.</summary>
    public Task<JsonObject?[]> SendToLeaderAsync(string topic, params KafkaRequest[] requests) =>
        RouteAsync(Metadata(topic), metadata => metadata.Partition().Number("leader"), requests);

    /// <summary>Requests a topic's leader and leader epoch from any node. Returns null if that fails.</summary>
    public async Task<(int Leader, int Epoch)?> DescribeAsync(string topic)
    {
        JsonObject? metadata = await SendToNodeAsync(world.Any()?.Number ?? 0, Metadata(topic));
        return metadata.Error() == KafkaError.None
            ? ((int)metadata!.Partition().Number("leader"), (int)metadata!.Partition().Number("leaderEpoch"))
            : null;
    }

    public async Task<JsonObject?> SendToCoordinatorAsync(KafkaRequest request) => (await RouteAsync(
        new KafkaRequest(ApiKey.FindCoordinator, 3, new JsonObject { ["key"] = request.Fields.Text("group") }),
        found => found.Number("node"),
        [request]))[0];

    public async Task<JsonObject?> SendToNodeAsync(int node, KafkaRequest request)
    {
        Connect(node);
        return (await SendAsync([request]))[0];
    }

    public Task PauseAsync(int msMax) => Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, msMax)), world.Clock);

    private static KafkaRequest Metadata(string topic) =>
        new(ApiKey.Metadata, 9, new JsonObject { ["topics"] = new JsonArray(new JsonObject { ["name"] = topic }) });

    private async Task<JsonObject?[]> RouteAsync(KafkaRequest lookup, Func<JsonObject, long> nodeOf, KafkaRequest[] requests)
    {
        if (!_isRouted)
        {
            JsonObject? found = await SendToNodeAsync((_connection?.Node ?? world.Any())?.Number ?? 0, lookup);
            if (found.Error() != KafkaError.None)
            {
                return new JsonObject?[requests.Length];
            }

            Connect((int)nodeOf(found!));
        }

        JsonObject?[] responses = await SendAsync(requests);
        _isRouted = _connection is not null && !responses.Any(response => response.Error() is KafkaError.NotLeader
            or KafkaError.UnknownTopicOrPartition or KafkaError.NotCoordinator or KafkaError.CoordinatorNotAvailable);
        if (responses[0].Error() is KafkaError.None)
        {
            oracle.Served(name, requests[0].Api);
        }

        return responses;
    }

    private void Connect(int number) => _connection = world.Up.GetValueOrDefault(number) is not { HasEntered: true } node ? null
        : _connection?.Node == node ? _connection
        : new SimKafkaConnection(node, world.Mistake as KafkaMistake);

    private async Task<JsonObject?[]> SendAsync(KafkaRequest[] requests)
    {
        if (_connection is not { } connection)
        {
            return new JsonObject?[requests.Length];
        }

        long sentAt = world.Loop.Now;
        bool mustBeCurrent = oracle.MustBeCurrent(requests[0], connection);
        Array.ForEach(requests, oracle.Sending);
        ImmutableArray<JsonObject>? responses = await connection.Node.AskAsync(
            async _ => ImmutableArray.Create(await Task.WhenAll(requests.Select(connection.HandleAsync))), world.Clock, RequestTimeout);
        _connection = responses is null || connection.IsClosed ? null : connection;
        foreach ((KafkaRequest request, JsonObject response) in requests.Zip(responses ?? []))
        {
            world.Trace?.Note(name, $"{request.Api} at node {connection.Node.Number}: {response.Error()}");
            oracle.Received(name, request, sentAt, mustBeCurrent, response);
            bool isFetched = response.Error() is KafkaError.None or KafkaError.NotLeader or KafkaError.OffsetOutOfRange;
            connection.Fetched = request.Api != ApiKey.Fetch ? connection.Fetched : isFetched ? request.Position.Topic : null;
        }

        return responses is { } received ? [.. received] : new JsonObject?[requests.Length];
    }
}
