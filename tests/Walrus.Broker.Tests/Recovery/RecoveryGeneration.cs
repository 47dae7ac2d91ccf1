using System.Collections.Immutable;
using System.Globalization;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Broker.Tests.Compaction;
using Walrus.Broker.Tests.Schemas;
using Walrus.Broker.Tests.Tiering;
using Walrus.Broker.Tests.Transactions;
using Walrus.Client;
using Walrus.ObjectStorage;
using Walrus.Protocol;

namespace Walrus.Broker.Tests.Recovery;

/// <summary>One cluster, from its start to its loss. Sends random requests, and applies the acknowledged ones to a model.</summary>
internal sealed class RecoveryGeneration(WalrusBroker broker, ModelTopic[] topics, Random random) : IAsyncDisposable
{
    private const string SessionTimeout = "consumer.session.timeout.ms";

    private static readonly string[] Applications = ["first", "second"];

    private readonly WalrusClient _client = Table.Connect(broker.Address);
    private readonly RegistryClient _registry = new(new Uri(broker.SchemaRegistryUrl));
    private readonly IAdminClient _admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = broker.Address }).Build();
    private readonly IProducer<string, string> _plain =
        new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = broker.Address, LingerMs = 0 }).Build();

    private readonly Dictionary<string, IProducer<string, string>> _producers = [];
    private readonly Dictionary<string, List<ModelRecord>> _open = [];
    private readonly Dictionary<TopicPartition, long> _compactionRequests = [];

    /// <summary>Each transaction's first offset in a partition, and the partition's end offset after the commit.</summary>
    private readonly List<(TopicPartition Partition, long First, long End)> _spans = [];

    public string Address => broker.Address;

    public RecoveryModel Model { get; set; } = new();

    /// <summary>The schema IDs that the cluster must not assign again.</summary>
    public HashSet<int> UsedSchemaIds { get; } = [];

    private TopicPartition Input => new(topics[0].Name, 0);

    public static async Task<RecoveryGeneration> StartAsync(IObjectStore tier, ModelTopic[] topics, Random random) =>
        new(await WalrusBroker.StartAsync(new() { ObjectStore = tier, SchemaRegistry = true, CreateLogsTopic = false }), topics, random);

    public Task CreateTopicsAsync() => Task.WhenAll(topics.Select(topic => _client.CreateTopicAsync(
        topic.Name,
        ModelTopic.PartitionCount,
        Tiered.Patch(
        [
            $"cleanup.policy={topic.CleanupPolicy}",
            $"retention.bytes={(topic.HasRetention ? 600 : -1)}",
            .. topic.IsTiered ? new[] { "remote.storage.enable=true", "local.retention.bytes=0" } : [],
        ]) with { SegmentEntries = new(topic.SegmentRecords) })));

    public async Task RunAsync(int steps)
    {
        for (int step = 0; step < steps; step++)
        {
            await (random.Next(100) switch
            {
                < 25 => WriteAsync(AnyPartition()),
                < 65 => WriteInTransactionAsync(Any(Applications)),
                < 80 => EndAsync(Any(Applications), commits: random.Next(4) > 0),
                < 85 => DeleteRecordsAsync(Any(topics)),
                < 92 => RequestCompactionAsync(Any(topics)),
                < 96 => RegisterSchemaAsync(),
                _ => ConfigureGroupAsync(Any(Applications)),
            });
        }
    }

    /// <summary>Commits all open transactions, after one more record in each of their partitions.</summary>
    public async Task CommitAllAsync()
    {
        foreach (string application in Applications.Where(_open.ContainsKey))
        {
            foreach (TopicPartition partition in _open[application].Select(static record => record.Partition).Distinct().ToArray())
            {
                _open[application].Add(await ProduceAsync(_producers[application], partition));
            }

            await EndAsync(application, commits: true);
        }
    }

    /// <summary>Returns after the rollover that starts the compaction, so that open transactions continue in a new segment.</summary>
    public async Task RequestCompactionAsync(ModelTopic topic)
    {
        foreach (PartitionOffsetDocument end in topic.IsCompacted ? await _client.CompactTopicAsync(topic.Name) : [])
        {
            TopicPartition partition = new(topic.Name, end.Partition);
            _compactionRequests[partition] = end.End;
            await Wait.UntilAsync(async () => (await DescribeAsync(partition)).Segments[^1].Base >= end.End);
        }
    }

    /// <summary>Waits for the requested compactions that no open transaction blocks.</summary>
    public async Task WaitForCompactionAsync()
    {
        foreach ((TopicPartition partition, long end) in _compactionRequests.Where(_ => _open.Count == 0))
        {
            await Wait.UntilAsync(async () =>
                (await DescribeAsync(partition)).Compaction!.CleanEnd >= end || (await StateAsync(partition)).StartOffset >= end);
        }
    }

    /// <summary>Waits for the uploads and a manifest. Returns the offsets below which every commit is wholly in the bucket.</summary>
    public async Task<Dictionary<TopicPartition, long>> WaitForUploadsAsync()
    {
        Dictionary<TopicPartition, long> safeEnds = [];
        foreach (TopicPartition partition in topics.Where(static topic => topic.IsTiered).SelectMany(static topic => topic.Partitions))
        {
            long end = (await DescribeAsync(partition)).Segments[^1].Base;
            await Wait.UntilAsync(async () =>
                (await DescribeAsync(partition)).Segments.SkipLast(1).All(static one => one.Count == 0 || one.Object is not null));
            safeEnds[partition] =
                _spans.Where(span => span.Partition == partition && span.End > end).Select(static span => span.First).Append(end).Min();
        }

        // The deletion of a tiered topic is acknowledged after a manifest is written.
        await _client.CreateTopicAsync("barrier", settings: Tiered.Patch("remote.storage.enable=true", "segment.ms=1"));
        await _client.PutAsync("barrier", "record");
        await Wait.UntilAsync(async () => (await _client.DescribeAsync("barrier")).Partitions[0].Segments[0].Object is not null);
        await _client.DeleteAsync("barrier");
        return safeEnds;
    }

    /// <summary>
    /// Returns the keys of objects that are the only copy of their records in the bucket. Omits uploads after
    /// <see cref="WaitForUploadsAsync"/>, because a rebuild cannot miss a last object that no manifest has counted.
    /// </summary>
    public async Task<string[]> OldestObjectsAsync(Dictionary<TopicPartition, long> safeEnds)
    {
        List<string> keys = [];
        foreach (TopicPartition partition in
            topics.Where(static topic => topic is { IsCompacted: false, HasRetention: false }).SelectMany(static topic => topic.Partitions))
        {
            if ((await DescribeAsync(partition)).Segments[0] is { Object: { } key } oldest && oldest.Base < safeEnds[partition])
            {
                keys.Add(key);
            }
        }

        return [.. keys];
    }

    public async Task<(TopicPartition Partition, long End)[]> StableEndsAsync() => await Task.WhenAll(
        topics.SelectMany(static topic => topic.Partitions).Select(async one => (one, (await StateAsync(one)).StableOffset ?? 0)));

    /// <summary>Writes new records until a partition reaches an end offset.</summary>
    public async Task FillAsync(TopicPartition partition, long end)
    {
        for (long next = (await StateAsync(partition)).EndOffset!.Value; next < end; next++)
        {
            await WriteAsync(partition);
        }
    }

    public async Task RegisterSchemaAsync()
    {
        string subject = $"s{random.Next()}";
        int id = int.Parse(await _registry.RegisterAsync(subject, RegistryClient.Record(subject)), CultureInfo.InvariantCulture);
        UsedSchemaIds.Add(id).ShouldBeTrue($"schema ID {id} was assigned twice");
        Model = Model with { Schemas = Model.Schemas.Add(id, subject) };
    }

    /// <summary>Reads the cluster's state through its clients.</summary>
    public async Task<RecoveryModel> ReadAsync()
    {
        RecoveryModel found = new()
        {
            Schemas = (await _client.ListSubjectsAsync()).Subjects.ToImmutableDictionary(one => one.Versions[0].Id, one => one.Subject),
            Commits = [.. Consume().Select(static record => new[] { record })],
        };
        foreach (TopicPartition partition in topics.SelectMany(static topic => topic.Partitions))
        {
            found = found with { Starts = found.Starts.Add(partition, (await StateAsync(partition)).StartOffset) };
        }

        foreach (string group in Applications)
        {
            using IConsumer<string, string> consumer = Consumer(group);
            long offset = consumer.Committed([Input], Wait.Timeout)[0].Offset;
            ConfigEntryResult config = (await _admin.DescribeConfigsAsync([GroupResource(group)]))[0].Entries[SessionTimeout];
            found = found with
            {
                Offsets = offset < 0 ? found.Offsets : found.Offsets.Add(group, offset),
                SessionTimeouts = config.IsDefault ? found.SessionTimeouts : found.SessionTimeouts.Add(group, config.Value),
            };
        }

        return found;
    }

    public async ValueTask DisposeAsync()
    {
        Array.ForEach<IDisposable>([.. _producers.Values, _plain, _admin, _registry], static client => client.Dispose());
        await _client.DisposeAsync();
        await broker.DisposeAsync();
    }

    private static ConfigResource GroupResource(string group) => new() { Type = ResourceType.Group, Name = group };

    private T Any<T>(T[] choices) => choices[random.Next(choices.Length)];

    private TopicPartition AnyPartition() => new(Any(topics).Name, random.Next(ModelTopic.PartitionCount));

    private async Task<DescribedPartitionDocument> DescribeAsync(TopicPartition partition) =>
        (await _client.DescribeAsync(partition.Topic)).Partitions[partition.Partition];

    private async Task<PartitionState> StateAsync(TopicPartition partition)
    {
        PartitionState state = null!;
        await Wait.UntilAsync(async () => (state = (await _client.StateAsync(partition.Topic)).Partitions[partition.Partition]).EndOffset
            is not null);
        return state;
    }

    private IConsumer<string, string> Consumer(string group) => new ConsumerBuilder<string, string>(new ConsumerConfig
    {
        BootstrapServers = Address, GroupId = group, EnablePartitionEof = true, EnableAutoCommit = false, FetchWaitMaxMs = 10,
        AutoOffsetReset = AutoOffsetReset.Earliest,
    }).Build();

    private IEnumerable<ModelRecord> Consume()
    {
        HashSet<TopicPartition> unread = [.. topics.SelectMany(static topic => topic.Partitions)];
        using IConsumer<string, string> consumer = Consumer("reader");
        consumer.Assign(unread.Select(static partition => new TopicPartitionOffset(partition, Confluent.Kafka.Offset.Beginning)));
        while (unread.Count > 0)
        {
            ConsumeResult<string, string> result = consumer.Consume(Wait.Timeout).ShouldNotBeNull();
            if (result.IsPartitionEOF)
            {
                unread.Remove(result.TopicPartition);
            }
            else
            {
                yield return new ModelRecord(result.TopicPartition, result.Offset, result.Message.Key, result.Message.Value);
            }
        }
    }

    private async Task<ModelRecord> ProduceAsync(IProducer<string, string> producer, TopicPartition partition)
    {
        Message<string, string> message = new() { Key = $"k{random.Next(8)}", Value = random.Next(8) == 0 ? null! : $"{random.Next()}" };
        return new ModelRecord(partition, (await producer.ProduceAsync(partition, message)).Offset, message.Key, message.Value);
    }

    private async Task WriteAsync(TopicPartition partition) =>
        Model = Model with { Commits = Model.Commits.Add([await ProduceAsync(_plain, partition)]) };

    private async Task WriteInTransactionAsync(string application)
    {
        if (!_producers.TryGetValue(application, out IProducer<string, string>? producer))
        {
            _producers[application] = producer = Payments.Start(Address, application);
        }

        if (_open.TryAdd(application, []))
        {
            producer.BeginTransaction();
        }

        _open[application].AddRange(await ProduceAsync(producer, AnyPartition()), await ProduceAsync(producer, AnyPartition()));
    }

    private async Task EndAsync(string application, bool commits)
    {
        if (!_open.Remove(application, out List<ModelRecord>? records))
        {
            return;
        }

        IProducer<string, string> producer = _producers[application];
        long offset = (await StateAsync(Input)).EndOffset!.Value;
        using IConsumer<string, string> consumer = Consumer(application);
        producer.SendOffsetsToTransaction([new TopicPartitionOffset(Input, offset)], consumer.ConsumerGroupMetadata, Wait.Timeout);
        if (!commits)
        {
            producer.AbortTransaction(Wait.Timeout);
            return;
        }

        producer.CommitTransaction(Wait.Timeout);
        Model = Model with { Commits = Model.Commits.Add([.. records]), Offsets = Model.Offsets.SetItem(application, offset) };
        foreach (ModelRecord first in records.DistinctBy(static record => record.Partition))
        {
            _spans.Add((first.Partition, first.Offset, (await StateAsync(first.Partition)).EndOffset!.Value));
        }
    }

    public async Task DeleteRecordsAsync(ModelTopic topic)
    {
        TopicPartition partition = Any([.. topic.Partitions]);
        long start = (long)(random.NextDouble() * (await StateAsync(partition)).EndOffset!.Value);
        if (topic.AllowsDeletion && start > Model.Starts.GetValueOrDefault(partition))
        {
            await _admin.DeleteRecordsAsync([new TopicPartitionOffset(partition, start)]);
            Model = Model with { Starts = Model.Starts.SetItem(partition, start) };
        }
    }

    private async Task ConfigureGroupAsync(string group)
    {
        ConfigEntry entry = new() { Name = SessionTimeout, Value = $"{random.Next(10_000, 40_000)}" };
        await _admin.IncrementalAlterConfigsAsync(new() { [GroupResource(group)] = [entry] });
        Model = Model with { SessionTimeouts = Model.SessionTimeouts.SetItem(group, entry.Value) };
    }
}
