using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>A segment and its high watermark.</summary>
internal readonly record struct SegmentWatermark(SegmentId Segment, Offset Committed);

/// <summary>Why a node watches a leader's segments. The leader keeps one list per node and purpose.</summary>
internal enum WatchPurpose : byte
{
    /// <summary>The node has no replica of the segment, so it learns of new records only through this long poll.</summary>
    NoReplica = 0,

    /// <summary>
    /// The node is a follower and normally learns of new records through replication. The long poll is a fallback if that stalls.
    /// </summary>
    Follower = 1,
}

/// <summary>Long-polls a leader until any of the listed segments has a higher high watermark.</summary>
/// <param name="Purpose">Selects which of the requester's segment lists on the leader to use.</param>
/// <param name="Version">Identifies the list's content. The requester increments it whenever it sends a new list.</param>
/// <param name="Segments">The new list with the known high watermarks. Empty to reuse the list that the leader has.</param>
internal readonly record struct WatchRequest(WatchPurpose Purpose, long Version, SegmentWatermark[] Segments)
{
    public const int SegmentsMax = 131_072;

    private const int EntryBytes = ClusterFields.SegmentBytes + sizeof(long);

    public byte[] Encode() => Encode((byte)Purpose, Version, Segments);

    public static WatchRequest? TryDecode(ReadOnlySpan<byte> bytes) => SegmentWire.Read(
        bytes,
        (byte)WatchPurpose.Follower,
        static (ref reader, code) => new WatchRequest((WatchPurpose)code, reader.Number(), Read(ref reader)));

    /// <summary>Encodes the layout that requests and responses share.</summary>
    internal static byte[] Encode(byte code, long version, SegmentWatermark[] segments)
    {
        int length = SegmentWire.HeaderBytes + sizeof(long) + sizeof(int) + (segments.Length * EntryBytes);
        SpanWriter writer = SegmentWire.Begin(code, length, out byte[] bytes);
        writer.Int64(version);
        writer.Int32(segments.Length);
        foreach (SegmentWatermark entry in segments)
        {
            writer.Segment(entry.Segment);
            writer.Int64(entry.Committed.Value);
        }

        return bytes;
    }

    internal static SegmentWatermark[] Read(ref SpanReader reader)
    {
        SegmentWatermark[] segments = new SegmentWatermark[reader.Count(SegmentsMax, EntryBytes)];
        foreach (ref SegmentWatermark entry in segments.AsSpan())
        {
            entry = new SegmentWatermark(reader.Segment(), reader.Offset());
        }

        return segments;
    }
}

/// <summary>The response to a <see cref="WatchRequest"/>.</summary>
/// <param name="Version">The version of the list that the leader has, or 0. If it is not the requested one, resend the list.</param>
/// <param name="Advanced">The segments whose high watermark is above the last one requested or reported. Empty after a timeout.</param>
internal readonly record struct WatchResponse(long Version, SegmentWatermark[] Advanced)
{
    public byte[] Encode() => WatchRequest.Encode(0, Version, Advanced);

    public static WatchResponse? TryDecode(ReadOnlySpan<byte> bytes) =>
        SegmentWire.Read(bytes, 0, static (ref reader, _) => new WatchResponse(reader.Number(), WatchRequest.Read(ref reader)));
}
