using System.Text;
using System.Text.Json.Nodes;
using Walrus.Kafka;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>A Kafka producer that sends each scheduled record once, by itself or in a transaction.</summary>
internal sealed class SchedulingProducer(ClusterWorld world, string name)
{
    private readonly DelayingConnection _connection = new(world, name, delayedPerMille: 0);
    private int _sent;

    private string NextId => $"{name}-{_sent}";

    /// <summary>Returns the record if it was acknowledged.</summary>
    public async Task<Entry?> SendAsync(long due)
    {
        Entry? stored = await ProduceAsync(ScheduleWorkload.Later, due, []);
        world.Schedules.Committed.AddRange(stored is null ? [] : [stored]);
        return stored;
    }

    public Task SendToPausedAsync()
    {
        world.Schedules.Forbidden.Add(NextId);
        return ProduceAsync(ScheduleWorkload.Paused, world.Schedules.Now, []);
    }

    public async Task SendInTransactionAsync(long due, bool commits)
    {
        JsonObject init = await _connection.SendUntilFinalAsync(
            new(ApiKey.InitProducerId, 4, new() { ["txn"] = name, ["producer"] = -1, ["epoch"] = -1, ["txnTimeout"] = 2_000 }));
        if (init.Error() != KafkaError.None)
        {
            return;
        }

        (long producer, long epoch) = (init.Number("producer"), init.Number("epoch"));
        _ = !commits && world.Schedules.Forbidden.Add(NextId);
        Entry? stored = await ProduceAsync(
            ScheduleWorkload.Later, due, new() { ["producer"] = producer, ["epoch"] = epoch, ["sequence"] = 0, ["attributes"] = 0x10 });
        await _connection.PauseAsync(200);
        commits &= stored is not null;
        JsonObject end = await _connection.SendUntilFinalAsync(
            new(ApiKey.EndTxn, 5, new() { ["txn"] = name, ["producer"] = producer, ["epoch"] = epoch, ["commit"] = commits }));
        world.Schedules.Committed.AddRange(commits && end.Error() == KafkaError.None ? [stored!] : []);
    }

    private async Task<Entry?> ProduceAsync(TopicName topic, long due, JsonObject batch)
    {
        (string id, string? transaction) = (NextId, batch.Count == 0 ? null : name);
        _sent++;
        batch["time"] = 0;
        JsonObject headers = new() { [ScheduleNames.DeliverAtHeader] = $"{due}" };
        batch["records"] = new JsonArray(new JsonObject { ["v"] = id, ["h"] = headers });
        JsonArray topics = KafkaMessages.Topics(topic.Value, new JsonObject { ["records"] = batch });
        JsonObject? response = await _connection.SendAsync(
            new(ApiKey.Produce, 12, new() { ["txn"] = transaction, ["acks"] = -1, ["timeout"] = 30_000, ["topics"] = topics }));
        return response.Error() != KafkaError.None
            ? null
            : new Entry(new Offset(response!.Partition().Number("base")), default, Encoding.UTF8.GetBytes(id))
            {
                Headers = [new(ScheduleNames.DeliverAtHeader, Encoding.UTF8.GetBytes($"{due}"))],
            };
    }
}
