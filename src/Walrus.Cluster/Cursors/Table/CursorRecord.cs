using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>One entry of the cursor topic (docs/formats/cursors.md).</summary>
/// <param name="Segment">The segment that the writer meant to write. A record that lies in another one was written by a deposed owner, and is ignored.</param>
internal abstract record CursorRecord(SegmentNumber Segment);

/// <summary>Everything below the position was handed out. Never moves back.</summary>
internal sealed record CursorMoved(SegmentNumber Segment, CursorPosition To) : CursorRecord(Segment);

/// <summary>A seek of the cursor, forwards or back.</summary>
internal sealed record CursorPlaced(SegmentNumber Segment, CursorPosition To) : CursorRecord(Segment);

/// <summary>The cursor is gone.</summary>
internal sealed record CursorDropped(SegmentNumber Segment, CursorKey Key) : CursorRecord(Segment);

/// <summary>A snapshot of <paramref name="Cursors"/> cursors begins.</summary>
internal sealed record CursorsBegin(SegmentNumber Segment, long Snapshot, int Cursors) : CursorRecord(Segment);

/// <summary>Some of its cursors.</summary>
internal sealed record CursorsPiece(SegmentNumber Segment, long Snapshot, ImmutableArray<CursorPosition> Cursors) : CursorRecord(Segment);

/// <summary>The snapshot is whole, if all its cursors came: from here on it stands for all that was before.</summary>
internal sealed record CursorsEnd(SegmentNumber Segment, long Snapshot, int Cursors) : CursorRecord(Segment);

/// <summary>A cursor of the cluster.</summary>
/// <param name="Partition">Whose entries it hands out.</param>
/// <param name="Name">Its name among that partition's cursors.</param>
internal readonly record struct CursorKey(PartitionId Partition, CursorName Name) : IPeopleNamed
{
    /// <inheritdoc/>
    public string NameIn(ClusterMetadata state) => $"{Name} of {state.NameOf(Partition)}";

    /// <summary>Partition and name with a slash between them.</summary>
    public override string ToString() => $"{Partition}/{Name}";
}

/// <summary>Where a cursor is.</summary>
/// <param name="Key">Which.</param>
/// <param name="Position">The next offset that it hands out.</param>
/// <param name="Newest">
/// The last segment that its partition had when it came there, see <see cref="PartitionMetadata.CutBelow"/>; 0 when it was not recorded.
/// </param>
internal readonly record struct CursorPosition(CursorKey Key, Offset Position, SegmentNumber Newest = default);
