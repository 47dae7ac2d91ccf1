using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;
using Walrus.Storage;
using PartitionId = Walrus.Cluster.Metadata.PartitionId;

namespace Walrus.Simulation.Cluster;

/// <summary>Schedules records for the past and the future, takes backup cuts, and audits the target.</summary>
internal sealed class ScheduleWorkload(ClusterWorld world) : IWorkload
{
    public static readonly TopicName Later = new("later");

    /// <summary>A schedule topic as a restore under another name leaves it.</summary>
    public static readonly TopicName Paused = new("paused");

    /// <summary>Longer than a failover, and than the timeout of a read.</summary>
    private const int CutOffSeconds = 10;

    private static readonly TopicName Due = new("due");
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);

    private readonly ScheduleOracle _oracle = world.Schedules;
    private Task _running = Task.CompletedTask;
    private bool _isStopped;

    public static IEnumerable<(TopicName Name, TopicConfiguration Configuration)> Topics =>
    [
        (Due, TopicConfiguration.Default),
        (Later, Schedule(ScheduleNames.Retention, "0")),
        (Paused, Schedule(ScheduleNames.Paused, "true")),
    ];

    public void Start() => _running = Task.WhenAll(
        world.WatchAsync(ProduceAsync(inTransactions: false)),
        world.WatchAsync(ProduceAsync(world.Plan.Workloads.HasFlag(Workloads.Transactions))),
        world.WatchAsync(CheckCutsAsync()));

    public async Task StopAsync()
    {
        _isStopped = true;
        await _running;
        await Task.Delay(TimeSpan.FromSeconds(12), world.Clock);

        // A majority of clocks that are behind delays the records until an operator corrects them.
        world.Up.Values.ToList().ForEach(static node => node.Clock.Set(TimeSpan.Zero));
        _ = await AwaitDeliveryAsync();
    }

    /// <summary>Both topics roll over during this check.</summary>
    public async Task CheckWithoutFaultsAsync()
    {
        await Task.Delay(TimeSpan.FromSeconds(6), world.Clock);
        (SchedulingProducer producer, long start, List<Entry> sent) = (new(world, "calm"), _oracle.Now + 4_000, []);
        while (sent.Count < 40 && _oracle.Now < start - 1_000)
        {
            Entry? stored = await producer.SendAsync(start + (100 * world.Loop.Random.Below(15)));
            sent.AddRange(stored is not null && _oracle.Now < start ? [stored] : []);
            await PauseAsync(10);
        }

        string[] expected = [.. sent.OrderBy(static record => DueKey.Of(record, 0)).Select(ScheduleOracle.IdOf)];
        string[] delivered = [.. (await AwaitDeliveryAsync()).Select(ScheduleOracle.IdOf).Where(id => expected.Contains(id))];
        QueueOracle.Demand(delivered.SequenceEqual(expected), ScheduleOracle.OnceAndInOrder, $"delivered {string.Join(' ', delivered)}.");

        // Later checks expect an idle cluster.
        long end = sent is [.., var last] ? last.Offset.Value : 0;
        await world.UntilAsync(() => Find(Later).Partitions[0].Start.Value >= end, "the deletion of delivered records", Timeout);
    }

    /// <summary>Whether a seed ends with <see cref="CutOffLeaderAsync"/>. The other final checks need a settled cluster.</summary>
    public static bool CutsOffLeader(ClusterPlan plan) =>
        plan is { Features: { Schedules: true, Weeks: false, Zones: null }, LastingFault: null, NodeCount: >= 3, ReplicationFactor: >= 3 };

    /// <summary>Records fall due while their leader is isolated and replaced. The planned faults are too short for that.</summary>
    public async Task CutOffLeaderAsync()
    {
        SchedulingProducer producer = new(world, "cut-off");
        long start = _oracle.Now;
        for (int second = 1; second <= CutOffSeconds; second++)
        {
            _ = await producer.SendAsync(start + (1_000 * second));
        }

        int leader = (int)Find(Later).Partitions[0].Last.Leader.Node.Value;
        world.Note($"node {leader}, which leads {Later}, is isolated");
        foreach (int other in world.Plan.Everybody.Where(node => node != leader))
        {
            world.Network.Block(leader, other);
            world.Network.Block(other, leader);
        }

        await Task.Delay(TimeSpan.FromSeconds(CutOffSeconds), world.Clock);
        world.Network.Heal();
        _ = await AwaitDeliveryAsync();
    }

    private static TopicConfiguration Schedule(string name, string value) => TopicConfiguration.Default with
    {
        Extra = ExtraTopicSettings.None.With(ScheduleNames.Target, Due.Value)!.With(name, value)!
            .With(ScheduleNames.DelayMax, $"{ScheduleSettings.DurationMsMax}")!,
    };

    private TopicMetadata Find(TopicName name) => world.Oracle.Metadata.Newest.FindTopic(name)!;

    private Task PauseAsync(int msMax) => Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, msMax)), world.Clock);

    private async Task ProduceAsync(bool inTransactions)
    {
        SchedulingProducer producer = new(world, $"scheduler{world.Loop.Random.Below(int.MaxValue)}");
        await producer.SendToPausedAsync();
        for (int count = 0; count < 40 && !_isStopped; count++)
        {
            long due = _oracle.Now + world.Loop.Random.Pick([-5_000, 0, 20, 300, 1_500, 12_000]);
            await (inTransactions ? producer.SendInTransactionAsync(due, world.Loop.Random.Chance(600)) : producer.SendAsync(due));
            await PauseAsync(200);
        }
    }

    /// <summary>A restore delivers what the cut's last checkpoint leaves pending. The cut's target must have all the rest.</summary>
    private async Task CheckCutsAsync()
    {
        for (BackupCutDocument? previous = null; !_isStopped; await PauseAsync(800))
        {
            if (await AskAsync(static node => node.Kafka.BackupCuts.TakeAsync()) is not { Error: null, Value: var cut })
            {
                continue;
            }

            long targetEnd = EndOf(world.Mistake is CutsTheTargetFirst ? previous ?? cut : cut, Due);
            previous = cut;
            if (await ReadAsync(Later, EndOf(cut, Later)) is { } schedule && await ReadAsync(Due, targetEnd) is { } target
                && schedule.Select(ScheduleProgress.TryRead).OfType<ScheduleProgress>().LastOrDefault() is { } progress)
            {
                string? lost = FindMissing(_oracle.Committed.Where(record => !progress.IsPending(record)), target);
                QueueOracle.Demand(lost is null, ScheduleOracle.CutLosesNoRecord, $"a restore would lose record {lost}.");
            }
        }

        long EndOf(BackupCutDocument cut, TopicName name) => cut.Topics.Single(one => one.Id == Find(name).Id.Value).Partitions[0].End;
    }

    private static string? FindMissing(IEnumerable<Entry> expected, List<Entry> target) =>
        expected.Select(ScheduleOracle.IdOf).Except(target.Select(ScheduleOracle.IdOf)).FirstOrDefault();

    private async Task<List<Entry>> AwaitDeliveryAsync()
    {
        for (long began = world.Clock.GetTimestamp(); ; await PauseAsync(1_000))
        {
            List<Entry> target = await ReadAsync(Due, end: null) ?? [];
            if (FindMissing(_oracle.Committed, target) is not { } missing)
            {
                return target;
            }

            QueueOracle.Demand(world.Clock.GetElapsedTime(began) < Timeout, ScheduleOracle.CommittedAreDelivered, $"{missing} is missing.");
        }
    }

    /// <summary>Returns null if the records are unavailable.</summary>
    private async Task<List<Entry>?> ReadAsync(TopicName name, long? end)
    {
        (PartitionId partition, Offset next, List<Entry> log) = (Find(name).PartitionId(0), Find(name).Partitions[0].Start, []);
        while (!(next.Value >= end))
        {
            PartitionRead? read = await AskAsync(node => node.Data.Reader.ReadAsync(partition, next, 100_000, CancellationToken.None));
            if (read is not { Entries: [.., var last] entries })
            {
                return end is null && read?.Status == PartitionReadStatus.AtEnd ? log : null;
            }

            log.AddRange(entries.Where(record => !(record.Offset.Value >= end)));
            next = last.Offset.Next;
        }

        return log;
    }

    private async Task<T?> AskAsync<T>(Func<SimNode, ValueTask<T>> query)
        where T : struct => world.Any() is { HasEntered: true } node ? await node.AskAsync(query, world.Clock, Timeout / 6) : null;
}
