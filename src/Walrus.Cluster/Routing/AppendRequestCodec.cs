namespace Walrus.Cluster;

/// <summary>What stands before the entry in a request to append.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Segment">
/// The segment that the sender takes for the open one. Only that one may be appended to: else an entry that was refused could be overtaken by the next.
/// </param>
/// <param name="Run">The <see cref="AppendRun"/> with which the sender sends it. 0 for a producer's batch, whose numbers keep the order.</param>
internal readonly record struct AppendRequestHeader(PartitionId Partition, SegmentNumber Segment, long Run = 0);

/// <summary>Requests to append, docs/formats/cursors.md: a header of fixed size, then the entry's value.</summary>
internal static class AppendRequestCodec
{
    private const byte Version = 2;

    /// <summary>Bytes before the value.</summary>
    public const int HeaderBytes = sizeof(byte) + ClusterFields.SegmentBytes + sizeof(long);

    /// <summary>Writes <see cref="HeaderBytes"/>.</summary>
    public static void Write(Span<byte> into, in AppendRequestHeader header)
    {
        SpanWriter writer = new(into);
        writer.Byte(Version);
        writer.Segment(new SegmentId(header.Partition, header.Segment));
        writer.Int64(header.Run);
    }

    /// <summary>False when these are not the bytes of a request. The value is what follows <see cref="HeaderBytes"/>.</summary>
    public static bool TryRead(ReadOnlySpan<byte> request, out AppendRequestHeader header)
    {
        SpanReader reader = new(request);
        reader.Require(Version);
        (PartitionId partition, SegmentNumber segment) = reader.Segment();
        header = new AppendRequestHeader(partition, segment, reader.Natural());
        return !reader.IsFailed && partition.Topic >= TopicId.First && partition.Number.Value < Limits.TopicPartitionsMax && segment.Value > 0;
    }
}
