namespace Walrus.Consensus;

/// <summary>
/// Decodes Raft messages. Never throws, and checks lengths and counts before allocating. <see cref="RaftNode.Step"/> does the semantic
/// validation.
/// </summary>
public static class MessageReader
{
    /// <summary>Maximum size of an encoded Raft message. Larger messages are rejected before parsing.</summary>
    public const int BytesMax = 8 * 1024 * 1024;

    /// <summary>
    /// Decodes exactly one message and copies its data. <paramref name="message"/> is set only for <see cref="MessageReadOutcome.Read"/>.
    /// </summary>
    public static MessageReadOutcome TryRead(ReadOnlySpan<byte> bytes, out Message? message)
    {
        message = null;
        if (bytes.Length is < MessageFormat.HeaderBytes or > BytesMax)
        {
            return MessageReadOutcome.Malformed;
        }

        SpanReader reader = new(bytes);
        if (reader.Byte() != MessageFormat.Version)
        {
            return MessageReadOutcome.OtherVersion;
        }

        MessageKind kind = (MessageKind)reader.Byte();
        if (kind is < MessageKind.VoteRequest or > MessageKind.TimeoutNow)
        {
            return MessageReadOutcome.UnknownKind;
        }

        byte flags = reader.Byte();
        bool isPlain = reader.Byte() == 0 && (flags & ~FlagsOf(kind)) == 0;
        Message? read = isPlain ? ReadBody(kind, flags, ref reader) : null;
        message = reader.IsComplete ? read : null;
        return message is null ? MessageReadOutcome.Malformed : MessageReadOutcome.Read;
    }

    private static int FlagsOf(MessageKind kind) => kind switch
    {
        MessageKind.VoteRequest => MessageFormat.IsPreVote | MessageFormat.IsTransfer,
        MessageKind.VoteReply => MessageFormat.IsPreVote | MessageFormat.IsGranted,
        MessageKind.AppendReply => MessageFormat.IsRejected,
        _ => 0,
    };

    private static Message? ReadBody(MessageKind kind, byte flags, ref SpanReader reader)
    {
        NodeId from = new(reader.Int64());
        NodeId to = new(reader.Int64());
        Term term = new(reader.Int64());
        return kind switch
        {
            MessageKind.VoteRequest =>
                new VoteRequest(from, to, term, reader.Position(), Has(MessageFormat.IsPreVote), Has(MessageFormat.IsTransfer)),
            MessageKind.VoteReply => new VoteReply(from, to, term, Has(MessageFormat.IsPreVote), Has(MessageFormat.IsGranted)),
            MessageKind.AppendRequest => ReadAppend(from, to, term, ref reader),
            MessageKind.AppendReply => new AppendReply(from, to, term, reader.Index(), Has(MessageFormat.IsRejected), reader.Position()),
            MessageKind.Heartbeat => new Heartbeat(from, to, term, reader.Index(), reader.Int64()),
            MessageKind.HeartbeatReply => new HeartbeatReply(from, to, term, reader.Int64()),
            MessageKind.SnapshotChunk =>
                new SnapshotChunk(from, to, term, reader.Snapshot(), reader.Int64(), reader.Bytes(reader.Int32()).ToArray()),
            MessageKind.SnapshotReply => new SnapshotReply(from, to, term, reader.Position(), reader.Int64()),
            _ => new TimeoutNow(from, to, term),
        };

        bool Has(byte flag) => (flags & flag) != 0;
    }

    private static AppendRequest? ReadAppend(NodeId from, NodeId to, Term leaders, ref SpanReader reader)
    {
        LogPosition previous = reader.Position();
        LogIndex committed = reader.Index();
        int count = reader.Int32();

        // Reject a count for which the remaining bytes could not even hold the entry headers, before allocating anything.
        bool isPossible = count is >= 0 and <= MessageRules.AppendEntriesMax && count * MessageFormat.EntryHeaderBytes <= reader.Remaining
            && previous.Index.Value is >= 0 and <= MessageRules.LogPositionMax;
        if (reader.IsFailed || !isPossible)
        {
            return null;
        }

        // All entries share one payload buffer.
        byte[] data = count == 0 ? [] : new byte[reader.Remaining - (count * MessageFormat.EntryHeaderBytes)];
        LogEntry[] entries = new LogEntry[count];
        int at = 0;
        for (int i = 0; i < count; i++)
        {
            Term term = new(reader.Int64());
            EntryKind kind = (EntryKind)reader.Byte();
            ReadOnlySpan<byte> bytes = reader.Bytes(reader.Int32());
            if (reader.IsFailed || bytes.Length > data.Length - at)
            {
                return null;
            }

            bytes.CopyTo(data.AsSpan(at));
            entries[i] = new LogEntry(previous.Index + (i + 1), term, kind, data.AsMemory(at, bytes.Length));
            at += bytes.Length;
        }

        return new AppendRequest(from, to, leaders, previous, entries, committed);
    }
}
