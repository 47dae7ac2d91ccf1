using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Encodes and decodes replication messages (docs/internals/formats/replication.md). Does not allocate, and range-checks every decoded
/// field.
/// </summary>
internal static class ReplicationCodec
{
    /// <summary>The header size of an append message.</summary>
    public const int AppendBytes = SegmentBytes
        + sizeof(long) // epoch
        + sizeof(long) // attempt
        + sizeof(long) // base
        + sizeof(long) // next
        + sizeof(long); // committed

    public const int AnswerBytes = SegmentBytes
        + sizeof(long) // epoch
        + sizeof(long) // attempt
        + sizeof(long) // durable
        + sizeof(long) // expected
        + sizeof(long); // fenced epoch

    private const int SegmentBytes =
        sizeof(byte) // version
        + sizeof(byte) // status, 0 in an append
        + sizeof(ushort) // zero
        + sizeof(int) // partition
        + sizeof(long) // topic
        + sizeof(int) // segment
        + sizeof(int); // batch bytes, 0 in a response

    private const byte Version = 1;

    /// <summary>The message kind of a leader's append.</summary>
    public static MessageKind AppendKind { get; } = new(1);

    /// <summary>The message kind of a follower's response.</summary>
    public static MessageKind AnswerKind { get; } = new(2);

    /// <summary>Encodes an append header.</summary>
    public static void Write(in AppendMessage message, Span<byte> into) =>
        Write(
            into,
            message.Segment,
            0,
            message.BatchBytes,
            [message.Epoch.Value, message.Attempt, message.Base.Value, message.Next.Value, message.Committed.Value]);

    public static void Write(in FollowerResponseMessage message, Span<byte> into)
    {
        FollowerResponse response = message.Answer;
        Write(
            into,
            message.Segment,
            (byte)response.Status,
            0,
            [message.Epoch.Value, response.Attempt, response.Durable.Value, response.Expected.Value, response.Promised.Value]);
    }

    /// <summary>Decodes an append header. Does not validate the batches that follow it.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out AppendMessage message)
    {
        SpanReader from = new(bytes);
        (SegmentId segment, byte status, int batchBytes, SegmentEpoch epoch) = ReadHead(ref from);
        message = new AppendMessage(
            segment, epoch, Attempt: from.Number(), Base: from.Offset(), Next: from.Offset(), Committed: from.Offset(), batchBytes);
        return !from.IsFailed
            && status == 0
            && batchBytes == from.Remaining
            && (batchBytes == 0 ? message.Next == message.Base : message.Next > message.Base);
    }

    /// <summary>Returns false if the response is malformed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out FollowerResponseMessage message)
    {
        SpanReader from = new(bytes);
        (SegmentId segment, byte status, int batchBytes, SegmentEpoch epoch) = ReadHead(ref from);
        FollowerResponse response = new(
            (FollowerResponseStatus)status,
            Attempt: from.Number(),
            Durable: from.Offset(),
            Expected: from.Offset(),
            Promised: new SegmentEpoch(from.Number()));
        message = new FollowerResponseMessage(segment, epoch, response);
        return from.IsComplete && batchBytes == 0;
    }

    private static void Write(Span<byte> into, SegmentId segment, byte status, int batchBytes, ReadOnlySpan<long> numbers)
    {
        SpanWriter writer = new(into);
        writer.Byte(Version);
        writer.Byte(status);
        writer.UInt16(0);
        writer.Int32(segment.Partition.Number.Value);
        writer.Int64(segment.Partition.Topic.Value);
        writer.Int32(segment.Number.Value);
        writer.Int32(batchBytes);
        writer.Numbers(numbers);
    }

    /// <summary>Decodes the fields common to appends and responses.</summary>
    private static (SegmentId Segment, byte Status, int BatchBytes, SegmentEpoch Epoch) ReadHead(ref SpanReader from)
    {
        from.Require(Version);
        byte status = from.Byte((byte)FollowerResponseStatus.NoRoom);
        ushort zero = from.UInt16();
        PartitionNumber partition = new(from.Int32(PartitionNumber.PartitionsMax - 1));
        TopicId topic = new(from.Number());
        SegmentNumber number = new(from.Int32(SegmentNumber.ValueMax));
        int batchBytes = from.Int32(int.MaxValue);
        SegmentEpoch epoch = new(from.Number());
        return from.Checked(
            (new SegmentId(new PartitionId(topic, partition), number), status, batchBytes, epoch),
            zero == 0 && topic.Value > 0 && number.Value > 0 && epoch.Value > 0);
    }
}

/// <summary>
/// The header of a leader's append (docs/internals/formats/replication.md). It covers the offsets from <paramref name="Base"/> to
/// <paramref name="Next"/> (exclusive), and carries the high watermark in <paramref name="Committed"/>.
/// </summary>
internal readonly record struct AppendMessage(
    SegmentId Segment, SegmentEpoch Epoch, long Attempt, Offset Base, Offset Next, Offset Committed, int BatchBytes);

/// <summary>A follower's response, with the segment and leader epoch that it refers to.</summary>
internal readonly record struct FollowerResponseMessage(SegmentId Segment, SegmentEpoch Epoch, FollowerResponse Answer);
