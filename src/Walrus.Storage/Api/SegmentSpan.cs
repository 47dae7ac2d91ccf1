namespace Walrus.Storage;

/// <summary>The offset range of one segment of a partition, as recorded in this store.</summary>
/// <param name="Number">The segment's number within the partition, starting at 1.</param>
/// <param name="Base">The offset of the segment's first entry.</param>
/// <param name="SealedEnd">Exclusive end of a sealed segment, which never changes again; null while the segment is open.</param>
public readonly record struct SegmentSpan(SegmentNumber Number, Offset Base, Offset? SealedEnd);
