namespace Walrus.Cluster;

/// <summary>
/// Asks a replica what it knows of the content of its copy. From level 1 on; nodes of the first level do not know it. Bytes: docs/formats/segment-requests.md.
/// </summary>
/// <param name="Segment">Which.</param>
internal readonly record struct ContentRequest(SegmentId Segment)
{
    private const byte HasCopy = 1;
    private const byte HasCopyAndTimes = 2;

    public byte[] Encode() => SegmentWire.Request(0, Segment);

    /// <summary>Null when the bytes are no such request.</summary>
    public static ContentRequest? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, 0, static (ref reader, _) => new ContentRequest(reader.Segment()));

    /// <summary>The answer of a replica; null when it has no copy.</summary>
    public static byte[] EncodeAnswer(CopyContent? content) => SegmentWire.Answer(
        content is null ? (byte)0 : content.Value.Times is null ? HasCopy : HasCopyAndTimes,
        content?.End.Value ?? 0,
        content?.Entries ?? 0,
        content?.Bytes ?? 0,
        content?.Times?.First.UnixMilliseconds ?? 0,
        content?.Times?.Last.UnixMilliseconds ?? 0);

    /// <summary>Null when the bytes are no such answer, or there is no copy.</summary>
    public static CopyContent? TryDecodeAnswer(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, HasCopyAndTimes, out byte known);
        CopyContent content = new(reader.Offset(), reader.Number(), reader.Number(), null);
        SegmentTimes times = new(new EntryTimestamp(reader.Number()), new EntryTimestamp(reader.Number()));
        return !reader.IsComplete || known == 0 || times.First > times.Last ? null
            : known == HasCopy ? content
            : content with { Times = times };
    }
}

/// <summary>What a node knows of the content of its copy of a segment.</summary>
/// <param name="End">After the last entry here.</param>
/// <param name="Entries">How many there are.</param>
/// <param name="Bytes">What they take.</param>
/// <param name="Times">When the first and the last came here, by this node's clock; null when it was not up the whole time.</param>
public readonly record struct CopyContent(Offset End, long Entries, long Bytes, SegmentTimes? Times);
