namespace Walrus.Storage;

/// <summary>The inspection result for a journal file.</summary>
internal sealed record JournalFileInspection
{
    /// <summary>The file.</summary>
    public required string Path { get; init; }

    /// <summary>The file size.</summary>
    public required long Bytes { get; init; }

    /// <summary>How the store uses the file, for example as part of the active journal or as a free file.</summary>
    public required JournalFileState State { get; init; }

    /// <summary>The file's index in the active journal, oldest first. Null if the file is not part of it.</summary>
    public int? ChainPlace { get; init; }

    /// <summary>The header validation result: <c>Good</c> or the error.</summary>
    public required string Header { get; init; }

    /// <summary>The file's generation: a sequence number that increases each time the journal switches files. Null if unknown.</summary>
    public ulong? Generation { get; init; }

    /// <summary>The generation (sequence number) of the oldest journal file that was not yet archived when this file was started.</summary>
    public ulong? OldestLive { get; init; }

    /// <summary>
    /// The position at which the preceding journal file's records end, as <c>generation:byte</c>. Null if there is no preceding file or
    /// this file's header is invalid.
    /// </summary>
    public string? Previous { get; init; }

    /// <summary>When the journal started writing to this file. A recycled file shows its latest use.</summary>
    public EntryTimestamp? Created { get; init; }

    /// <summary>The number of valid journal records of each type. Empty if the file was not scanned.</summary>
    public IReadOnlyDictionary<string, long> Records { get; init; } = new Dictionary<string, long>(StringComparer.Ordinal);

    /// <summary>Bytes of valid records.</summary>
    public long ValidBytes { get; init; }

    /// <summary>Entries in valid batches.</summary>
    public long Entries { get; init; }

    /// <summary>The byte position of the first invalid record, or the end of the records.</summary>
    public long? StopsAt { get; init; }

    /// <summary>Why the scan stopped.</summary>
    public string? StopReason { get; init; }

    /// <summary>Whether the file is clean, torn or corrupt.</summary>
    public JournalVerdict? Verdict { get; init; }

    /// <summary>Why the file was classified as torn or corrupt. Null for a clean file.</summary>
    public string? Evidence { get; init; }

    /// <summary>
    /// The distance in bytes from the first invalid record to the end of the last valid record. 0 if no valid record follows.
    /// </summary>
    public long BytesBehind { get; init; }
}

/// <summary>How a store uses a journal file.</summary>
internal enum JournalFileState
{
    /// <summary>Part of the active journal.</summary>
    InUse,

    /// <summary>Archived and available for reuse.</summary>
    Free,

    /// <summary>The file's header is all zeros. The file was never used, or is prepared for its next use.</summary>
    Blank,

    /// <summary>Recovery dropped the file from the journal. Its records were never acknowledged as durable.</summary>
    CutOff,

    /// <summary>The header is corrupt, but the records belong to the active journal.</summary>
    HeaderLost,

    /// <summary>The file's header is invalid, and the file holds no records of the active journal.</summary>
    Unreadable,

    /// <summary>The file belongs to another store.</summary>
    Foreign,

    /// <summary>Another journal file has the same generation (sequence number).</summary>
    Duplicate,

    /// <summary>The file is no longer written to. It is kept as long-term storage, and a separate index file locates its batches.</summary>
    Kept,
}
