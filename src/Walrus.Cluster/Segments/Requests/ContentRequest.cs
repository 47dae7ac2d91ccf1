using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Requests a replica's size, record count and arrival times.</summary>
internal readonly record struct ContentRequest(SegmentId Segment)
{
    private const byte HasCopy = 1;
    private const byte HasCopyAndTimes = 2;

    public byte[] Encode() => SegmentWire.Request(0, Segment);

    public static ContentRequest? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, 0, static (ref reader, _) => new ContentRequest(reader.Segment()));

    /// <summary>Encodes the response. Null means that the node has no replica.</summary>
    public static byte[] EncodeAnswer(ReplicaStats? content) => SegmentWire.Answer(
        content is null ? (byte)0 : content.Value.Times is null ? HasCopy : HasCopyAndTimes,
        content?.End.Value ?? 0,
        content?.Entries ?? 0,
        content?.Bytes ?? 0,
        content?.Times?.First.UnixMilliseconds ?? 0,
        content?.Times?.Last.UnixMilliseconds ?? 0);

    /// <summary>Returns null if the response is malformed or the node has no replica.</summary>
    public static ReplicaStats? TryDecodeAnswer(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, HasCopyAndTimes, out byte known);
        ReplicaStats content = new(reader.Offset(), reader.Number(), reader.Number(), null);
        SegmentTimes times = new(new EntryTimestamp(reader.Number()), new EntryTimestamp(reader.Number()));
        return !reader.IsComplete || known == 0 || times.First > times.Last ? null
            : known == HasCopyAndTimes ? content with { Times = times }
            : times.Last.UnixMilliseconds == 0 ? content
            : null;
    }
}

/// <summary>
/// A replica's end offset, record count and size. <paramref name="Times"/> holds the local arrival times of the first and last record, or
/// null if the node has restarted since it created the replica.
/// </summary>
public readonly record struct ReplicaStats(Offset End, long Entries, long Bytes, SegmentTimes? Times);
