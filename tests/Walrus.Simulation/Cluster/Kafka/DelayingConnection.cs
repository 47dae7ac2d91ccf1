using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Walrus.Kafka;
using Walrus.Testing;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// A client's connection to any node. Some requests time out: the client then abandons the connection and retries on a new one, while the
/// first copy arrives up to two seconds later. Some responses are lost.
/// </summary>
internal sealed class DelayingConnection(ClusterWorld world, string name, int delayedPerMille)
{
    private const int LostResponsesPerMille = 30;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(12);

    private SimKafkaConnection? _connection;

    /// <summary>The number of requests that a node may still relay, although the client has abandoned them.</summary>
    public int Unanswered { get; private set; }

    /// <summary>Repeats a request until its response has no retriable error.</summary>
    public async Task<JsonObject> SendUntilFinalAsync(KafkaRequest request)
    {
        while (true)
        {
            if (await SendAsync(request) is { } response && !IsRetriable(response.Error()))
            {
                return response;
            }

            await PauseAsync(60);
        }
    }

    /// <summary>Makes one attempt. Returns null if there is no response.</summary>
    public async Task<JsonObject?> SendAsync(KafkaRequest request)
    {
        _connection ??= world.Any() is { HasEntered: true } node ? new SimKafkaConnection(node, world.Mistake as KafkaMistake) : null;
        if (_connection is not { } connection)
        {
            return null;
        }

        if (world.Loop.Random.Chance(delayedPerMille))
        {
            _connection = null;
            _ = DeliverLateAsync(connection, request);
            return null;
        }

        JsonObject? response = await DeliverAsync(connection, request);
        Unanswered += response is null ? 1 : 0;
        response = world.Loop.Random.Chance(LostResponsesPerMille) ? null : response;

        // After these errors, clients retry on the same connection.
        bool stays = response.Error() is KafkaError.None or KafkaError.CoordinatorLoading or KafkaError.ConcurrentTransactions;
        _connection = stays && !connection.IsClosed ? connection : null;
        return response;
    }

    public Task PauseAsync(int msMax) => Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, msMax)), world.Clock);

    private static bool IsRetriable(KafkaError error) => error is KafkaError.CoordinatorLoading or KafkaError.CoordinatorNotAvailable
        or KafkaError.NotCoordinator or KafkaError.ConcurrentTransactions or KafkaError.NotLeader or KafkaError.RequestTimedOut
        or KafkaError.NotEnoughReplicas or KafkaError.UnknownTopicOrPartition or KafkaError.UnstableOffsetCommit or KafkaError.StorageError;

    private async Task DeliverLateAsync(SimKafkaConnection connection, KafkaRequest request)
    {
        await PauseAsync(world.Loop.Random.Pick([30, 300, 2_000]));
        _ = await DeliverAsync(connection, request);
    }

    private async Task<JsonObject?> DeliverAsync(SimKafkaConnection connection, KafkaRequest request)
    {
        JsonObject? response = (await connection.Node.AskAsync(
            async _ => ImmutableArray.Create(await connection.HandleAsync(request)), world.Clock, RequestTimeout))?[0];
        world.Trace?.Note(
            name, $"{request.Api} {request.Fields.ToJsonString()} at node {connection.Node.Number}: {response?.ToJsonString()}");
        if (AllowedKafkaErrors.ErrorsIn(response).Except(AllowedKafkaErrors.ByApi[$"{request.Api}"]).Any())
        {
            world.Loop.Fail(new ClusterViolationException("AllowedErrors", $"{request.Api} returned {response.Error()}."));
        }

        return response;
    }
}
