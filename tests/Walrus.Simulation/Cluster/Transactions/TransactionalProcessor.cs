using System.Text.Json.Nodes;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// One instance of a consume-transform-produce application. Its inputs are the numbers from 0, and its group's committed offset is the
/// next one. It ends when it is fenced. <paramref name="bumpsEpoch"/> selects transaction version 2 (KIP-890).
/// </summary>
internal sealed class TransactionalProcessor(ClusterWorld world, TransactionOracle oracle, string id, bool bumpsEpoch)
{
    private const int DelayedPerMille = 60;

    private readonly DelayingConnection _coordinator = new(world, id, DelayedPerMille);
    private readonly DelayingConnection _group = new(world, id, DelayedPerMille);
    private readonly DelayingConnection _data = new(world, id, DelayedPerMille);
    private readonly int[] _sequences = new int[TransactionPlan.Topics.Length];
    private (long Id, long Epoch) _producer = (-1, -1);

    /// <summary>Runs transactions until stopped or fenced. A stopped instance may leave its transaction open.</summary>
    public async Task RunAsync(Func<bool> isStopped)
    {
        for (bool isOwner = await InitializeAsync(); isOwner && !isStopped(); await _data.PauseAsync(80))
        {
            long next = await FetchOffsetAsync(_group, id, requiresStable: true);
            SimTransaction transaction = oracle.Begin(id);
            int count = world.Loop.Random.Between(1, 3);
            bool isWritten = await WriteAsync(transaction, next, count);
            if (isStopped() && world.Loop.Random.Chance(500))
            {
                return;
            }

            // A paused instance may be fenced, or its transaction may time out.
            await _data.PauseAsync(world.Loop.Random.Chance(30) ? 2_500 : 20);
            bool commits = isWritten && world.Loop.Random.Chance(800);
            bool isEnded = await EndAsync(transaction, commits);
            if (isEnded && commits && await FetchOffsetAsync(_group, id, requiresStable: false) is var seen && seen < next + count)
            {
                throw new ClusterViolationException("CommitIsVisible", $"{id} committed offset {next + count}, and then read {seen}.");
            }

            // After a failed write, the sequence numbers are unknown until the epoch changes.
            isOwner = (isEnded && (isWritten || bumpsEpoch)) || await InitializeAsync();
        }
    }

    /// <summary>Returns the next input of a transactional ID.</summary>
    public static async Task<long> FetchOffsetAsync(DelayingConnection connection, string group, bool requiresStable)
    {
        KafkaRequest fetch = KafkaMessages.OffsetFetch(group, TransactionPlan.Topics[0]);
        fetch.Fields["stable"] = requiresStable;
        return Math.Max(0, (await connection.SendUntilFinalAsync(fetch)).Partition().Number("offset"));
    }

    private async Task<bool> InitializeAsync()
    {
        JsonObject fields = Identity();
        fields["txnTimeout"] = 2_000;
        JsonObject response = await _coordinator.SendUntilFinalAsync(new KafkaRequest(ApiKey.InitProducerId, 4, fields));
        Adopt(response);
        return response.Error() == KafkaError.None;
    }

    private async Task<bool> WriteAsync(SimTransaction transaction, long first, int count)
    {
        foreach ((int index, string topic) in TransactionPlan.Topics.Index())
        {
            JsonObject add = Identity();
            add["topics"] = KafkaMessages.Topics(topic, 0);
            if (!bumpsEpoch && !await SucceedsAsync(_coordinator, new KafkaRequest(ApiKey.AddPartitionsToTxn, 3, add)))
            {
                return false;
            }

            for (long input = first; input < first + count; input++)
            {
                if (!await ProduceAsync(index, $"{id} {input} {transaction.Number}"))
                {
                    return false;
                }
            }
        }

        (JsonObject addGroup, JsonObject commit) = (Identity(), Identity());
        (addGroup["group"], commit["group"]) = (id, id);
        commit["topics"] = KafkaMessages.Topics(TransactionPlan.Topics[0], new JsonObject { ["offset"] = first + count });
        return (bumpsEpoch || await SucceedsAsync(_coordinator, new KafkaRequest(ApiKey.AddOffsetsToTxn, 3, addGroup)))
            && await SucceedsAsync(_group, new KafkaRequest(ApiKey.TxnOffsetCommit, (short)(bumpsEpoch ? 5 : 3), commit));
    }

    private async Task<bool> ProduceAsync(int topic, string value)
    {
        JsonObject batch = new()
        {
            ["producer"] = _producer.Id,
            ["epoch"] = _producer.Epoch,
            ["sequence"] = _sequences[topic]++,
            ["attributes"] = 0x10,
            ["time"] = 0,
            ["records"] = new JsonArray(new JsonObject { ["k"] = value[..value.LastIndexOf(' ')], ["v"] = value }),
        };
        JsonArray topics = KafkaMessages.Topics(TransactionPlan.Topics[topic], new JsonObject { ["records"] = batch });
        KafkaRequest produce = new(
            ApiKey.Produce, (short)(bumpsEpoch ? 12 : 11),
            new JsonObject { ["txn"] = id, ["acks"] = -1, ["timeout"] = 30_000, ["topics"] = topics });

        // Sometimes the delivery timeout expires, and the producer aborts while its batch is still in flight.
        KafkaError error =
            (world.Loop.Random.Chance(200) ? await _data.SendAsync(produce) : await _data.SendUntilFinalAsync(produce)).Error();
        return error == KafkaError.OutOfOrderSequence
            ? throw new ClusterViolationException("Deduplication", $"a correctly numbered batch of {id} was rejected.")
            : error == KafkaError.None;
    }

    private async Task<bool> EndAsync(SimTransaction transaction, bool commits)
    {
        JsonObject fields = Identity();
        fields["commit"] = commits;
        transaction.CommitSentAt = commits ? world.Loop.Now : null;
        JsonObject response = await _coordinator.SendUntilFinalAsync(new KafkaRequest(ApiKey.EndTxn, (short)(bumpsEpoch ? 5 : 3), fields));
        transaction.IsAcknowledged = commits && response.Error() == KafkaError.None;
        if (bumpsEpoch)
        {
            Adopt(response);
        }

        return response.Error() == KafkaError.None;
    }

    private void Adopt(JsonObject response)
    {
        if (response.Error() == KafkaError.None)
        {
            _producer = (response.Number("producer"), response.Number("epoch"));
            Array.Clear(_sequences);
        }
    }

    private static async Task<bool> SucceedsAsync(DelayingConnection connection, KafkaRequest request) =>
        (await connection.SendUntilFinalAsync(request)).Error() == KafkaError.None;

    private JsonObject Identity() => new() { ["txn"] = id, ["producer"] = _producer.Id, ["epoch"] = _producer.Epoch };
}
