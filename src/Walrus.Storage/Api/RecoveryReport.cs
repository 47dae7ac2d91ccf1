namespace Walrus.Storage;

/// <summary>
/// Statistics of the recovery that ran when the store was opened. A corrupt store throws <see cref="StoreCorruptException"/> instead;
/// examine it with <see cref="StoreInspections"/>.
/// </summary>
public sealed record RecoveryReport
{
    /// <summary>True if the store's last shutdown was clean.</summary>
    public bool WasClean { get; init; }

    /// <summary>Journal files that were scanned.</summary>
    public int JournalFilesScanned { get; init; }

    /// <summary>Bytes of journal records that were read and checked.</summary>
    public long BytesScanned { get; init; }

    /// <summary>The number of journal records that passed recovery's checksum, file sequence number and ordering checks.</summary>
    public long RecordsValid { get; init; }

    /// <summary>
    /// The number of entries found in the journal. Excludes entries in archived data files, which recovery does not scan.
    /// </summary>
    public long EntriesInJournal { get; init; }

    /// <summary>The number of bytes that recovery truncated from the end of the journal because of a torn write. Usually 0.</summary>
    public long BytesCut { get; init; }

    /// <summary>The file and byte position at which recovery truncated a torn write, or null if nothing was truncated.</summary>
    public (string Path, long Position)? CutAt { get; init; }

    /// <summary>Why the first truncated record was invalid, or null if nothing was truncated.</summary>
    public string? CutReason { get; init; }

    /// <summary>The number of packs (immutable data files) that the journal references and that recovery opened.</summary>
    public int PacksOpened { get; init; }

    /// <summary>The number of packs (immutable data files) that recovery deleted because no journal record references them.</summary>
    public int PacksDeleted { get; init; }

    /// <summary>Files in the store directory that do not belong to the engine. The engine does not touch them.</summary>
    public IReadOnlyList<string> ForeignFiles { get; init; } = [];

    /// <summary>How long opening took.</summary>
    public TimeSpan Duration { get; init; }
}
