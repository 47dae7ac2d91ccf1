using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>A node's repair status, which the <c>CLUSTER</c> command aggregates.</summary>
/// <param name="IsSettled">False until the node has applied the metadata up to its start, and so knows its assignments.</param>
/// <param name="Lacking">The number of missing, incomplete or corrupt replicas.</param>
/// <param name="Waiting">Repair jobs not started yet.</param>
/// <param name="UnderWay">Repair jobs in progress.</param>
/// <param name="Done">Jobs completed since repair was last idle.</param>
/// <param name="Bytes">Bytes received since repair was last idle.</param>
/// <param name="Damaged">Corrupt replicas not yet replaced.</param>
/// <param name="Segments">The affected segments, at most <see cref="SegmentsMax"/>.</param>
public sealed record ReplicaRepairReport(
    bool IsSettled, long Lacking, long Waiting, long UnderWay, long Done, long Bytes, long Damaged, ImmutableArray<SegmentId> Segments)
{
    /// <summary>
    /// Maximum incomplete or corrupt replicas that a node lists when it reports its repair progress. Keeps the report within 1 MiB.
    /// </summary>
    public const int SegmentsMax = 65_536;

    /// <summary>The payload of a request that also asks for <see cref="Lagging"/>.</summary>
    internal const byte WithLagging = 1;

    private const int HeadBytes =
        SegmentWire.HeaderBytes +
        (6 * sizeof(long)) + // the six counters
        sizeof(int); // segments that follow

    private const int LaggingEntryBytes = ClusterFields.SegmentBytes + sizeof(long);

    /// <summary>The followers that are not in sync in the segments that the node leads, with the same limit.</summary>
    internal ImmutableArray<LaggingReplica> Lagging { get; init; } = [];

    /// <summary>Counts open segments in which the node lags, according to their leaders, as incomplete replicas.</summary>
    internal ReplicaRepairReport Including(IEnumerable<SegmentId> lagging)
    {
        SegmentId[] added = [.. lagging.Except(Segments)];
        return added.Length == 0 ? this : this with { Lacking = Lacking + added.Length, Segments = Segments.AddRange(added) };
    }

    internal byte[] Encode()
    {
        int laggingBytes = Lagging.IsEmpty ? 0 : sizeof(int) + (Lagging.Length * LaggingEntryBytes);
        int length = HeadBytes + (Segments.Length * ClusterFields.SegmentBytes) + laggingBytes;
        SpanWriter writer = SegmentWire.Begin(IsSettled ? (byte)1 : (byte)0, length, out byte[] bytes);
        writer.Numbers(Lacking, Waiting, UnderWay, Done, Bytes, Damaged);
        writer.Int32(Segments.Length);
        foreach (SegmentId segment in Segments)
        {
            writer.Segment(segment);
        }

        if (!Lagging.IsEmpty)
        {
            writer.Int32(Lagging.Length);
            foreach (LaggingReplica replica in Lagging)
            {
                writer.Segment(replica.Segment);
                writer.Int64(replica.Node.Value);
            }
        }

        return bytes;
    }

    internal static ReplicaRepairReport? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, 1, out byte code);
        bool isSettled = code == 1;
        ReplicaRepairReport report =
            new(isSettled, reader.Number(), reader.Number(), reader.Number(), reader.Number(), reader.Number(), reader.Number(), []);
        int count = reader.Int32(SegmentsMax);
        ImmutableArray<SegmentId>.Builder segments =
            ImmutableArray.CreateBuilder<SegmentId>(Math.Min(count, reader.Remaining / ClusterFields.SegmentBytes));
        for (int i = 0; i < count && !reader.IsFailed; i++)
        {
            segments.Add(reader.Segment());
        }

        ImmutableArray<LaggingReplica> lagging = reader.Remaining > 0 ? ReadLagging(ref reader) : [];
        return reader.IsComplete ? report with { Segments = segments.ToImmutable(), Lagging = lagging } : null;
    }

    private static ImmutableArray<LaggingReplica> ReadLagging(ref SpanReader reader)
    {
        int count = reader.Count(SegmentsMax, LaggingEntryBytes);
        LaggingReplica[] lagging = new LaggingReplica[reader.Checked(count, count > 0)];
        foreach (ref LaggingReplica replica in lagging.AsSpan())
        {
            replica = new LaggingReplica(reader.Segment(), new NodeId(reader.Number()));
        }

        return [.. lagging];
    }
}

/// <summary>A follower of an open segment that is not in sync.</summary>
internal readonly record struct LaggingReplica(SegmentId Segment, NodeId Node);
