using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Answers of a cursor's owner, docs/formats/cursors.md: fields of fixed size, then an entry's value or a reason. Keys and headers of entries are not sent.
/// </summary>
internal static class CursorAnswerCodec
{
    private const byte Version = 1;
    private const byte PositionFlag = 1;
    private const byte EntryFlag = 2;
    private const int HeadBytes = (3 * sizeof(byte)) + (3 * sizeof(long)); // Before the value or the reason.

    /// <summary>The bytes of an answer before the entry's value, which follows when there is an entry.</summary>
    public static byte[] EncodeHead(in CursorAnswer answer)
    {
        byte[] reason = answer.Entry is null ? ClusterFields.ReasonBytes(answer.Reason) : [];
        byte[] head = new byte[HeadBytes + reason.Length];
        SpanWriter writer = new(head);
        writer.Byte(Version);
        writer.Byte((byte)answer.Fate);
        writer.Byte((byte)((answer.Position is null ? 0 : PositionFlag) | (answer.Entry is null ? 0 : EntryFlag)));
        writer.Int64(answer.Position?.Value ?? 0);
        writer.Int64(answer.Entry?.Offset.Value ?? 0);
        writer.Int64(answer.Entry?.Timestamp.UnixMilliseconds ?? 0);
        writer.Bytes(reason);
        return head;
    }

    /// <summary>False when these are not the bytes of an answer. What it returns is its own.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out CursorAnswer answer)
    {
        SpanReader reader = new(bytes);
        reader.Require(Version);
        CursorFate fate = (CursorFate)reader.Byte((byte)CursorFate.TopicGone);
        byte flags = reader.Byte(PositionFlag | EntryFlag);
        Offset position = new(reader.Natural());
        Offset offset = new(reader.Natural());
        EntryTimestamp timestamp = new(reader.Int64());
        ReadOnlySpan<byte> rest = reader.Bytes(reader.Remaining);
        Entry? entry = (flags & EntryFlag) == 0 ? null : new Entry(offset, timestamp, rest.ToArray());
        string? reason = entry is null ? ClusterFields.ReasonOf(rest) : null;
        answer = new CursorAnswer(fate, (flags & PositionFlag) == 0 ? null : position, entry, reason is "" ? null : reason);

        // What a flag does not announce is 0.
        return !reader.IsFailed && (answer.Position is not null || position == default) && (entry is not null || (reason is not null && offset == default && timestamp == default));
    }
}
