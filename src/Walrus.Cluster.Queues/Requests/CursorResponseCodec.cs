using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Encodes cursor coordinator responses (docs/internals/formats/cursors.md): a fixed header, then a record value or an error message. Keys
/// and headers are omitted.
/// </summary>
internal static class CursorResponseCodec
{
    private const byte Version = 1;
    private const byte PositionFlag = 1;
    private const byte EntryFlag = 2;
    private const int HeadBytes = (3 * sizeof(byte)) + (3 * sizeof(long)); // Precedes the record value or error message.

    /// <summary>Encodes everything but the record value, which the caller appends.</summary>
    public static byte[] EncodeHead(in CursorRpcResponse response)
    {
        byte[] reason = response.Entry is null ? ClusterFields.ReasonBytes(response.Reason) : [];
        byte[] head = new byte[HeadBytes + reason.Length];
        SpanWriter writer = new(head);
        writer.Byte(Version);
        writer.Byte((byte)response.Status);
        writer.Byte((byte)((response.Position is null ? 0 : PositionFlag) | (response.Entry is null ? 0 : EntryFlag)));
        writer.Int64(response.Position?.Value ?? 0);
        writer.Int64(response.Entry?.Offset.Value ?? 0);
        writer.Int64(response.Entry?.Timestamp.UnixMilliseconds ?? 0);
        writer.Bytes(reason);
        return head;
    }

    /// <summary>Decodes a response and copies its data. Returns false if it is malformed.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out CursorRpcResponse response)
    {
        SpanReader reader = new(bytes);
        reader.Require(Version);
        CursorStatus status = (CursorStatus)reader.Byte((byte)CursorStatus.TopicGone);
        byte flags = reader.Byte(PositionFlag | EntryFlag);
        Offset position = new(reader.Natural());
        Offset offset = new(reader.Natural());
        EntryTimestamp timestamp = new(reader.Int64());
        ReadOnlySpan<byte> rest = reader.Bytes(reader.Remaining);
        Entry? entry = (flags & EntryFlag) == 0 ? null : new Entry(offset, timestamp, rest.ToArray());
        string? reason = entry is null ? ClusterFields.ReasonOf(rest) : null;
        response = new CursorRpcResponse(status, (flags & PositionFlag) == 0 ? null : position, entry, reason is "" ? null : reason);

        // For each optional field that the flags mark as absent, the encoded value must be zero.
        return !reader.IsFailed
            && (response.Position is not null || position == default)
            && (entry is not null || (reason is not null && offset == default && timestamp == default));
    }
}
