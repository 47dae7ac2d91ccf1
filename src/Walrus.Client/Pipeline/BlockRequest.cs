using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// The arguments of a READ request. If <c>Segment</c> is 0, <c>Index</c> is an offset in the partition instead of an index in the segment.
/// See <see cref="Request.SkipsHidden"/> for <c>SkipsHidden</c>.
/// </summary>
internal readonly record struct BlockRequest(
    TopicName Topic, TopicId Id, int Partition, SegmentNumber Segment, long Index, int BytesMax, bool SkipsHidden = false)
{
    /// <inheritdoc cref="Request.ReadsUncommitted"/>
    public bool ReadsUncommitted { get; init; }

    /// <inheritdoc cref="Request.ReadsRetries"/>
    public bool ReadsRetries { get; init; }
}
