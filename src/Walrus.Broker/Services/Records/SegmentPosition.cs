using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>
/// A record's address in the native protocol. <c>Index</c> counts from the segment's base offset. An <c>Id</c> of
/// <see cref="TopicId.None"/> matches any topic of that name.
/// </summary>
internal readonly record struct SegmentPosition(TopicName Topic, TopicId Id, int Partition, SegmentNumber Segment, long Index);
