namespace Walrus.Storage;

/// <summary>The inspection result for a partition.</summary>
internal sealed record PartitionInspection
{
    /// <summary>The zero-based partition number.</summary>
    public required int Number { get; init; }

    /// <summary>The store-wide partition id.</summary>
    public required uint Id { get; init; }

    /// <summary>The first offset that can be read.</summary>
    public required Offset Start { get; init; }

    /// <summary>The highest known log end offset.</summary>
    public required Offset End { get; init; }

    /// <summary>The number of readable entries.</summary>
    public required long Entries { get; init; }

    /// <summary>The number of readable entries that have been archived from the journal to packs (immutable data files).</summary>
    public required long EntriesInPacks { get; init; }

    /// <summary>The size on disk.</summary>
    public required long Bytes { get; init; }

    /// <summary>Offset ranges that were not found in any file.</summary>
    public required IReadOnlyList<OffsetRange> Missing { get; init; }

    /// <summary>The segments, oldest first. The last segment is open.</summary>
    public required IReadOnlyList<SegmentSpan> Segments { get; init; }

    /// <summary>The cursors that have a stored position, ordered by name.</summary>
    public required IReadOnlyList<CursorInspection> Cursors { get; init; }
}

/// <summary>A cursor's persisted position.</summary>
/// <param name="Name">The cursor name.</param>
/// <param name="Position">The next offset to read.</param>
internal sealed record CursorInspection(CursorName Name, Offset Position);
