using System.Text.Json.Nodes;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>An idempotent producer with acks=all and up to three batches in flight. It retries each until it is acknowledged.</summary>
internal sealed class KafkaProducer(ClusterWorld world, KafkaClient client, string topic)
{
    private const int InFlightMax = 3;
    private const int LostResponsesPerMille = 30;

    private readonly List<KafkaRequest> _pending = [];
    private int _sequence;

    public async Task RunAsync(Func<bool> isStopped)
    {
        long id = await InitAsync();
        while (!isStopped() || _pending.Count > 0)
        {
            for (int wanted = world.Loop.Random.Between(1, InFlightMax); _pending.Count < wanted && !isStopped();)
            {
                _pending.Add(NextBatch(id));
            }

            JsonObject?[] responses = await client.SendToLeaderAsync(topic, [.. _pending]);
            if (responses.Any(response => response.Error() is KafkaError.OutOfOrderSequence or KafkaError.InvalidProducerEpoch))
            {
                throw new ClusterViolationException("Deduplication", $"{topic} rejected a correctly numbered batch of producer {id}.");
            }

            if (!world.Loop.Random.Chance(LostResponsesPerMille))
            {
                _pending.RemoveRange(0, responses.TakeWhile(response => response.Error() == KafkaError.None).Count());
            }

            await client.PauseAsync(300);
        }
    }

    private async Task<long> InitAsync()
    {
        while (true)
        {
            JsonObject? response = await client.SendToNodeAsync(world.Any()?.Number ?? 0, new KafkaRequest(ApiKey.InitProducerId, 4, []));
            if (response.Error() == KafkaError.None)
            {
                return response!.Number("producer");
            }

            await client.PauseAsync(100);
        }
    }

    private KafkaRequest NextBatch(long id)
    {
        JsonObject batch = new() { ["producer"] = id, ["epoch"] = 0, ["sequence"] = _sequence, ["time"] = 0 };
        int count = world.Loop.Random.Between(1, 2);
        batch["records"] = new JsonArray([.. Enumerable.Range(_sequence, count).Select(n => new JsonObject { ["v"] = $"{topic}:{n}" })]);
        _sequence += count;
        JsonArray topics = KafkaMessages.Topics(topic, new JsonObject { ["records"] = batch });
        return new KafkaRequest(ApiKey.Produce, 9, new JsonObject { ["acks"] = -1, ["timeout"] = 30_000, ["topics"] = topics });
    }
}
