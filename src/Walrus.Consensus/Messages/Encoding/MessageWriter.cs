namespace Walrus.Consensus;

/// <summary>
/// Encodes Raft messages (docs/internals/formats/raft-messages.md). The peer link provides framing and checksums. Allocates only for a
/// snapshot's membership.
/// </summary>
public static class MessageWriter
{
    /// <summary>Returns the encoded size. Messages from the Raft core never exceed <see cref="MessageReader.BytesMax"/>.</summary>
    public static int Bytes(Message message) => MessageFormat.HeaderBytes + message switch
    {
        VoteRequest => MessageFormat.PositionBytes,
        VoteReply or TimeoutNow => 0,
        AppendRequest append => MessageFormat.AppendFixedBytes + EntriesBytes(append.Entries),
        AppendReply => sizeof(long) + MessageFormat.PositionBytes,
        Heartbeat => sizeof(long) + sizeof(long),
        HeartbeatReply => sizeof(long),
        SnapshotChunk chunk => MessageFormat.ChunkFixedBytes + MembershipCodec.EncodedBytes(chunk.Snapshot.Members) + chunk.Data.Length,
        SnapshotReply => MessageFormat.PositionBytes + sizeof(long),
    };

    /// <summary>
    /// Encodes a message into a buffer of at least <see cref="Bytes"/> bytes and returns the length. Entry indexes must be consecutive.
    /// </summary>
    public static int Write(Message message, Span<byte> into)
    {
        (MessageKind kind, int flags) = HeadOf(message);
        SpanWriter writer = new(into);
        writer.Byte(MessageFormat.Version);
        writer.Byte((byte)kind);
        writer.Byte((byte)flags);
        writer.Byte(0);
        writer.Int64(message.From.Value);
        writer.Int64(message.To.Value);
        writer.Int64(message.Term.Value);
        WriteBody(message, ref writer);
        return writer.Written;
    }

    private static void WriteBody(Message message, ref SpanWriter writer)
    {
        switch (message)
        {
            case VoteRequest request:
                writer.Position(request.Last);
                break;
            case AppendRequest append:
                WriteAppend(append, ref writer);
                break;
            case AppendReply reply:
                writer.Int64(reply.Index.Value);
                writer.Position(reply.Hint);
                break;
            case Heartbeat heartbeat:
                writer.Int64(heartbeat.Committed.Value);
                writer.Int64(heartbeat.Round);
                break;
            case HeartbeatReply reply:
                writer.Int64(reply.Round);
                break;
            case SnapshotChunk chunk:
                writer.Snapshot(chunk.Snapshot);
                writer.Int64(chunk.Position);
                writer.Int32(chunk.Data.Length);
                writer.Bytes(chunk.Data.Span);
                break;
            case SnapshotReply reply:
                writer.Position(reply.Snapshot);
                writer.Int64(reply.Next);
                break;
        }
    }

    private static void WriteAppend(AppendRequest append, ref SpanWriter writer)
    {
        writer.Position(append.Previous);
        writer.Int64(append.Committed.Value);
        writer.Int32(append.Entries.Count);
        for (int i = 0; i < append.Entries.Count; i++)
        {
            LogEntry entry = append.Entries[i];
            writer.Int64(entry.Term.Value);
            writer.Byte((byte)entry.Kind);
            writer.Int32(entry.Data.Length);
            writer.Bytes(entry.Data.Span);
        }
    }

    private static int EntriesBytes(IReadOnlyList<LogEntry> entries)
    {
        int bytes = 0;
        for (int i = 0; i < entries.Count; i++)
        {
            bytes = checked(bytes + MessageFormat.EntryHeaderBytes + entries[i].Data.Length);
        }

        return bytes;
    }

    private static (MessageKind Kind, int Flags) HeadOf(Message message) => message switch
    {
        VoteRequest request => (MessageKind.VoteRequest,
            (request.IsPreVote ? MessageFormat.IsPreVote : 0) | (request.IsTransfer ? MessageFormat.IsTransfer : 0)),
        VoteReply reply =>
            (MessageKind.VoteReply, (reply.IsPreVote ? MessageFormat.IsPreVote : 0) | (reply.IsGranted ? MessageFormat.IsGranted : 0)),
        AppendRequest => (MessageKind.AppendRequest, 0),
        AppendReply reply => (MessageKind.AppendReply, reply.IsRejected ? MessageFormat.IsRejected : 0),
        Heartbeat => (MessageKind.Heartbeat, 0),
        HeartbeatReply => (MessageKind.HeartbeatReply, 0),
        SnapshotChunk => (MessageKind.SnapshotChunk, 0),
        SnapshotReply => (MessageKind.SnapshotReply, 0),
        TimeoutNow => (MessageKind.TimeoutNow, 0),
    };
}
