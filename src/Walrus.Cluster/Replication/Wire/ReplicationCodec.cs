using Walrus.Peers;

namespace Walrus.Cluster.Replication;

/// <summary>
/// The bytes of replication's messages, the mirror of docs/formats/replication.md. Static, without allocation; reading checks every field against its bounds,
/// so what comes out can be computed with.
/// </summary>
internal static class ReplicationCodec
{
    /// <summary>Bytes in front of the batches.</summary>
    public const int AppendBytes = SegmentBytes
        + sizeof(long) // epoch
        + sizeof(long) // attempt
        + sizeof(long) // base
        + sizeof(long) // next
        + sizeof(long); // committed

    /// <summary>Bytes of an answer.</summary>
    public const int AnswerBytes = SegmentBytes
        + sizeof(long) // epoch
        + sizeof(long) // attempt
        + sizeof(long) // durable
        + sizeof(long) // expected
        + sizeof(long); // promised

    private const int SegmentBytes =
        sizeof(byte) // version
        + sizeof(byte) // fate, 0 in a leader's message
        + sizeof(ushort) // zero
        + sizeof(int) // partition
        + sizeof(long) // topic
        + sizeof(int) // segment
        + sizeof(int); // bytes of batches, 0 in an answer

    private const byte Version = 1;

    /// <summary>A leader's message; kind 1 of <see cref="ClusterChannels.Replication"/>.</summary>
    public static MessageKind AppendKind { get; } = new(1);

    /// <summary>A follower's answer; kind 2.</summary>
    public static MessageKind AnswerKind { get; } = new(2);

    /// <summary>Writes the part in front of the batches.</summary>
    public static void Write(in AppendMessage message, Span<byte> into) =>
        Write(into, message.Segment, 0, message.BatchBytes, [message.Epoch.Value, message.Attempt, message.Base.Value, message.Next.Value, message.Committed.Value]);

    /// <summary>Writes an answer.</summary>
    public static void Write(in AnswerMessage message, Span<byte> into)
    {
        FollowerAnswer answer = message.Answer;
        Write(into, message.Segment, (byte)answer.Fate, 0, [message.Epoch.Value, answer.Attempt, answer.Durable.Value, answer.Expected.Value, answer.Promised.Value]);
    }

    /// <summary>
    /// Reads a leader's message; false when it is none. The batches are what lies behind <see cref="AppendBytes"/>; they are not looked into.
    /// </summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out AppendMessage message)
    {
        SpanReader from = new(bytes);
        (SegmentId segment, byte fate, int batchBytes, SegmentEpoch epoch) = ReadHead(ref from);
        message = new AppendMessage(segment, epoch, Attempt: from.Number(), Base: from.Offset(), Next: from.Offset(), Committed: from.Offset(), batchBytes);
        return !from.IsFailed && fate == 0 && batchBytes == from.Remaining && (batchBytes == 0 ? message.Next == message.Base : message.Next > message.Base);
    }

    /// <summary>Reads an answer; false when it is none.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out AnswerMessage message)
    {
        SpanReader from = new(bytes);
        (SegmentId segment, byte fate, int batchBytes, SegmentEpoch epoch) = ReadHead(ref from);
        FollowerAnswer answer = new((FollowerFate)fate, Attempt: from.Number(), Durable: from.Offset(), Expected: from.Offset(), Promised: new SegmentEpoch(from.Number()));
        message = new AnswerMessage(segment, epoch, answer);
        return from.IsComplete && batchBytes == 0;
    }

    private static void Write(Span<byte> into, SegmentId segment, byte fate, int batchBytes, ReadOnlySpan<long> numbers)
    {
        SpanWriter writer = new(into);
        writer.Byte(Version);
        writer.Byte(fate);
        writer.UInt16(0);
        writer.Int32(segment.Partition.Number.Value);
        writer.Int64(segment.Partition.Topic.Value);
        writer.Int32(segment.Number.Value);
        writer.Int32(batchBytes);
        writer.Numbers(numbers);
    }

    /// <summary>What both messages begin with.</summary>
    private static (SegmentId Segment, byte Fate, int BatchBytes, SegmentEpoch Epoch) ReadHead(ref SpanReader from)
    {
        from.Require(Version);
        byte fate = from.Byte((byte)FollowerFate.NoRoom);
        ushort zero = from.UInt16();
        PartitionNumber partition = new(from.Int32(Limits.TopicPartitionsMax - 1));
        TopicId topic = new(from.Number());
        SegmentNumber number = new(from.Int32(Limits.SegmentNumberMax));
        int batchBytes = from.Int32(int.MaxValue);
        SegmentEpoch epoch = new(from.Number());
        return from.Checked((new SegmentId(new PartitionId(topic, partition), number), fate, batchBytes, epoch), zero == 0 && topic.Value > 0 && number.Value > 0 && epoch.Value > 0);
    }
}

/// <summary>What a leader sends, in front of the batches (docs/formats/replication.md).</summary>
/// <param name="Segment">Which segment.</param>
/// <param name="Epoch">In which epoch it is written.</param>
/// <param name="Attempt">To be echoed.</param>
/// <param name="Base">The offset of the first entry.</param>
/// <param name="Next">After the last one; <paramref name="Base"/> when there are no batches.</param>
/// <param name="Committed">What is committed.</param>
/// <param name="BatchBytes">Bytes of the batches.</param>
internal readonly record struct AppendMessage(
    SegmentId Segment, SegmentEpoch Epoch, long Attempt, Offset Base, Offset Next, Offset Committed, int BatchBytes);

/// <summary>What a follower answers.</summary>
/// <param name="Segment">Which segment.</param>
/// <param name="Epoch">The epoch of the message that it answers.</param>
/// <param name="Answer">The answer.</param>
internal readonly record struct AnswerMessage(SegmentId Segment, SegmentEpoch Epoch, FollowerAnswer Answer);
