using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Finds the first record with a timestamp of at least <paramref name="Time"/>. A sealed replica must be complete; an open one is searched
/// up to the high watermark.
/// </summary>
internal readonly record struct TimeRequest(SegmentId Segment, EntryTimestamp Time, Offset? SealedEnd)
{
    public byte[] Encode() =>
        SegmentWire.Request(SealedEnd is null ? (byte)0 : (byte)1, Segment, Time.UnixMilliseconds, SealedEnd?.Value ?? 0);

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

/// <summary>The offset and timestamp of the first matching record, or null if all records are older.</summary>
internal readonly record struct TimeResponse((Offset Offset, EntryTimestamp Time)? First)
{
    private const byte NoCopy = 0;
    private const byte None = 1;
    private const byte Found = 2;

    /// <summary>Encodes the response. Null means that the node has no complete replica.</summary>
    public static byte[] Encode(TimeResponse? response) => SegmentWire.Answer(
        response is not { } known ? NoCopy : known.First is null ? None : Found,
        response?.First?.Offset.Value ?? 0,
        response?.First?.Time.UnixMilliseconds ?? 0);

    /// <summary>Returns null if the response is malformed or the node has no complete replica.</summary>
    public static TimeResponse? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, Found, out byte status);
        Offset offset = reader.Offset();
        EntryTimestamp time = new(reader.Int64());
        return reader.IsComplete && status != NoCopy ? new TimeResponse(status == Found ? (offset, time) : null) : null;
    }
}
