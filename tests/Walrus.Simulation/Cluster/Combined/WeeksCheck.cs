using System.Text.Json.Nodes;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Storage;
using PartitionId = Walrus.Cluster.Metadata.PartitionId;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Lets weeks pass, with restarts and rollovers. State must expire on time, and not before. Afterwards the idle cluster must stop writing.
/// </summary>
internal sealed class WeeksCheck(ClusterWorld world)
{
    public const string GroupsExpire = nameof(GroupsExpire);
    public const string TransactionalIdsExpire = nameof(TransactionalIdsExpire);
    public const string AbandonedTransactionsEnd = nameof(AbandonedTransactionsEnd);
    public const string RecordsExpire = nameof(RecordsExpire);
    public const string IdleClusterStopsWriting = nameof(IdleClusterStopsWriting);

    private const string NothingExpiresEarly = nameof(NothingExpiresEarly);
    private const string Forgotten = "forgotten";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(12);

    private readonly DelayingConnection _connection = new(world, "weeks", delayedPerMille: 0);

    private ClusterMetadata Newest => world.Oracle.Metadata.Newest;

    private TopicMetadata Expiring => Newest.FindTopic(new TopicName(ClusterPlan.PlainTopics[0]))!;

    private TopicMetadata Kept => Newest.FindTopic(new TopicName(ClusterPlan.PlainTopics[1]))!;

    public async Task RunAsync()
    {
        (Offset record, Offset abandoned) = await CreateStateAsync();
        await PassAsync(days: 6);
        Demand(await HasGroupAsync() && await HasTransactionalIdAsync(), NothingExpiresEarly, "a group or an ID is gone after six days.");

        // A majority of the replicas must consider a record expired.
        int majority = (Math.Min(world.Plan.ReplicationFactor, world.Plan.NodeCount) / 2) + 1;
        int rightClocks = Math.Min(world.Plan.ReplicationFactor, world.Plan.NodeCount) - world.Plan.WrongClocks;
        DemandOrSkip(world.Plan.WrongClocks < majority, Expiring.Partitions[0].Start <= record, NothingExpiresEarly, record);

        await PassAsync(days: 12);

        // A node that restarts after idle days pauses retention for an hour.
        await SkipAsync(days: 1);
        await DemandIdleAsync();
        Demand(await HasGroupAsync(), NothingExpiresEarly, "a group has lost its offset after 19 days.");
        Demand(!await HasTransactionalIdAsync(), TransactionalIdsExpire, "an unused transactional ID still exists.");
        DemandOrSkip(rightClocks >= majority, Expiring.Partitions[0].Start > record, RecordsExpire, record);
        KafkaRequest stableEnd = KafkaMessages.LatestOffset(Kept.Name.Value);
        stableEnd.Fields["isolation"] = 1;
        Demand(
            (await _connection.SendUntilFinalAsync(stableEnd)).Partition().Number("offset") > abandoned.Value,
            AbandonedTransactionsEnd,
            $"{nameof(AbandonedTransactions)} has left the transaction at offset {abandoned} open.");

        await SkipAsync(days: 365);
        await DemandIdleAsync();
        Demand(!await HasGroupAsync(), GroupsExpire, "an unused group still has its offset after a year.");
    }

    private static void Demand(bool holds, string rule, string otherwise)
    {
        if (!holds)
        {
            throw new ClusterViolationException(rule, otherwise);
        }
    }

    private void DemandOrSkip(bool applies, bool holds, string rule, Offset record)
    {
        world.SkippedChecks.AddRange(applies ? [] : [rule]);
        Demand(holds || !applies, rule, $"the record has offset {record}, and the log starts at {Expiring.Partitions[0].Start}.");
    }

