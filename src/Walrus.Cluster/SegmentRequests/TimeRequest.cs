namespace Walrus.Cluster;

/// <summary>
/// Asks a node for the first entry of its copy that is as new as a time, by the time that producers wrote into it. Bytes: docs/formats/segment-requests.md.
/// From level 1 on.
/// </summary>
/// <param name="Segment">Which.</param>
/// <param name="Time">The time.</param>
/// <param name="SealedEnd">
/// After the last entry of a sealed segment: an answer is about a whole copy. Null for an open one, of which what is committed counts.
/// </param>
internal readonly record struct TimeRequest(SegmentId Segment, EntryTimestamp Time, Offset? SealedEnd)
{
    public byte[] Encode() =>
        SegmentWire.Request(SealedEnd is null ? (byte)0 : (byte)1, Segment, Time.UnixMilliseconds, SealedEnd?.Value ?? 0);

    /// <summary>Null when the bytes are no such request.</summary>
    public static TimeRequest? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, 1, out byte code);
        bool isSealed = code == 1;
        SegmentId segment = reader.Segment();
        EntryTimestamp time = new(reader.Int64());
        Offset end = reader.Offset();
        return reader.IsComplete ? new TimeRequest(segment, time, isSealed ? end : null) : null;
    }
}

/// <summary>What a node knows of a time in its copy.</summary>
/// <param name="First">The entry that was asked for, with its own time; null when none is as new.</param>
internal readonly record struct TimeAnswer((Offset Offset, EntryTimestamp Time)? First)
{
    private const byte NoCopy = 0;
    private const byte None = 1;
    private const byte Found = 2;

    /// <summary>The bytes; null stands for a node that has no whole copy.</summary>
    public static byte[] Encode(TimeAnswer? answer) => SegmentWire.Answer(
        answer is not { } known ? NoCopy : known.First is null ? None : Found, answer?.First?.Offset.Value ?? 0, answer?.First?.Time.UnixMilliseconds ?? 0);

    /// <summary>Null when the bytes are no such answer, or there is no whole copy.</summary>
    public static TimeAnswer? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, Found, out byte fate);
        Offset offset = reader.Offset();
        EntryTimestamp time = new(reader.Int64());
        return reader.IsComplete && fate != NoCopy ? new TimeAnswer(fate == Found ? (offset, time) : null) : null;
    }
}
