using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>A node's repair status, which the <c>CLUSTER</c> command aggregates.</summary>
/// <param name="IsSettled">False until the node has applied the metadata up to its start, and so knows its assignments.</param>
/// <param name="Lacking">The number of missing, incomplete or corrupt replicas.</param>
/// <param name="Waiting">Repair jobs not started yet.</param>
/// <param name="UnderWay">Repair jobs in progress.</param>
/// <param name="Done">Jobs completed since repair was last idle.</param>
/// <param name="Bytes">Bytes received since repair was last idle.</param>
/// <param name="Damaged">Corrupt replicas not yet replaced.</param>
/// <param name="Segments">The affected segments, at most <see cref="Limits.RepairReportSegmentsMax"/>.</param>
public sealed record ReplicaRepairReport(
    bool IsSettled, long Lacking, long Waiting, long UnderWay, long Done, long Bytes, long Damaged, ImmutableArray<SegmentId> Segments)
{
    private const int HeadBytes =
        SegmentWire.HeaderBytes +
        (6 * sizeof(long)) + // the six counters
        sizeof(int); // segments that follow

    internal byte[] Encode()
    {
        SpanWriter writer =
            SegmentWire.Begin(IsSettled ? (byte)1 : (byte)0, HeadBytes + (Segments.Length * ClusterFields.SegmentBytes), out byte[] bytes);
        writer.Numbers(Lacking, Waiting, UnderWay, Done, Bytes, Damaged);
        writer.Int32(Segments.Length);
        foreach (SegmentId segment in Segments)
        {
            writer.Segment(segment);
        }

        return bytes;
    }

    internal static ReplicaRepairReport? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, 1, out byte code);
        bool isSettled = code == 1;
        ReplicaRepairReport report =
            new(isSettled, reader.Number(), reader.Number(), reader.Number(), reader.Number(), reader.Number(), reader.Number(), []);
        int count = reader.Int32(Limits.RepairReportSegmentsMax);
        ImmutableArray<SegmentId>.Builder segments =
            ImmutableArray.CreateBuilder<SegmentId>(Math.Min(count, reader.Remaining / ClusterFields.SegmentBytes));
        for (int i = 0; i < count && !reader.IsFailed; i++)
        {
            segments.Add(reader.Segment());
        }

        return reader.IsComplete ? report with { Segments = segments.ToImmutable() } : null;
    }
}
