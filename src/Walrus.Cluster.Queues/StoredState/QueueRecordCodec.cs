using System.Collections.Immutable;
using System.Text;
using System.Text.Unicode;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Encodes the fields of group records (docs/internals/formats/cursors.md). <see cref="CursorRecordCodec"/> encodes the header.
/// </summary>
internal static class QueueRecordCodec
{
    private const byte WithFailures = 2;
    private const byte RejectedWithReason = 3;
    private const byte WithBackoff = 4;
    private const byte WithLetter = 5;

    public static MetadataWriter Write(this MetadataWriter writer, QueueKey key) => writer.Number(key.Topic.Value).Name(key.Name.Value);

    public static QueueKey ReadKey(ref MetadataReader reader)
    {
        TopicId topic = new(reader.Number());
        return new QueueKey(reader.Checked(topic, topic >= TopicId.First), CursorRecordCodec.ReadName(ref reader));
    }

    public static MetadataWriter Write(this MetadataWriter writer, DeliveryStamp stamp) =>
        writer.Number(stamp.Segment.Value).Number(stamp.Number);

    public static DeliveryStamp ReadStamp(ref MetadataReader reader) => new(reader.ReadSegmentNumber(), reader.Number());

    public static MetadataWriter Write(this MetadataWriter writer, AckedPart part)
    {
        writer.Number(part.Partition.Value).Number(part.Position.Value).Number(part.Newest.Value).Number(part.Ranges.Length);
        Offset before = part.Position;
        foreach (OffsetRange range in part.Ranges)
        {
            writer.Number(range.From - before).Number(range.To - range.From);
            before = range.To;
        }

        return writer;
    }

    public static AckedPart ReadPart(ref MetadataReader reader, bool hasNewest)
    {
        PartitionNumber partition = ReadPartition(ref reader);
        Offset position = new(reader.Number());
        SegmentNumber newest = CursorRecordCodec.ReadNewest(ref reader, hasNewest);
        int count = reader.Count(int.MaxValue);
        ImmutableArray<OffsetRange>.Builder ranges = ImmutableArray.CreateBuilder<OffsetRange>(count);
        long at = position.Value;
        for (int i = 0; i < count && !reader.IsBroken; i++)
        {
            long gap = reader.Number();
            long length = reader.Number();
            if (length == 0 || (gap == 0 && i > 0) || at + gap > Offset.NumberMax - length)
            {
                reader.Break();
                break;
            }

            ranges.Add(new OffsetRange(new Offset(at + gap), new Offset(at + gap + length)));
            at += gap + length;
        }

        return new AckedPart(partition, position, ranges.ToImmutable(), newest);
    }

    public static PartitionNumber ReadPartition(ref MetadataReader reader) => new(reader.Number(PartitionNumber.PartitionsMax - 1));

    public static MetadataWriter Write(this MetadataWriter writer, ImmutableArray<FailedDelivery> failures) =>
        writer.List(failures, WriteFailure);

    public static ImmutableArray<FailedDelivery> ReadFailures(ref MetadataReader reader) => reader.List(int.MaxValue, ReadFailure);

    public static MetadataWriter Reason(this MetadataWriter writer, string? reason) => writer.Blob(Encoding.UTF8.GetBytes(reason ?? ""));

    public static string? ReadReason(ref MetadataReader reader, int bytesMax = FailedDelivery.ReasonBytesMax)
    {
        ReadOnlySpan<byte> text = reader.Blob(bytesMax);
        reader.Require(Utf8.IsValid(text));
        return text.IsEmpty ? null : Encoding.UTF8.GetString(text);
    }

    public static MetadataWriter Write(this MetadataWriter writer, QueueItem item)
    {
        writer.Write(item.Key).Write(item.Stamp);
        ImmutableArray<FailedDelivery> failures =
            [.. item.Failures, .. item.Archived.Select(static at => new FailedDelivery(at, Count: 0, FailureKind.Rejected))];
        return item.Part is not { } part ? writer.Flag(false)
            : failures.IsEmpty ? writer.Flag(true).Write(part)
            : writer.Byte(WithFailures).Write(part).Write(failures);
    }

    public static QueueItem ReadItem(ref MetadataReader reader, bool hasNewest)
    {
        (QueueKey key, DeliveryStamp stamp, byte form) = (ReadKey(ref reader), ReadStamp(ref reader), reader.Byte(WithFailures));
        QueueItem item = new(key, stamp, form == 0 ? null : ReadPart(ref reader, hasNewest))
        {
            Failures = form == WithFailures ? ReadFailures(ref reader) : [],
        };
        reader.Require(form != WithFailures || !item.Failures.IsEmpty);
        return item;
    }

    private static bool NeedsLevelFive(FailedDelivery failure) =>
        failure.Backoff != default || failure is { Reason: not null, Kind: not FailureKind.Rejected };

    private static MetadataWriter WriteFailure(MetadataWriter writer, FailedDelivery failure)
    {
        writer.Number(failure.Offset.Value).Number(failure.Count);
        if (failure is { Error: not null } or { Stamp: not null })
        {
            writer.Byte(WithLetter).Byte((byte)failure.Kind).Reason(failure.Reason).Reason(failure.Error);
            return writer.Number(failure.Stamp?.Producer.Value ?? 0).Number(failure.Stamp?.Epoch.Value ?? 0);
        }

        if (NeedsLevelFive(failure))
        {
            writer.Byte(WithBackoff).Byte((byte)failure.Kind).Reason(failure.Reason);
            return writer.Number(failure.Backoff.EndMs).Number(failure.Backoff.LengthMs);
        }

        return failure.Reason is null ? writer.Byte((byte)failure.Kind) : writer.Byte(RejectedWithReason).Reason(failure.Reason);
    }

    private static FailedDelivery ReadLetter(ref MetadataReader reader, Offset at, int count)
    {
        FailedDelivery failure = new(at, count, (FailureKind)reader.Byte((byte)FailureKind.Rejected))
        {
            Reason = ReadReason(ref reader),
            Error = ReadReason(ref reader, FailedDelivery.ErrorBytesMax),
        };
        long producer = reader.Number();
        int epoch = reader.Number(short.MaxValue);
        reader.Require(failure.Kind != FailureKind.Retry && (producer > 0 || (epoch == 0 && failure.Error is not null)));
        return producer == 0 ? failure : failure with { Stamp = new(new ProducerId(producer), new ProducerEpoch((short)epoch)) };
    }

    private static FailedDelivery ReadFailure(ref MetadataReader reader)
    {
        (Offset at, int count, byte result) = (new Offset(reader.Number()), reader.Number(int.MaxValue), reader.Byte(WithLetter));
        if (result == WithLetter)
        {
            return ReadLetter(ref reader, at, count);
        }

        if (result == WithBackoff)
        {
            FailedDelivery failure = new(at, count, (FailureKind)reader.Byte((byte)FailureKind.Rejected))
            {
                Reason = ReadReason(ref reader),
                Backoff = new StoredBackoff(reader.Number(), reader.Number(int.MaxValue)),
            };
            reader.Require(NeedsLevelFive(failure));
            return failure;
        }

        if (result != RejectedWithReason)
        {
            return new FailedDelivery(at, count, (FailureKind)result);
        }

        string? reason = ReadReason(ref reader);
        reader.Require(reason is not null);
        return new FailedDelivery(at, count, FailureKind.Rejected) { Reason = reason };
    }
}
