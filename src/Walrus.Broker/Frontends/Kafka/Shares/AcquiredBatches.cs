using System.Buffers.Binary;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>Encodes exactly the acquired records as uncompressed batches, in a pooled buffer.</summary>
internal sealed class AcquiredBatches : IDisposable
{
    private readonly MemoryLease? _lease;
    private byte[] _buffer;

    public AcquiredBatches(IEnumerable<QueueDelivery> deliveries, ByteBudget? budget)
    {
        List<Run> runs = Split(deliveries);
        _buffer = BytePool.Rent(runs.Sum(static run => RecordBatchWriter.Measure(run.Records, keepsOffsets: false)));
        _lease = budget?.Charge(_buffer.Length);
        int end = 0;
        foreach (IGrouping<int, Run> partition in runs.OrderBy(static run => run.Range.First).GroupBy(static run => run.Partition))
        {
            int start = end;
            foreach (Run run in partition)
            {
                Span<byte> batch = _buffer.AsSpan(end);
                BinaryPrimitives.WriteInt64BigEndian(batch, run.Range.First);
                BinaryPrimitives.WriteInt32BigEndian(batch[RecordBatchWriter.UncountedBytes..], -1); // No leader epoch.
                end += RecordBatchWriter.WriteInto(
                    batch, run.Records, producer: null, keepsOffsets: false, run.HasAppendTime ? RecordBatchWriter.AppendTimeBit : default);
            }

            ReadOnlyMemory<byte> records = _buffer.AsMemory(start..end);
            Partitions.Add(new(partition.Key) { Records = records, Acquired = [.. partition.Select(run => run.Range)] });
        }
    }

    public List<SharePartitionResponse> Partitions { get; } = [];

    /// <summary>Whether the records came with a permit of <see cref="LargeReads"/>, which must last until they are sent.</summary>
    public bool IsLarge => _buffer.Length > LargeReads.OrdinaryBytesMax;

    /// <summary>Disposed with this instance.</summary>
    public IDisposable? Lender { get; set; }

    public void Dispose()
    {
        BytePool.Return(Interlocked.Exchange(ref _buffer, []));
        Lender?.Dispose();
        _lease?.Dispose();
    }

    /// <summary>A batch with the log append time has one timestamp for all its records.</summary>
    private static List<Run> Split(IEnumerable<QueueDelivery> deliveries)
    {
        List<Run> runs = [];
        foreach (QueueDelivery delivery in deliveries)
        {
            (int partition, BatchRecord record) = (delivery.Receipt.Partition.Value, delivery.Entry.ToRecord());
            bool hasAppendTime = delivery.Entry.IsLogAppendTime;
            if (runs is not [.., { Records: [.., var previous] } run]
                || (run.Partition, run.Count, run.HasAppendTime) != (partition, delivery.Count, hasAppendTime)
                || previous.Offset.Next != record.Offset || (hasAppendTime && previous.Timestamp != record.Timestamp))
            {
                int capacity = runs.Count == 0 && deliveries.TryGetNonEnumeratedCount(out int all) ? all : 0; // Usually there is one run.
                runs.Add(run = new Run(partition, delivery.Count, hasAppendTime, new(capacity)));
            }

            run.Records.Add(record);
        }

        return runs;
    }

    /// <summary>Consecutive records with the same delivery count and timestamp type.</summary>
    private sealed record Run(int Partition, int Count, bool HasAppendTime, List<BatchRecord> Records)
    {
        public AcquiredRecords Range => new(Records[0].Offset.Value, Records[^1].Offset.Value, short.CreateSaturating(Count));
    }
}
