using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// In the healed cluster, a second ordered group holds one record and drains the other keys. It then accepts the record and drains the
/// rest. After a seek, it does the same again.
/// </summary>
internal sealed class HeldKeyCheck(ClusterWorld world, TopicMetadata topic, IReadOnlyDictionary<QueueRecord, Entry> log)
{
    private static readonly CursorName Group = new("holder");
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly SimNode _node = world.Loop.Random.Pick([.. world.Up.Values.Where(static node => node.HasEntered)]);
    private readonly QueueRpcRequest _receive = new(QueueVerb.Receive, new(topic.Id, Group))
    {
        EntriesMax = 8,
        Visibility = TimeSpan.FromHours(1),
        Wait = TimeSpan.FromMilliseconds(200),
    };

    public async Task RunAsync()
    {
        if (KeyOrderOracle.ByKey(log).MaxBy(static same => same.Length) is not [var held, .. var waiting])
        {
            return;
        }

        Dictionary<string, string?> configs = new() { [QueueConfig.Order.Name] = "key" };
        while (await _node.AskAsync(node => node.Kafka.Queues.Configs.ChangeAsync(Group.Value, configs), world.Clock, Timeout)
            is not { Error: null })
        {
            await Task.Delay(_receive.Wait, world.Clock);
        }

        HashSet<QueueRecord> others = [.. log.Keys.Except(waiting)];
        for (int round = 0; round < 2; round++)
        {
            DeliveryReceipt receipt = await DrainAsync(others, held, waiting);
            _ = await CallAsync(_receive with { Verb = QueueVerb.Acknowledge, Receipts = [receipt] });
            _ = await DrainAsync([.. waiting], held: null, forbidden: []);
            QueueRpcResponse seek = await CallAsync(new(QueueVerb.Place, _receive.Key) { Partition = held.Partition.Number });
            if (seek.Status != CursorStatus.Done)
            {
                return;
            }

            others = [.. log.Keys.Except(waiting).Where(record => record.Partition == held.Partition)];
        }
    }

    /// <summary>Receives the expected records, and accepts all but <paramref name="held"/>, whose receipt it returns.</summary>
    private async Task<DeliveryReceipt> DrainAsync(HashSet<QueueRecord> expected, QueueRecord? held, QueueRecord[] forbidden)
    {
        DeliveryReceipt kept = default;
        for (long began = world.Clock.GetTimestamp(); expected.Count > 0;)
        {
            QueueOracle.Demand(
                world.Clock.GetElapsedTime(began) < Timeout, KeyOrderOracle.OnlyItsKeyWaits, $"{expected.First()} waits for another key.");
            using QueueRpcResponse response = await CallAsync(_receive);
            foreach ((DeliveryReceipt receipt, int count, _) in response.Deliveries)
            {
                QueueRecord record = new(topic.PartitionId(receipt.Partition.Value), receipt.Offset.Value);
                QueueOracle.Demand(!forbidden.Contains(record), KeyOrderOracle.OneLockPerKey, $"{record} has the key of {held}.");
                bool isFirst = expected.Remove(record);
                QueueOracle.Demand(count == 1 || !isFirst, KeyOrderOracle.WaitingUsesNoAttempt, $"{record} starts at count {count}.");
                kept = record == held ? receipt : kept;
            }

            IEnumerable<DeliveryReceipt> done = response.Deliveries.Select(static one => one.Receipt).Except([kept]);
            _ = await CallAsync(_receive with { Verb = QueueVerb.Acknowledge, Receipts = [.. done] });
        }

        return kept;
    }

    private async Task<QueueRpcResponse> CallAsync(QueueRpcRequest request) =>
        await _node.AskAsync(node => node.Data.Groups.CallAsync(request, CancellationToken.None), world.Clock, Timeout)
            ?? QueueRpcResponse.Changing;
}
