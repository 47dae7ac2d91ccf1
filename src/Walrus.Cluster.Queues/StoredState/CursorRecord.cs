using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>
/// A record of the internal cursor topic (docs/internals/formats/cursors.md). <paramref name="Segment"/> is the segment that its writer was
/// coordinating. A record that is stored in any other segment came from a replaced coordinator and is ignored.
/// </summary>
internal closed record CursorRecord(SegmentNumber Segment);

/// <summary>Advances a cursor after a delivery. Never moves it backwards.</summary>
internal sealed record CursorMoved(SegmentNumber Segment, CursorPosition To) : CursorRecord(Segment);

/// <summary>Sets a cursor's position after a seek. May move it forwards or backwards.</summary>
internal sealed record CursorPlaced(SegmentNumber Segment, CursorPosition To) : CursorRecord(Segment);

/// <summary>Deletes a cursor.</summary>
internal sealed record CursorDropped(SegmentNumber Segment, CursorKey Key) : CursorRecord(Segment);

/// <summary>Starts a snapshot. <paramref name="Cursors"/> is the number of items in it, counting both cursors and group state.</summary>
internal sealed record CursorsBegin(SegmentNumber Segment, long Snapshot, int Cursors) : CursorRecord(Segment);

/// <summary>A snapshot chunk that contains cursors.</summary>
internal sealed record CursorsPiece(SegmentNumber Segment, long Snapshot, ImmutableArray<CursorPosition> Cursors) : CursorRecord(Segment);

/// <summary>
/// Ends a snapshot. If <paramref name="Cursors"/> matches the number of items that were read, the snapshot replaces all earlier state.
/// </summary>
internal sealed record CursorsEnd(SegmentNumber Segment, long Snapshot, int Cursors) : CursorRecord(Segment);

/// <summary>Identifies a shared cursor by partition and name.</summary>
internal readonly record struct CursorKey(PartitionId Partition, CursorName Name) : IHasDisplayName
{
    /// <inheritdoc/>
    public string NameIn(ClusterMetadata state) => $"{Name} of {state.NameOf(Partition)}";

    public override string ToString() => $"{Partition}/{Name}";
}

/// <summary>
/// The next offset that a cursor (a named consumer position) delivers. <paramref name="Newest"/> is the partition's newest segment when the
/// cursor reached that offset, or 0 if unknown. It serves to detect later that the log was truncated below the offset.
/// </summary>
internal readonly record struct CursorPosition(CursorKey Key, Offset Position, SegmentNumber Newest = default);
