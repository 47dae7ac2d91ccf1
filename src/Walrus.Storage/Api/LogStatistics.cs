namespace Walrus.Storage;

/// <summary>How much a partition or topic holds. A snapshot from the index; reads no entries.</summary>
/// <param name="Entries">Readable entries; approximate when a run with gaps in its offsets was partly trimmed or cut.</param>
/// <param name="Bytes">Their size on disk, overhead included; a partly trimmed or cut run may count in full.</param>
public readonly record struct LogStatistics(long Entries, long Bytes)
{
    /// <summary>Both together.</summary>
    public static LogStatistics operator +(LogStatistics left, LogStatistics right) => new(left.Entries + right.Entries, left.Bytes + right.Bytes);
}
