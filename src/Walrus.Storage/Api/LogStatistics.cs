namespace Walrus.Storage;

/// <summary>The size of a partition or topic, computed from the index.</summary>
/// <param name="Entries">The number of readable entries. Approximate after part of a range with offset gaps was deleted.</param>
/// <param name="Bytes">The size on disk. A range of batches that is only partly deleted may still count in full.</param>
public readonly record struct LogStatistics(long Entries, long Bytes)
{
    /// <summary>Adds two statistics.</summary>
    public static LogStatistics operator +(LogStatistics left, LogStatistics right) =>
        new(left.Entries + right.Entries, left.Bytes + right.Bytes);
}
