using System.Buffers;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Storage;
using PartitionId = Walrus.Cluster.Metadata.PartitionId;

namespace Walrus.Simulation.Cluster;

/// <summary>One group of native and share consumers. It also reads a transactional, a compacted and an expiring topic.</summary>
internal sealed class QueueWorkload(ClusterWorld world) : IWorkload
{
    private static readonly TopicName Jobs = new("jobs");
    private static readonly TopicName Dead = new("dead");
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(120);

    private readonly QueueOracle _oracle = new(world);
    private readonly LetterOperator _operator = new(world, Jobs);
    private readonly List<byte> _acknowledged = [];
    private TopicMetadata[] _topics = [];
    private Task _operating = Task.CompletedTask;
    private bool _isDraining;
    private Task _producing = Task.CompletedTask;
    private Task _consuming = Task.CompletedTask;
    private bool _isStopped;

    public static IEnumerable<TopicName> Topics => [Jobs, Dead];

    public static TopicConfiguration Configuration { get; } =
        TopicConfiguration.Default with { Extra = ExtraTopicSettings.None.With(QueueConfig.AcceptsDeadLetters, "true")! };

    private ClusterMetadata Newest => world.Oracle.Metadata.Newest;

    private bool OrdersByKey => world.Plan.Features!.KeyOrder;

    /// <summary>Each key has records in both partitions, as after the addition of one. Their order comes from the nodes' clocks.</summary>
    private bool HasMovedKeys => MovesKeys(world.Plan);

    public static bool MovesKeys(ClusterPlan plan) => plan is { Features.KeyOrder: true, HasWrongClocks: false } && plan.Seed % 3 == 0;

    public void Start()
    {
        string?[] names =
        [
            Jobs.Value, TransactionPlan.Topics[1], world.Plan.Compaction?.Topic,
            world.Plan.Features!.Retention ? ClusterPlan.PlainTopics[0] : null,
        ];
        _topics = [.. names.OfType<string>().Select(name => Newest.FindTopic(new TopicName(name))).OfType<TopicMetadata>()];
        (_producing, _consuming) = (world.WatchAsync(ProduceAsync(40)), world.WatchAsync(ConfigureAndConsumeAsync()));
    }

    public async Task StopAsync()
    {
        await _producing;
        _isDraining = true;
        await _operating;
        await UntilAsync(QueueOracle.AcceptedOrArchived, FindUnfinishedAsync);
        await UntilAsync(LetterOperator.RetriedOrDiscarded, CheckLettersAsync);
        _isStopped = true;
        await _consuming;
        foreach (TopicMetadata topic in _topics.Where(static topic => topic.Name.Value == TransactionPlan.Topics[1]))
        {
            await UntilAsync(QueueOracle.OnlyCommittedDelivered, async () => await ReadAsync(topic) is not { } log
                ? $"{topic.Name} cannot be read."
                : string.Join(' ', _oracle.Delivered.Where(record => record.Partition.Topic == topic.Id && !log.ContainsKey(record))));
        }
    }

    /// <summary>In the healed cluster, rolls the coordinator's log over while consumers hold records.</summary>
    public async Task RollOverAsync()
    {
        (_isStopped, _oracle.IsCalm, _topics) = (false, true, _topics[..1]);
        (_producing, _consuming) = (world.WatchAsync(ProduceAsync(15)), world.WatchAsync(ConsumeAsync()));
        TopicId cursors = Newest.FindTopic(CursorTopic.Name)!.Id;
        while (!_producing.IsCompleted)
        {
            await PauseAsync(600);
            await Task.WhenAll(world.Up.Values.Select(any => any.AskAsync(RollAsync, world.Clock, StepTimeout)));
        }

        _isStopped = true;
        await _consuming;
        if (OrdersByKey && !HasMovedKeys && await ReadAsync(_topics[0], group: null) is { } log)
        {
            await new HeldKeyCheck(world, _topics[0], log).RunAsync();
        }

        async ValueTask<bool> RollAsync(SimNode node)
        {
            OpenSegmentFacts[] led = [.. node.Data.Segments.Open.Where(open => open.Partition.Topic == cursors)];
            await node.Data.Rollover.RollInPlaceAsync(led, RolloverReason.Entries, CancellationToken.None);
            return true;
        }
    }

