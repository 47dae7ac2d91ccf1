namespace Walrus.Storage;

/// <summary>
/// Statistics of the recovery that ran when the store was opened. A corrupt store throws <see cref="StoreCorruptException"/> instead;
/// examine it with <see cref="StoreInspections"/>.
/// </summary>
public sealed record RecoveryReport
{
    /// <summary>True when the store was closed properly before.</summary>
    public bool WasClean { get; init; }

    /// <summary>Journal files that were scanned.</summary>
    public int JournalFilesScanned { get; init; }

    /// <summary>Bytes of journal records that were read and checked.</summary>
    public long BytesScanned { get; init; }

    /// <summary>The number of journal records that passed recovery's checksum, file sequence number and ordering checks.</summary>
    public long RecordsValid { get; init; }

    /// <summary>Entries found in the journal (those in packs are not counted: packs are not scanned at open).</summary>
    public long EntriesInJournal { get; init; }

    /// <summary>Bytes truncated from a torn tail. Usually 0.</summary>
    public long BytesCut { get; init; }

    /// <summary>The file and byte position of the truncation, or null.</summary>
    public (string Path, long Position)? CutAt { get; init; }

    /// <summary>Why the first truncated record was invalid, or null if nothing was truncated.</summary>
    public string? CutReason { get; init; }

    /// <summary>The number of packs (immutable data files) that the journal references and that recovery opened.</summary>
    public int PacksOpened { get; init; }

    /// <summary>The number of packs (immutable data files) that recovery deleted because no journal record references them.</summary>
    public int PacksDeleted { get; init; }

    /// <summary>Files in the directory that are not the engine's; they are left alone.</summary>
    public IReadOnlyList<string> ForeignFiles { get; init; } = [];

    /// <summary>How long opening took.</summary>
    public TimeSpan Duration { get; init; }
}
