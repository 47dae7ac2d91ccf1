using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>What a node says of its own copies of sealed segments: <c>CLUSTER</c> puts these together (docs/formats/segment-requests.md).</summary>
/// <param name="IsSettled">False while it does not know the metadata yet, so that it cannot know what it lacks.</param>
/// <param name="Lacking">Copies that it should hold and does not hold whole, damaged ones included.</param>
/// <param name="Waiting">Copies and moves that are to be made and are not begun.</param>
/// <param name="UnderWay">Those that are being made.</param>
/// <param name="Done">Those made since the present work began.</param>
/// <param name="Bytes">Bytes taken in since then.</param>
/// <param name="Damaged">Copies that are damaged and not replaced yet.</param>
/// <param name="Segments">Which it lacks, at most <see cref="Limits.RepairReportSegmentsMax"/>.</param>
public sealed record CopyReport(
    bool IsSettled, long Lacking, long Waiting, long UnderWay, long Done, long Bytes, long Damaged, ImmutableArray<SegmentId> Segments)
{
    private const int HeadBytes =
        SegmentWire.HeaderBytes +
        (6 * sizeof(long)) + // lacking, waiting, under way, done, bytes, damaged
        sizeof(int); // segments that follow

    /// <summary>The bytes.</summary>
    internal byte[] Encode()
    {
        SpanWriter writer = SegmentWire.Begin(IsSettled ? (byte)1 : (byte)0, HeadBytes + (Segments.Length * ClusterFields.SegmentBytes), out byte[] bytes);
        writer.Numbers(Lacking, Waiting, UnderWay, Done, Bytes, Damaged);
        writer.Int32(Segments.Length);
        foreach (SegmentId segment in Segments)
        {
            writer.Segment(segment);
        }

        return bytes;
    }

    /// <summary>Null when the bytes are no report.</summary>
    internal static CopyReport? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, 1, out byte code);
        bool isSettled = code == 1;
        CopyReport report = new(isSettled, reader.Number(), reader.Number(), reader.Number(), reader.Number(), reader.Number(), reader.Number(), []);
        int count = reader.Int32(Limits.RepairReportSegmentsMax);
        ImmutableArray<SegmentId>.Builder segments = ImmutableArray.CreateBuilder<SegmentId>(Math.Min(count, reader.Remaining / ClusterFields.SegmentBytes));
        for (int i = 0; i < count && !reader.IsFailed; i++)
        {
            segments.Add(reader.Segment());
        }

        return reader.IsComplete ? report with { Segments = segments.ToImmutable() } : null;
    }
}
