namespace Walrus.Storage;

/// <summary>The size of a partition or topic, computed from the index.</summary>
/// <param name="Entries">The readable entries. Approximate after trimming or truncating a range with offset gaps.</param>
/// <param name="Bytes">The size on disk. A partly removed range may count in full.</param>
public readonly record struct LogStatistics(long Entries, long Bytes)
{
    /// <summary>Adds two statistics.</summary>
    public static LogStatistics operator +(LogStatistics left, LogStatistics right) =>
        new(left.Entries + right.Entries, left.Bytes + right.Bytes);
}
