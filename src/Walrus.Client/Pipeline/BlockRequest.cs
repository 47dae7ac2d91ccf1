using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// The arguments of READ. Segment 0 makes the index a partition offset. See <see cref="Request.SkipsHidden"/> for <c>SkipsHidden</c>.
/// </summary>
internal readonly record struct BlockRequest(
    TopicName Topic, TopicId Id, int Partition, SegmentNumber Segment, long Index, int BytesMax, bool SkipsHidden = false);
