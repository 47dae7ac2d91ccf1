namespace Walrus.Consensus.Runtime;

/// <summary>
/// The wire format of forwarded proposals and reads (docs/internals/formats/raft-forwarding.md). Decoding never throws. The peer link
/// provides framing and checksums.
/// </summary>
internal static class ForwardFormat
{
    /// <summary>Maximum result size of a forwarded proposal.</summary>
    public const int AnswerBytesMax = 1024 * 1024;

    public const byte Version = 1;

    /// <summary>The size of the request header. A read request has only the header.</summary>
    public const int RequestHeadBytes = sizeof(byte); // version

    public const int AnswerHeadBytes =
        sizeof(byte) // version
        + sizeof(byte) // outcome
        + sizeof(ushort) // zero
        + MessageFormat.PositionBytes
        + sizeof(long); // leader

    public static ReadOnlyMemory<byte> RequestHead { get; } = new byte[] { Version };

    /// <summary>Returns false if the input is empty or has an unknown version.</summary>
    public static bool TryReadRequest(ReadOnlyMemory<byte> bytes, out ReadOnlyMemory<byte> command)
    {
        bool isRequest = bytes.Length >= RequestHeadBytes && bytes.Span[0] == Version;
        command = isRequest ? bytes[RequestHeadBytes..] : default;
        return isRequest;
    }

    /// <summary>Encodes the response header. The state machine's result follows it on the wire.</summary>
    public static byte[] WriteResponseHeader(in RaftResult response)
    {
        byte[] head = new byte[AnswerHeadBytes];
        SpanWriter writer = new(head);
        writer.Byte(Version);
        writer.Byte((byte)response.End);
        writer.UInt16(0);
        writer.Position(response.Position);
        writer.Int64(response.Leader.Value);
        return head;
    }

    /// <summary>
    /// Returns false for a malformed response. <paramref name="machine"/> is the slice that holds the state machine's result, and is empty
    /// unless a proposal succeeded.
    /// </summary>
    public static bool TryReadAnswer(ReadOnlySpan<byte> bytes, out RaftResult response, out ReadOnlySpan<byte> machine)
    {
        SpanReader reader = new(bytes);
        byte version = reader.Byte();
        RaftOutcome end = (RaftOutcome)reader.Byte();
        ushort zero = reader.UInt16();
        LogPosition position = reader.Position();
        NodeId leader = new(reader.Int64());
        machine = reader.Bytes(reader.Remaining);
        response = new RaftResult(end, position, leader);
        return !reader.IsFailed
            && version == Version
            && end <= RaftOutcome.Unknown
            && zero == 0
            && IsWithin(position.Index.Value, MessageRules.LogPositionMax)
            && (end != RaftOutcome.Done || position.Index > LogIndex.Zero)
            && IsWithin(position.Term.Value, MessageRules.LogPositionMax)
            && leader.Value >= 0
            && machine.Length <= (end == RaftOutcome.Done ? AnswerBytesMax : 0);
    }

    private static bool IsWithin(long value, long max) => value >= 0 && value <= max;
}