    private Task PauseAsync(int msMax) => Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, msMax)), world.Clock);

    private async Task<T?> AskAsync<T>(Func<SimNode, ValueTask<T>> question)
        where T : struct => world.Any() is { HasEntered: true } node ? await node.AskAsync(question, world.Clock, StepTimeout) : null;

    private async Task UntilAsync(string rule, Func<Task<string>> findProblem)
    {
        for (long began = world.Clock.GetTimestamp(); await findProblem() is [_, ..] problem; await PauseAsync(1_000))
        {
            QueueOracle.Demand(world.Clock.GetElapsedTime(began) < DrainTimeout, rule, problem);
        }
    }

    private async Task ProduceAsync(int records)
    {
        for (int number = 0; number < records; number++)
        {
            ReadOnlySequence<byte> value = new([(byte)number]);
            RoutedAppend? append = await AskAsync(node => OrdersByKey
                ? AppendWithKeyAsync(node, value.First)
                : node.Data.Router.AppendAsync(_topics[0].PartitionId(value.FirstSpan[0] % 2), value));
            _acknowledged.AddRange(append is { Outcome: RoutingOutcome.Acknowledged } ? [(byte)number] : []);
            await PauseAsync(150);
        }
    }

    /// <summary>A record has one of three keys, or none.</summary>
    private ValueTask<RoutedAppend> AppendWithKeyAsync(SimNode node, ReadOnlyMemory<byte> value)
    {
        Entry record = new(default, EntryTimestamp.From(node.Clock.GetUtcNow()), value);
        record = world.Loop.Random.Below(4) is > 0 and var key ? record with { Key = new[] { (byte)key } } : record;
        byte[] batch = RecordBatchWriter.Write([record.ToRecord()]);
        return node.Kafka.Produce.AppendBatchAsync(node.Kafka.Produce.PrepareCopy(_topics[0], value.Span[0] % 2, batch).Value);
    }

    private async Task ConfigureAndConsumeAsync()
    {
        Dictionary<string, string?> configs = new()
        {
            [QueueConfig.OffsetReset.Name] = "earliest",
            [QueueConfig.DeliveryLimit.Name] = $"{QueueOracle.DeliveryLimit}",
            [QueueConfig.LockDuration.Name] = $"{(world.Mistake is ExpiresLocksEarly ? 10 : QueueOracle.LockMs)}",
            [QueueConfig.LocksMax.Name] = world.Loop.Random.Pick(["20", "2000"]),
            [QueueConfig.Backoff.Name] = world.Loop.Random.Pick(["0", "50"]),
            [QueueConfig.DeadLetterTopic.Name] = Dead.Value,
            [QueueConfig.CopiesRecords.Name] = "true",
            [QueueConfig.Order.Name] = OrdersByKey ? "key" : null,
        };
        if (HasMovedKeys && world.Mistake is not IgnoresAddedPartitions)
        {
            string now = $"{world.Clock.GetUtcNow().ToUnixTimeMilliseconds()}";
            await world.ConfigureAsync(
                Jobs, before => before with { Extra = before.Extra.With(ExtraTopicSettings.PartitionsAdded, now)! }, DrainTimeout);
        }

        await ConfigureAsync(BackoffConsumer.Group, BackoffConsumer.Configs);
        await ConfigureAsync(QueueConsumer.Group.Value, configs);
        BackoffConsumer sleeper = new(world, _topics[0].Id);
        _operating = Task.WhenAll(
            world.WatchAsync(RepeatAsync(_operator.RepairSomeAsync)),
            world.WatchAsync(RepeatAsync(sleeper.ReleaseSomeAsync)),
            world.WatchAsync(AcceptInBatchesAsync()));
        await ConsumeAsync();
    }

    /// <summary>Ends once the accepts that crashes have lost are repeated and confirmed.</summary>
    private async Task AcceptInBatchesAsync()
    {
        LingeringConsumer consumer = new(world, _topics[0].Id);
        while (!_isDraining)
        {
            await StepAsync();
        }

        long began = world.Clock.GetTimestamp();
        while (consumer.Unconfirmed.Any())
        {
            string problem = $"{string.Join(' ', consumer.Unconfirmed)} did not return after an unconfirmed accept.";
            QueueOracle.Demand(world.Clock.GetElapsedTime(began) < DrainTimeout, QueueOracle.AcceptedOrArchived, problem);
            await StepAsync();
        }

        async Task StepAsync() => await PauseAsync(await consumer.StepAsync() ? 10 : 500);
    }

    private async Task ConfigureAsync(string group, Dictionary<string, string?> configs)
    {
        while (await AskAsync(node => node.Kafka.Queues.Configs.ChangeAsync(group, configs)) is not { Error: null }
            || world.Up.Values.Any(node => node.HasEntered && node.View.State.Queues.Of(group).Configs.Count == 0))
        {
            await PauseAsync(50);
        }
    }

    private async Task RepeatAsync(Func<Task> step)
    {
        while (!_isDraining)
        {
            await step();
            await PauseAsync(1_500);
        }
    }

    private async Task<string> CheckLettersAsync()
    {
        if (await ReadAsync(Newest.FindTopic(Dead)!) is not { } all)
        {
            return "The dead letters cannot be read.";
        }

        Dictionary<DeadLetterId, byte> letters = all
            .Where(static one => DeadLetterFormat.SourceOf(one.Value, Jobs, QueueConsumer.Group.Value) is not null)
            .ToDictionary(static one => new DeadLetterId(one.Key.Partition.Number.Value, one.Key.Offset), one => one.Value.Value.Span[0]);
        if (await ReadAsync(_topics[0], group: null) is not { } visible)
        {
            return $"{Jobs} cannot be read.";
        }

        _operator.CheckSeenByOthers(visible.Values);
        bool isChecked = await _operator.TryCheckAsync(letters, async () => (await ReadAsync(_topics[0]))?.Values);
        return isChecked ? "" : "The open letters cannot be listed.";
    }

    private Task ConsumeAsync() => Task.WhenAll(Enumerable.Range(0, 4).Select(number => world.WatchAsync(ConsumeAsync(number))));

    private async Task ConsumeAsync(int number)
    {
        QueueConsumer consumer = new(world, _oracle, number == 0 ? _topics[..1] : _topics, $"worker {number}");
        while (!_isStopped)
        {
            await (number < 3 ? consumer.ShareFetchAsync() : consumer.ReceiveAsync());
        }
    }

    private async Task<string> FindUnfinishedAsync()
    {
        foreach (TopicMetadata topic in _topics)
        {
            if (await ReadAsync(topic) is not { } log || await ReadAsync(Newest.FindTopic(Dead)!) is not { } letters)
            {
                return $"{topic.Name} or its dead letters cannot be read.";
            }

            ILookup<(int, Offset)?, Entry> copies =
                letters.Values.ToLookup(letter => ((int, Offset)?)DeadLetterFormat.SourceOf(letter, topic.Name, QueueConsumer.Group.Value));
            foreach (var same in copies.Where(one => one.Key is not null && world.Plan.Level >= FormatLevel.Six))
            {
                QueueOracle.Demand(same.Count() == 1, QueueOracle.OneLetterPerRecord, $"{same.Key} of {topic.Name} has several letters.");
            }

            foreach (QueueRecord record in log.Keys.Where(_oracle.IsAccepted))
            {
                QueueOracle.Demand(
                    !HasLetter(record), QueueOracle.AcceptIsFinal, $"{record} of {topic.Name} is accepted and has a dead letter.");
            }

            foreach ((QueueRecord record, Entry entry) in log.Where(one => !_oracle.MayBeAccepted(one.Key)))
            {
                if (!copies[(record.Partition.Number.Value, entry.Offset)].Any(copy => copy.Value.Span.SequenceEqual(entry.Value.Span)))
                {
                    return $"{record} of {topic.Name} is neither accepted nor in the dead-letter topic.";
                }
            }

            if (OrdersByKey)
            {
                KeyOrderOracle.Check(_oracle, log, HasLetter);
            }

            if (HasMovedKeys && topic.Name == Jobs)
            {
                KeyOrderOracle.CheckAcrossPartitions(_oracle, log, _acknowledged, HasLetter);
            }

            bool HasLetter(QueueRecord record) => copies.Contains((record.Partition.Number.Value, new Offset(record.Offset)));
        }

        return "";
    }

    private Task<Dictionary<QueueRecord, Entry>?> ReadAsync(TopicMetadata topic) => ReadAsync(topic, QueueConsumer.Group.Value);

    /// <summary>Reads as the queue of a group does, or as any other reader.</summary>
    private async Task<Dictionary<QueueRecord, Entry>?> ReadAsync(TopicMetadata topic, string? group)
    {
        Dictionary<QueueRecord, Entry> log = [];
        foreach (PartitionId partition in Enumerable.Range(0, topic.Partitions.Length).Select(topic.PartitionId))
        {
            Offset next = Newest.FindPartition(partition)!.Start;
            PartitionRead? read;
            while ((read = await AskAsync(node => group is null
                ? node.Data.Committed.ReadAsync(partition, next, 100_000, CancellationToken.None)
                : node.Data.Committed.ReadForAsync(group, partition, next, 100_000, CancellationToken.None)))
                is { Entries: [_, ..] entries })
            {
                next = entries[^1].Offset.Next;
                entries.ToList().ForEach(entry => log.Add(new(partition, entry.Offset.Value), entry));
            }

            if (read?.Status != PartitionReadStatus.AtEnd)
            {
                return null;
            }
        }

        return log;
    }
}
