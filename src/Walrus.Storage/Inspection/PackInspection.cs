namespace Walrus.Storage;

/// <summary>The status of a pack (an immutable data file).</summary>
internal enum PackState
{
    /// <summary>The journal references the pack.</summary>
    Published,

    /// <summary>No readable journal record references the pack. The engine deletes it the next time the store opens successfully.</summary>
    Unpublished,

    /// <summary>The journal references the pack, but the file is missing.</summary>
    Missing,

    /// <summary>The pack belongs to another store.</summary>
    Foreign,
}

/// <summary>The inspection result for a pack (an immutable data file).</summary>
internal sealed record PackInspection
{
    /// <summary>The file.</summary>
    public required string Path { get; init; }

    /// <summary>The pack's number.</summary>
    public required ulong Pack { get; init; }

    /// <summary>The file size in bytes, or null if the file is missing.</summary>
    public long? Bytes { get; init; }

    /// <summary>The file size recorded in the journal.</summary>
    public long? PublishedBytes { get; init; }

    /// <summary>The pack's status.</summary>
    public required PackState State { get; init; }

    /// <summary>The header validation result: <c>Good</c> or the error.</summary>
    public required string Header { get; init; }

    /// <summary>The generation (sequence number) of the journal file that this pack file was created from.</summary>
    public ulong? Source { get; init; }

    /// <summary>True if the file's header, footer and trailer are valid and match what the journal recorded for it.</summary>
    public bool IsFrameIntact { get; init; }

    /// <summary>True if all batches were read, so <see cref="ValidBatches"/> and <see cref="ValidEntries"/> are set.</summary>
    public bool IsScanned { get; init; }

    /// <summary>The number of valid batches found by the scan.</summary>
    public long ValidBatches { get; init; }

    /// <summary>The number of entries in valid batches.</summary>
    public long ValidEntries { get; init; }

    /// <summary>The entry count according to the footer.</summary>
    public long Entries { get; init; }

    /// <summary>
    /// The offset range of each partition in this file, as listed in its footer. Limited to the selected topic, if any. Empty if the footer
    /// is corrupt.
    /// </summary>
    public IReadOnlyList<PackRunInspection> Runs { get; init; } = [];
}

/// <summary>One partition's batches in a pack.</summary>
internal sealed record PackRunInspection
{
    /// <summary>The topic, or null if unknown.</summary>
    public TopicName? Topic { get; init; }

    /// <summary>The zero-based partition number, or null if the topic is unknown.</summary>
    public int? Partition { get; init; }

    /// <summary>The store-wide partition id.</summary>
    public required uint PartitionId { get; init; }

    /// <summary>The range of the partition's offsets that this data file covers.</summary>
    public required OffsetRange Offsets { get; init; }

    /// <summary>The byte position of the first batch.</summary>
    public required long Position { get; init; }

    /// <summary>The total stored size.</summary>
    public required long Bytes { get; init; }

    /// <summary>The uncompressed size.</summary>
    public required long PlainBytes { get; init; }

    /// <summary>The batch count.</summary>
    public required long Batches { get; init; }

    /// <summary>The entry count.</summary>
    public required long Entries { get; init; }

    /// <summary>
    /// The minimum timestamp. It is approximate, because only the first entry counts for batches that arrived already compressed.
    /// </summary>
    public required EntryTimestamp MinTimestamp { get; init; }

    /// <summary>The latest time among the entries.</summary>
    public required EntryTimestamp MaxTimestamp { get; init; }
}