    /// <summary>Returns the offsets of a record that is kept for a week, and of a transaction that no coordinator knows.</summary>
    private async Task<(Offset Record, Offset Abandoned)> CreateStateAsync()
    {
        JsonArray offsets = KafkaMessages.Topics(Kept.Name.Value, new JsonObject { ["offset"] = 1 });
        await _connection.SendUntilFinalAsync(
            new(ApiKey.OffsetCommit, 8, new() { ["group"] = Forgotten, ["generation"] = -1, ["topics"] = offsets }));
        await _connection.SendUntilFinalAsync(new(
            ApiKey.InitProducerId, 4, new() { ["txn"] = Forgotten, ["txnTimeout"] = 2_000, ["producer"] = -1, ["epoch"] = -1 }));

        RetentionBounds week = new(TimeSpan.FromDays(7), BytesMax: null);
        world.Oracle.Retention.Override(Expiring.Name, week);
        await world.ConfigureAsync(Expiring.Name, configuration => configuration with { Retention = week }, Timeout);
        return (await AppendAsync(Expiring, attributes: 0), await AppendAsync(Kept, attributes: 0x10));
    }

    private async Task<Offset> AppendAsync(TopicMetadata topic, int attributes)
    {
        JsonObject fields = new()
        {
            ["producer"] = 7, ["epoch"] = 0, ["sequence"] = 0, ["attributes"] = attributes, ["time"] = 0,
            ["records"] = new JsonArray(new JsonObject { ["v"] = "old" }),
        };
        ReadyBatch.TryTrust(RecordedBatches.Write(fields), out ReadyBatch batch).ShouldBeTrue();
        BatchAppend append = new(batch, AckPolicy.Quorum) { Transaction = attributes == 0 ? 0 : 1 };
        while (true)
        {
            if (await world.Any()!.AskAsync(node => node.Data.Router.AppendAsync(topic.PartitionId(0), append), world.Clock, Timeout)
                is { Outcome: RoutingOutcome.Acknowledged } stored)
            {
                return stored.Offset;
            }

            await _connection.PauseAsync(100);
        }
    }

    /// <summary>Every three days, one node restarts or transfers its leaderships.</summary>
    private async Task PassAsync(int days)
    {
        for (int day = 0; day < days; day += 3)
        {
            SimNode node = world.Any()!;
            if (world.Loop.Random.Chance(500))
            {
                world.Crash(node.Number, dice: 0, isPowerCut: false);
                await world.StartAsync(node.Number);
            }
            else
            {
                await node.AskAsync(TransferAsync, world.Clock, TimeSpan.FromSeconds(2));
            }

            await world.UntilAsync(() => world.AreAllUp, "all nodes to be active", Timeout);
            await SkipAsync(days: 3);
        }

        static async ValueTask<bool> TransferAsync(SimNode node)
        {
            foreach (OpenSegmentFacts open in ((ILedSegments)node.Data.Segments).Open.ToArray())
            {
                await node.Data.Rollover.HandOverAsync(CancellationToken.None, open.Partition);
            }

            return true;
        }
    }

    private async Task SkipAsync(int days)
    {
        await Task.Delay(TimeSpan.FromSeconds(1), world.Clock);
        world.Note($"{days} days pass");
        world.Loop.Skip(TimeSpan.FromDays(days));
        await Task.Delay(TimeSpan.FromSeconds(2), world.Clock);
    }

    private async Task DemandIdleAsync()
    {
        for (long began = world.Clock.GetTimestamp(); world.Clock.GetElapsedTime(began) < Timeout;)
        {
            (MetadataVersion, long) before = Written();
            await Task.Delay(QuietTime, world.Clock);
            if (Written() == before)
            {
                return;
            }
        }

        Demand(holds: false, IdleClusterStopsWriting, $"the metadata or a log still grows. {world.Describe()}");

        (MetadataVersion, long) Written() => (Newest.Version, Newest.Partitions().Sum(item => EndOf(item.Id, item.Partition.Last)));

        long EndOf(PartitionId partition, SegmentMetadata open) =>
            world.Up.Values.Sum(node => node.Data.Segments.Find(new SegmentId(partition, open.Number))?.End.Value ?? 0);
    }

    private async Task<bool> HasGroupAsync() =>
        (await _connection.SendUntilFinalAsync(KafkaMessages.OffsetFetch(Forgotten, Kept.Name.Value))).Partition().Number("offset") >= 0;

    private async Task<bool> HasTransactionalIdAsync() =>
        (await _connection.SendUntilFinalAsync(new(ApiKey.DescribeTransactions, 0, new() { ["txns"] = new JsonArray(Forgotten) }))).Error()
        == KafkaError.None;
}
