using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>The header of a forwarded append.</summary>
/// <param name="Partition">The target partition.</param>
/// <param name="Segment">
/// The only segment that may accept the append. If a later segment accepted it, it could overtake an earlier append that was rejected.
/// </param>
/// <param name="Run">The ID of the sender's pipeline of ordered appends (<see cref="AppendRun"/>), or 0 for an idempotent batch.</param>
internal readonly record struct AppendRequestHeader(PartitionId Partition, SegmentNumber Segment, long Run = 0);

/// <summary>Encodes a forwarded single-record append: a fixed header, then the value (docs/internals/formats/cursors.md).</summary>
internal static class AppendRequestCodec
{
    private const byte Version = 2;

    /// <summary>Bytes before the value.</summary>
    public const int HeaderBytes = sizeof(byte) + ClusterFields.SegmentBytes + sizeof(long);

    public static void Write(Span<byte> into, in AppendRequestHeader header)
    {
        SpanWriter writer = new(into);
        writer.Byte(Version);
        writer.Segment(new SegmentId(header.Partition, header.Segment));
        writer.Int64(header.Run);
    }

    /// <summary>Decodes the header. Returns false if it is malformed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> request, out AppendRequestHeader header)
    {
        SpanReader reader = new(request);
        reader.Require(Version);
        (PartitionId partition, SegmentNumber segment) = reader.Segment();
        header = new AppendRequestHeader(partition, segment, reader.Natural());
        return !reader.IsFailed
            && partition.Topic >= TopicId.First
            && partition.Number.Value < PartitionNumber.PartitionsMax
            && segment.Value > 0;
    }
}
