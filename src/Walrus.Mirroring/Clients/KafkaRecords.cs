using Confluent.Kafka;
using Walrus.Protocol;

namespace Walrus.Mirroring.Clients;

/// <summary>Reads the committed records of the source's partitions. Not thread-safe.</summary>
internal sealed class KafkaRecords : IDisposable
{
    private const int RoundBytes = 8 * 1024 * 1024;

    /// <summary>The approximate memory of a record, apart from its content.</summary>
    private const int RecordOverheadBytes = 160;

    private static readonly TimeSpan RoundTime = TimeSpan.FromMilliseconds(100);

    /// <summary>The value of <see cref="_disconnects"/> at each assignment.</summary>
    private readonly Dictionary<PartitionKey, int> _assigned = [];
    private readonly IConsumer<byte[]?, byte[]?> _consumer;
    private readonly TimeProvider _time;
    private int _disconnects;

    public KafkaRecords(ClientConfig client, TimeProvider time)
    {
        var config = new ConsumerConfig(client.ToDictionary(StringComparer.Ordinal))
        {
            IsolationLevel = IsolationLevel.ReadCommitted,
            AutoOffsetReset = AutoOffsetReset.Error,
            CheckCrcs = true,
            EnablePartitionEof = true,
            EnableAutoCommit = false,
            EnableAutoOffsetStore = false,
            ConsumeResultFields = "all",
        };
        config.Set("client.software.name", Kafka.ApiVersionsRequest.MirrorSoftware);
        config.GroupId ??= "walrus-mirror"; // librdkafka requires one, even for a manual assignment.
        config.FetchMaxBytes ??= Math.Max(config.MessageMaxBytes ?? 0, RoundBytes / 2);
        config.QueuedMaxMessagesKbytes ??= 2 * RoundBytes / 1024;
        config.FetchQueueBackoffMs ??= 10;

        // librdkafka reconnects by itself, and reports only some lost connections as errors. Its debug log has all of them, and is written
        // before the next connection delivers a record.
        config.Debug = "broker";
        config.Set("log_level", "7");
        config.Set("log.queue", "false");
        _time = time;
        _consumer = new ConsumerBuilder<byte[]?, byte[]?>(config).SetLogHandler((_, line) => OnLog(line)).Build();
    }

    public SchemaIdSample SchemaIds { get; } = new();

    public void Assign(IReadOnlyList<(PartitionKey Partition, long Offset)> starts)
    {
        foreach (var (partition, _) in starts)
        {
            _assigned[partition] = Volatile.Read(ref _disconnects);
        }

        _consumer.IncrementalAssign(
            starts.Select(static at => new TopicPartitionOffset(at.Partition.Topic, at.Partition.Number, at.Offset)));
    }

    public void Unassign(IReadOnlyList<PartitionKey> partitions)
    {
        _consumer.IncrementalUnassign(partitions.Select(static key => new TopicPartition(key.Topic, key.Number)));
        foreach (var partition in partitions)
        {
            _assigned.Remove(partition);
        }
    }

    public IReadOnlyList<SourceRead> Poll()
    {
        var reads = new Dictionary<PartitionKey, SourceRead>();
        var began = _time.GetTimestamp();
        var bytes = 0L;
        while (bytes < RoundBytes)
        {
            var left = (int)(RoundTime - _time.GetElapsedTime(began)).TotalMilliseconds;
            if (left <= 0)
            {
                break;
            }

            try
            {
                if (_consumer.Consume(left) is { } result && Find(new PartitionKey(result.Topic, result.Partition)) is { } read)
                {
                    bytes += Add(read, result);
                }
            }
            catch (ConsumeException failure)
            {
                foreach (var read in Affected(failure).Select(Find).OfType<SourceRead>())
                {
                    read.Error = $"the source cannot be read: {failure.Error.Reason}";
                    read.IsTruncated = failure.Error.Code == ErrorCode.Local_LogTruncation;
                }
            }
        }

        foreach (var key in _assigned.Where(one => one.Value != Volatile.Read(ref _disconnects)).Select(static one => one.Key))
        {
            var earlier = reads.GetValueOrDefault(key);
            reads[key] = new SourceRead(key) { IsInterrupted = true, Error = earlier?.Error, IsTruncated = earlier?.IsTruncated == true };
        }

        SchemaIds.Add(reads.Values);
        return [.. reads.Values];

        // librdkafka continues after a corrupt batch, so whatever follows an error is dropped.
        SourceRead? Find(PartitionKey key)
        {
            if (!reads.TryGetValue(key, out var read) && _assigned.ContainsKey(key))
            {
                read = new SourceRead(key);
                reads[key] = read;
            }

            return read is { Error: null } ? read : null;
        }
    }

    public void Dispose() => _consumer.Dispose();

    private static ReadOnlyMemory<byte>? MemoryOf(byte[]? bytes) => bytes is null ? default(ReadOnlyMemory<byte>?) : bytes;

    private static long Add(SourceRead read, ConsumeResult<byte[]?, byte[]?> result)
    {
        if (result.IsPartitionEOF)
        {
            read.End = result.Offset;
            return 0;
        }

        var message = result.Message;
        var record = new BatchRecord(MemoryOf(message.Value))
        {
            Offset = new Offset(result.Offset),
            Timestamp = new EntryTimestamp(message.Timestamp.UnixTimestampMs),
            Key = MemoryOf(message.Key),
            Headers = message.Headers.Count == 0
                ? null
                : [.. message.Headers.Select(static header => KeyValuePair.Create(header.Key, MemoryOf(header.GetValueBytes())))],
        };
        read.Records.Add(new SourceRecord(record, message.Timestamp.Type == TimestampType.LogAppendTime));
        return RecordOverheadBytes + RecordBatchWriter.RecordBytesMax(record);
    }

    /// <summary>Counts the lost connections to brokers. Those to a bootstrap server or a coordinator carry no records.</summary>
    private void OnLog(LogMessage line)
    {
        if (line.Facility == "STATE" && Has("changed state UP -> ") && !Has("/bootstrap]") && !Has("thrd:GroupCoordinator"))
        {
            Interlocked.Increment(ref _disconnects);
        }

        bool Has(string text) => line.Message.Contains(text, StringComparison.Ordinal);
    }

    /// <summary>The group is never joined, so a missing grant for it affects nothing.</summary>
    private IEnumerable<PartitionKey> Affected(ConsumeException failure) => failure.ConsumerRecord switch
    {
        { Topic: { } topic, Partition.Value: >= 0 and var number } => [new PartitionKey(topic, number)],
        { Topic: { } topic } => _assigned.Keys.Where(key => key.Topic == topic),
        _ => failure.Error.Code == ErrorCode.GroupAuthorizationFailed ? [] : _assigned.Keys,
    };
}
