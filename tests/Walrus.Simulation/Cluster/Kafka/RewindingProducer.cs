using System.Text.Json.Nodes;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// An idempotent producer that gives used sequence numbers to new records, as kafkajs does after a partly failed request. Every record
/// that is acknowledged must be stored. It sends to any node.
/// </summary>
internal sealed class RewindingProducer(ClusterWorld world) : IWorkload
{
    private const string Name = "rewinding";
    private const int RewindsPerMille = 400;

    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(60);

    private readonly DelayingConnection _connection = new(world, Name, delayedPerMille: 0);
    private readonly string _topic = ClusterPlan.PlainTopics[0];
    private readonly List<(int First, int Count)> _stored = [];
    private Task _running = Task.CompletedTask;
    private int _records;
    private bool _isStopped;

    public void Start() => _running = world.WatchAsync(RunAsync());

    public Task StopAsync()
    {
        _isStopped = true;
        return world.UntilAsync(() => _running.IsCompleted, "the rewinding producer to finish", DrainTimeout);
    }

    private async Task RunAsync()
    {
        long id = (await _connection.SendUntilFinalAsync(new KafkaRequest(ApiKey.InitProducerId, 4, []))).Number("producer");
        for (int next = 0; !_isStopped; await _connection.PauseAsync(200))
        {
            (int First, int Count) batch = Rewind() ?? (next, world.Loop.Random.Between(1, 3));
            if (await TrySendAsync(id, batch.First, batch.Count))
            {
                _stored.Add(batch);
                next = batch.First + batch.Count;
            }
            else if (batch.First == next)
            {
                throw new ClusterViolationException("Deduplication", $"{_topic} rejected a correctly numbered batch of producer {id}.");
            }
        }
    }

    /// <summary>
    /// Sometimes returns used sequence numbers. They never have the bounds of one of the last five batches, which Kafka also treats as a
    /// retry.
    /// </summary>
    private (int First, int Count)? Rewind()
    {
        if (_stored.Count == 0 || !world.Loop.Random.Chance(RewindsPerMille))
        {
            return null;
        }

        int first = _stored[^world.Loop.Random.Between(1, Math.Min(_stored.Count, 7))].First;
        (int, int) batch = (first, world.Loop.Random.Between(1, 3));
        return _stored.TakeLast(ProducerLimits.BatchesInFlightMax).Contains(batch) ? null : batch;
    }

    private async Task<bool> TrySendAsync(long id, int first, int count)
    {
        string[] values = [.. Enumerable.Range(0, count).Select(_ => $"{Name}:{_records++}")];
        Array.ForEach(values, world.Oracle.Entries.Sending);
        JsonObject batch = new() { ["producer"] = id, ["epoch"] = 0, ["sequence"] = first, ["time"] = 0 };
        batch["records"] = new JsonArray([.. values.Select(static value => new JsonObject { ["v"] = value })]);
        JsonArray topics = KafkaMessages.Topics(_topic, new JsonObject { ["records"] = batch });
        JsonObject response = await _connection.SendUntilFinalAsync(
            new KafkaRequest(ApiKey.Produce, 9, new JsonObject { ["acks"] = -1, ["timeout"] = 30_000, ["topics"] = topics }));
        if (response.Error() != KafkaError.None)
        {
            return false;
        }

        PartitionId partition = world.Oracle.Metadata.Newest.FindTopic(new TopicName(_topic))!.PartitionId(0);
        Offset start = new(response.Partition().Number("base"));
        if (MayBeRetryAtFormerLeader(partition, (first, count)))
        {
            return false;
        }

        foreach ((int index, string value) in values.Index())
        {
            world.Oracle.Entries.Acknowledge(partition, start + index, value);
        }

        return true;
    }

    /// <summary>
    /// A leader that does not know of its failover still has an older batch among its last five. As on Kafka, it treats a batch with the
    /// same bounds as a retry.
    /// </summary>
    private bool MayBeRetryAtFormerLeader(PartitionId partition, (int First, int Count) batch)
    {
        NodeIncarnation current = world.Oracle.Metadata.Newest.FindPartition(partition)!.Last.Leader;
        return _stored.Contains(batch) && world.Up.Values.Any(node =>
            node.Life != current && node.View.State.FindPartition(partition)?.Last.Leader == node.Life);
    }
}
