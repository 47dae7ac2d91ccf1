namespace Walrus.Cluster;

/// <summary>What a leader answers to a request to append.</summary>
/// <param name="Fate">What became of it there.</param>
/// <param name="Offset">The first entry's offset, when acknowledged; the number that belongs to the fate when that is about a producer.</param>
/// <param name="Segment">The last segment of the partition that the answering node knows; 0 when it knows none.</param>
/// <param name="Epoch">That segment's epoch as it knows it.</param>
/// <param name="Reason">Why the store failed, cut at <see cref="Limits.PeerRefusalTextBytesMax"/> bytes.</param>
internal readonly record struct AppendAnswer(AppendFate Fate, Offset Offset, SegmentNumber Segment, SegmentEpoch Epoch, string Reason);

/// <summary>Answers to requests to append, docs/formats/cursors.md.</summary>
internal static class AppendAnswerCodec
{
    private const byte Version = 1;
    private const int HeadBytes = (2 * sizeof(byte)) + sizeof(long) + sizeof(int) + sizeof(long); // Before the reason.

    /// <summary>The bytes of an answer.</summary>
    public static byte[] Encode(in AppendAnswer answer)
    {
        byte[] reason = ClusterFields.ReasonBytes(answer.Reason);
        byte[] bytes = new byte[HeadBytes + reason.Length];
        SpanWriter writer = new(bytes);
        writer.Byte(Version);
        writer.Byte((byte)answer.Fate);
        writer.Int64(answer.Offset.Value);
        writer.Int32(answer.Segment.Value);
        writer.Int64(answer.Epoch.Value);
        writer.Bytes(reason);
        return bytes;
    }

    /// <summary>False when these are not the bytes of an answer.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out AppendAnswer answer)
    {
        SpanReader reader = new(bytes);
        reader.Require(Version);
        AppendFate fate = (AppendFate)reader.Byte((byte)AppendFate.UnknownProducer);
        Offset offset = new(reader.Natural(fate is AppendFate.OutOfOrder or AppendFate.Fenced ? int.MaxValue : long.MaxValue));
        SegmentNumber segment = new(reader.Int32(int.MaxValue));
        SegmentEpoch epoch = new(reader.Natural());
        string? reason = ClusterFields.ReasonOf(reader.Bytes(reader.Remaining));
        answer = new AppendAnswer(fate, offset, segment, epoch, reason ?? "");
        return !reader.IsFailed && reason is not null;
    }
}
