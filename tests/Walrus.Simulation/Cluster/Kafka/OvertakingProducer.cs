using System.Text.Json.Nodes;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// An idempotent producer that sends one batch to the old leader and the next to the new leader at once, whenever the leader changes. It
/// retries in order, as the Java producer does. It often takes a new producer ID, as Flink does.
/// </summary>
internal sealed class OvertakingProducer(ClusterWorld world, KafkaOracle oracle, string topic)
{
    public const string Rule = "OvertakenBatchIsStored";

    private const int NewIdsPerMille = 500;

    private readonly KafkaClient _toOld = new(world, oracle, $"overtaken producer of {topic}");
    private readonly KafkaClient _toNew = new(world, oracle, $"overtaking producer of {topic}");
    private long? _id;
    private int _sequence;
    private int _records;

    public async Task RunAsync(Func<bool> isStopped)
    {
        for (int leader = 0; !isStopped(); await _toNew.PauseAsync(300))
        {
            if (await _toNew.DescribeAsync(topic) is not var (next, epoch))
            {
                continue;
            }

            // In the first epoch, another node in the response is a redirect, and no leader change.
            if (epoch > 0 && leader != 0 && next != leader && await HasIdAsync())
            {
                await SendToBothAsync(leader, next);
                _id = world.Loop.Random.Chance(NewIdsPerMille) ? null : _id;
            }

            leader = next;
        }
    }

    private async Task SendToBothAsync(int oldLeader, int newLeader)
    {
        KafkaRequest[] batches = [NextBatch(), NextBatch()];
        JsonObject?[] responses = await Task.WhenAll(SendLateAsync(oldLeader, batches[0]), _toNew.SendToNodeAsync(newLeader, batches[1]));
        Array.ForEach(responses, Check);
        foreach ((KafkaRequest batch, JsonObject? response) in batches.Zip(responses))
        {
            await RetryAsync(batch, response);
        }
    }

    private async Task<bool> HasIdAsync()
    {
        if (_id is null)
        {
            JsonObject? response = await _toOld.SendToNodeAsync(world.Any()?.Number ?? 0, new KafkaRequest(ApiKey.InitProducerId, 4, []));
            (_id, _sequence) = (response.Error() == KafkaError.None ? response!.Number("producer") : null, 0);
        }

        return _id is not null;
    }

    private async Task<JsonObject?> SendLateAsync(int node, KafkaRequest batch)
    {
        await _toOld.PauseAsync(world.Loop.Random.Pick([5, 200, 2_000]));
        return await _toOld.SendToNodeAsync(node, batch);
    }

    private async Task RetryAsync(KafkaRequest batch, JsonObject? response)
    {
        while (response.Error() != KafkaError.None)
        {
            await _toNew.PauseAsync(100);
            response = (await _toNew.SendToLeaderAsync(topic, batch))[0];
            Check(response);
        }
    }

    private void Check(JsonObject? response)
    {
        if (response.Error() is KafkaError.OutOfOrderSequence or KafkaError.InvalidProducerEpoch)
        {
            throw new ClusterViolationException(Rule, $"{topic} returned {response.Error()} to producer {_id} after a leader change.");
        }
    }

    private KafkaRequest NextBatch()
    {
        JsonObject batch = new() { ["producer"] = _id, ["epoch"] = 0, ["sequence"] = _sequence++, ["time"] = 0 };
        batch["records"] = new JsonArray(new JsonObject { ["v"] = $"overtaking-{topic}:{_records++}" });
        JsonArray topics = KafkaMessages.Topics(topic, new JsonObject { ["records"] = batch });
        return new KafkaRequest(ApiKey.Produce, 9, new JsonObject { ["acks"] = -1, ["timeout"] = 30_000, ["topics"] = topics });
    }
}
