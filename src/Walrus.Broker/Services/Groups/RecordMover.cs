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
    public const int BatchBytes = 256 * 1024;

    private ((PartitionId, string?) Source, Offset From, IReadOnlyList<Entry> Entries) _last = (default, default, []);

    /// <summary>Returns the offset at which to continue after a read at <paramref name="from"/>, or null if it has not advanced.</summary>
    public static Offset? EndOf(in PartitionRead read, Offset from)
    {
        Offset next = read.Entries is [.., var last] ? last.Offset.Next : Offset.Max(read.Start, read.Next);
        return next > from ? next : null;
    }

    public static int SizeOf(Entry record) => (int)RecordBatchWriter.RecordBytesMax(record.ToRecord());

    /// <summary>Reads a record that was committed. The value is null if it has been removed since.</summary>
    /// <remarks>A hidden record is found only with its <paramref name="group"/>.</remarks>
    public async ValueTask<Result<Entry?>> FindAsync(PartitionId partition, Offset at, string? group)
    {
        if (_last.Source != (partition, group) || at < _last.From || _last.Entries is not [.., var newest] || at > newest.Offset)
        {
            PartitionRead read = await ReadAsync(partition, at, group);
            bool isRemoved = read.Status == PartitionReadStatus.OutOfRange || (read.Status == PartitionReadStatus.AtEnd && read.Next > at);
            if (read.Status != PartitionReadStatus.Entries && !isRemoved)
            {
                return BrokerError.Unavailable(read.Reason ?? $"offset {at} of partition {partition.Number} is not readable yet");
            }

            _last = ((partition, group), at, read.Entries);
        }

        int index = EntryOrder.Find(_last.Entries, at);
        return index < _last.Entries.Count && _last.Entries[index].Offset == at ? _last.Entries[index] : default(Entry);
    }

    public async ValueTask<PartitionRead> ReadAsync(PartitionId partition, Offset from, string? group = null)
    {
        try
        {
            return await (group is null
                ? reader.ReadAsync(partition, from, ReadBytes, CancellationToken.None)
                : reader.ReadForAsync(group, partition, from, ReadBytes, CancellationToken.None));
        }
        catch (StorageException failure)
        {
            return new PartitionRead(PartitionReadStatus.Unavailable, [], default, failure.Message);
        }
    }

    /// <summary>Appends records as one batch with the current time, so that their retention starts again.</summary>
    /// <remarks>The topic's size limit does not apply, because decompression and added headers enlarge an accepted record.</remarks>
    public async Task<Result<AppendedBatch>> AppendAsync(TopicMetadata topic, int partition, IEnumerable<Entry> entries, LetterStamp? stamp)
    {
        await produce.WaitForCapacityAsync();
        BatchRecord[] records = [.. entries.Select(DeadLetterFormat.ToRecord)];
        ProducerStamp? producer = stamp is { } known ? new(known.Producer, known.Epoch, SequenceNumber.First) : null;
        return await SendAsync(topic, produce.PrepareCopy(topic, partition, Encode(records, producer)), records.Length);
    }

    /// <summary>Validates a record as a producer's, because a user has written its value.</summary>
    public BrokerError? CheckEdited(TopicMetadata topic, int partition, Entry entry) =>
        produce.Prepare(topic, partition, Encode([entry.ToRecord()])).Error;

    /// <summary>Like <see cref="AppendAsync"/>, for the first scheduled records that fit in one batch, and at least one.</summary>
    /// <remarks>Thread-safe.</remarks>
    public async Task<Attempt<AppendedBatch>> AppendSomeAsync(TopicMetadata topic, int partition, IEnumerable<Entry> entries)
    {
        await produce.WaitForCapacityAsync();
        long free = Math.Min(BatchBytes, topic.Configuration.Extra.MessageBytesMax ?? BatchBytes) - RecordBatchWriter.OverheadBytes;
        BatchRecord[] records =
        [
            .. entries.Select(DeadLetterFormat.ToRecord)
                .TakeWhile((record, index) => (free -= RecordBatchWriter.RecordBytesMax(record)) >= 0 || index == 0),
        ];
        Result<AppendedBatch> sent = await SendAsync(topic, produce.PrepareScheduled(topic, partition, Encode(records)), records.Length);
        return sent.Error is { } error ? Attempt<AppendedBatch>.Failed(error.Message) : new(sent.Value);
    }

    private byte[] Encode(BatchRecord[] records, ProducerStamp? producer = null)
    {
        EntryTimestamp now = EntryTimestamp.From(time.GetUtcNow());
        return RecordBatchWriter.Write(Array.ConvertAll(records, record => record with { Timestamp = now }), producer);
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
