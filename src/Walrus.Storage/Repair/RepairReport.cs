namespace Walrus.Storage;

/// <summary>Reports which data a repair salvaged and which was lost.</summary>
internal sealed record RepairReport
{
    /// <summary>The corrupt store.</summary>
    public required string Directory { get; init; }

    /// <summary>The new store: written, flushed, and read back.</summary>
    public required string To { get; init; }

    /// <summary>
    /// Whether the oldest or the newest intact range kept the topic name, where entries were lost in the middle of a partition.
    /// </summary>
    public required RepairKeep Keep { get; init; }

    /// <summary>Every topic of the corrupt store, including topics whose name was lost.</summary>
    public required IReadOnlyList<RepairedTopic> Topics { get; init; }

    /// <summary>The corruption found in the source store.</summary>
    public required IReadOnlyList<StoreDamage> Damages { get; init; }

    /// <summary>The total number of salvaged entries.</summary>
    public required long Entries { get; init; }

    /// <summary>The total size of the salvaged batches.</summary>
    public required long Bytes { get; init; }

    /// <summary>
    /// True if the journal is corrupt where nothing else records its content. The last entries of any partition, and changes such as a
    /// topic's creation or deletion, may then be lost without being listed.
    /// </summary>
    public bool MayHaveLostMore { get; init; }

    /// <summary>The number of offsets that could not be recovered.</summary>
    public long EntriesLost => Topics.Sum(topic => topic.Partitions.Sum(partition => partition.Lost.Sum(range => range.Count)));
}

/// <summary>The repair result for a topic.</summary>
/// <param name="Name">The name in the new store.</param>
/// <param name="IsNameLost">True if the name was generated because the original is unknown.</param>
/// <param name="Partitions">The result for each partition.</param>
internal sealed record RepairedTopic(TopicName Name, bool IsNameLost, IReadOnlyList<RepairedPartition> Partitions);

/// <summary>The repair result for a partition.</summary>
internal sealed record RepairedPartition
{
    /// <summary>The zero-based partition number.</summary>
    public required int Number { get; init; }

    /// <summary>The start and end of the partition in the corrupt store, as far as they can be determined.</summary>
    public required OffsetRange Before { get; init; }

    /// <summary>The offsets salvaged under the original topic name. May be empty.</summary>
    public required OffsetRange Kept { get; init; }

    /// <summary>The ranges salvaged into new topics.</summary>
    public required IReadOnlyList<SavedRange> Saved { get; init; }

    /// <summary>The ranges that could not be recovered.</summary>
    public required IReadOnlyList<OffsetRange> Lost { get; init; }

    /// <summary>
    /// The cursors (stored consumer positions) that were moved because they were outside the offset range in <see cref="Kept"/>.
    /// </summary>
    public required IReadOnlyList<MovedCursor> CursorsMoved { get; init; }
}

/// <summary>Entries salvaged into a new single-partition topic.</summary>
/// <param name="Topic">The new topic.</param>
/// <param name="Offsets">The original offsets, which are preserved.</param>
internal sealed record SavedRange(TopicName Topic, OffsetRange Offsets);

/// <summary>A cursor that the repair moved.</summary>
/// <param name="Name">The cursor name.</param>
/// <param name="From">The old position.</param>
/// <param name="To">The new position.</param>
internal sealed record MovedCursor(CursorName Name, Offset From, Offset To);
