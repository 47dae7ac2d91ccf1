using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Walrus.Broker.Memory;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>Encodes exactly the acquired records as uncompressed batches, in a pooled buffer.</summary>
internal sealed class AcquiredBatches : IDisposable
{
    private readonly IMemoryOwner<byte> _buffer;
    private readonly MemoryLease? _lease;

    public AcquiredBatches(TopicMetadata topic, ImmutableArray<GroupDelivery> deliveries, ByteBudget? budget)
    {
        bool hasAppendTime = topic.Configuration.Extra.Find(BatchValidator.TimestampType) == BatchValidator.LogAppendTime;
        List<Run> runs = Split(deliveries, hasAppendTime);
        _buffer = MemoryPool<byte>.Shared.Rent(runs.Sum(static run => RecordBatchWriter.Measure(run.Records, keepsOffsets: false)));
        _lease = budget?.Charge(_buffer.Memory.Length);
        int end = 0;
        foreach (IGrouping<int, Run> partition in runs.OrderBy(static run => run.Range.First).GroupBy(static run => run.Partition))
        {
            int start = end;
            foreach (Run run in partition)
            {
                Span<byte> batch = _buffer.Memory.Span[end..];
                BinaryPrimitives.WriteInt64BigEndian(batch, run.Range.First);
                BinaryPrimitives.WriteInt32BigEndian(batch[RecordBatchWriter.UncountedBytes..], -1); // No leader epoch.
                end += RecordBatchWriter.WriteInto(
                    batch, run.Records, producer: null, keepsOffsets: false, hasAppendTime ? RecordBatchWriter.AppendTimeBit : default);
            }

            Partitions.Add(new(partition.Key) { Records = _buffer.Memory[start..end], Acquired = [.. partition.Select(run => run.Range)] });
        }
    }

    public List<SharePartitionResponse> Partitions { get; } = [];

    public void Dispose()
    {
        _buffer.Dispose();
        _lease?.Dispose();
    }

    /// <summary>A batch with the log append time has one timestamp for all its records.</summary>
    private static List<Run> Split(ImmutableArray<GroupDelivery> deliveries, bool hasAppendTime)
    {
        List<Run> runs = [];
        foreach (GroupDelivery delivery in deliveries)
        {
            (int partition, BatchRecord record) = (delivery.Receipt.Partition.Value, delivery.Entry.ToRecord());
            if (runs is not [.., { Records: [.., var previous] } run] || (run.Partition, run.Count) != (partition, delivery.Count)
                || previous.Offset.Next != record.Offset || (hasAppendTime && previous.Timestamp != record.Timestamp))
            {
                runs.Add(run = new Run(partition, delivery.Count, []));
            }

            run.Records.Add(record);
        }

        return runs;
    }

    /// <summary>Consecutive records with the same delivery count.</summary>
    private sealed record Run(int Partition, int Count, List<BatchRecord> Records)
    {
        public AcquiredRecords Range => new(Records[0].Offset.Value, Records[^1].Offset.Value, short.CreateSaturating(Count));
    }
}
