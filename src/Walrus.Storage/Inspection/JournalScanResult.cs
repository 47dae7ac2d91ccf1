using Walrus.Storage.Format;

namespace Walrus.Storage.Inspection;

/// <summary>The result of scanning one journal file.</summary>
internal sealed class JournalScanResult
{
    public Dictionary<RecordKind, long> Kinds { get; } = [];

    public long ValidBytes { get; set; }

    public long Entries { get; set; }

    /// <summary>The position of the first invalid record, or the end of the records.</summary>
    public long StopsAt { get; set; } = HeaderBlock.Bytes;

    public string StopReason { get; set; } = string.Empty;

    /// <summary>
    /// True if the scan found a partly written record, or valid records after an invalid one. The file then did not end cleanly.
    /// </summary>
    public bool HasTrace { get; set; }

    /// <summary>
    /// How far the journal had been flushed, according to the valid records after the first invalid one. Invalid data before this position
    /// is corruption, not a torn write.
    /// </summary>
    public JournalPosition FlushedBehind { get; set; }

    /// <summary>The highest flushed position stored in any valid record.</summary>
    public JournalPosition FlushedAnywhere { get; set; }

    /// <summary>The end of the last valid record.</summary>
    public long TraceEnd { get; set; } = HeaderBlock.Bytes;

    public JournalVerdict Verdict { get; set; }

    /// <summary>Why the file was classified as torn or corrupt. Null for a clean file.</summary>
    public string? Evidence { get; set; }

    /// <summary>
    /// The invalid byte ranges that the scan found. They are reported as corruption only if they are known to have been flushed.
    /// </summary>
    public List<FoundCorruption> Suspicions { get; } = [];
}
