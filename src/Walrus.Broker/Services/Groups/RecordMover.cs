using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Reads and appends the records that the broker copies: dead letters and scheduled records. Not thread-safe.</summary>
internal sealed class RecordMover(IPartitionReader reader, ProduceService produce, TimeProvider time)
{
    public const int ReadBytes = 64 * 1024;

    private const int BatchBytes = 256 * 1024;

    private (PartitionId Partition, Offset From, IReadOnlyList<Entry> Entries) _last = (default, default, []);

    /// <summary>Returns the offset at which to continue after a read at <paramref name="from"/>, or null if it has not advanced.</summary>
    public static Offset? EndOf(in PartitionRead read, Offset from)
    {
        Offset next = read.Entries is [.., var last] ? last.Offset.Next : Offset.Max(read.Start, read.Next);
        return next > from ? next : null;
    }

    /// <summary>Waits until the node can take another append.</summary>
    public ValueTask WaitForCapacityAsync() => produce.WaitForCapacityAsync();

    /// <summary>Reads a record that was committed. The value is null if it has been removed since.</summary>
    public async ValueTask<Result<Entry?>> FindAsync(PartitionId partition, Offset at)
    {
        if (_last.Partition != partition || at < _last.From || _last.Entries is not [.., var newest] || at > newest.Offset)
        {
            PartitionRead read = await ReadAsync(partition, at);
            bool isRemoved = read.Status == PartitionReadStatus.OutOfRange || (read.Status == PartitionReadStatus.AtEnd && read.Next > at);
            if (read.Status != PartitionReadStatus.Entries && !isRemoved)
            {
                return BrokerError.Unavailable(read.Reason ?? $"offset {at} of partition {partition.Number} is not readable yet");
            }

            _last = (partition, at, read.Entries);
        }

        return _last.Entries.FirstOrDefault(entry => entry.Offset == at);
    }

    public async ValueTask<PartitionRead> ReadAsync(PartitionId partition, Offset from)
    {
        try
        {
            return await reader.ReadAsync(partition, from, ReadBytes, CancellationToken.None);
        }
        catch (StorageException failure)
        {
            return new PartitionRead(PartitionReadStatus.Unavailable, [], default, failure.Message);
        }
    }

    /// <summary>Appends a record with the current time, so that its retention starts again.</summary>
    /// <remarks>The topic's size limit does not apply, because decompression and added headers enlarge an accepted record.</remarks>
    public async Task<BrokerError?> AppendAsync(TopicMetadata topic, int partition, Entry entry) =>
        (await AppendBatchAsync(topic, partition, [entry.ToRecord()])).Error;

    /// <summary>Like <see cref="AppendAsync"/>, but validates the record as a producer's, because a user has written its value.</summary>
    public async Task<BrokerError?> AppendEditedAsync(TopicMetadata topic, int partition, Entry entry)
    {
        byte[] bytes = Encode([entry.ToRecord()]);
        return (await SendAsync(topic, produce.Prepare(topic, partition % topic.Partitions.Length, bytes), records: 1)).Error;
    }

    /// <summary>Like <see cref="AppendAsync"/>, for the first scheduled records that fit in one batch, and at least one.</summary>
    /// <remarks>Thread-safe.</remarks>
    public async Task<Attempt<AppendedBatch>> AppendSomeAsync(TopicMetadata topic, int partition, IEnumerable<Entry> entries)
    {
        await WaitForCapacityAsync();
        long free = Math.Min(BatchBytes, topic.Configuration.Extra.MessageBytesMax ?? BatchBytes) - RecordBatchWriter.OverheadBytes;
        BatchRecord[] records =
        [
            .. entries.Select(DeadLetterFormat.ToRecord)
                .TakeWhile((record, index) => (free -= RecordBatchWriter.RecordBytesMax(record)) >= 0 || index == 0),
        ];
        Result<AppendedBatch> sent = await SendAsync(topic, produce.PrepareScheduled(topic, partition, Encode(records)), records.Length);
        return sent.Error is { } error ? Attempt<AppendedBatch>.Failed(error.Message) : new(sent.Value);
    }

    private Task<Result<AppendedBatch>> AppendBatchAsync(TopicMetadata topic, int partition, BatchRecord[] records) =>
        SendAsync(topic, produce.PrepareCopy(topic, partition % topic.Partitions.Length, Encode(records)), records.Length);

    private byte[] Encode(BatchRecord[] records)
    {
        EntryTimestamp now = EntryTimestamp.From(time.GetUtcNow());
        return RecordBatchWriter.Write(Array.ConvertAll(records, record => record with { Timestamp = now }));
    }

    private async Task<Result<AppendedBatch>> SendAsync(TopicMetadata topic, Result<PreparedBatch> batch, int records)
    {
        if (batch.Error is { } error)
        {
            return error;
        }

        RoutedAppend append = await produce.AppendBatchAsync(batch.Value);
        return append.Outcome == RoutingOutcome.Acknowledged
            ? new AppendedBatch(append.Offset, records)
            : ProduceService.ErrorOf(topic.Name, append);
    }
}
