namespace Walrus.Storage.Batches;

/// <summary>
/// The backlog of journal data that waits to be archived as packs (immutable data files): the number of full journal files and the bytes in
/// the active file, with their limits.
/// </summary>
internal readonly record struct PackPressure(int FullFiles, int FilesMax, long CurrentBytes, long FileBytes);

/// <summary>Decides whether to compress a batch while the journal is archived into data files.</summary>
internal static class CompressionPolicy
{
    /// <summary>Minimum fraction (1/n) that compression must save for a batch to be stored compressed.</summary>
    public const int SavingMinShare = 10;

    /// <summary>
    /// True if archiving can afford to compress: at least half of the journal's capacity is free. Otherwise archiving skips compression, to
    /// catch up before appends block.
    /// </summary>
    public static bool HasTime(in PackPressure pressure)
    {
        long all = (pressure.FilesMax - 1L) * pressure.FileBytes;
        long free = ((pressure.FilesMax - (long)pressure.FullFiles) * pressure.FileBytes) - pressure.CurrentBytes;
        return free * 2 >= all;
    }

    /// <summary>
    /// True if compression saved at least a tenth of the size. A smaller saving does not justify decompressing the batch on every read.
    /// </summary>
    public static bool IsWorthIt(int plainBytes, int compressedBytes) =>
        compressedBytes <= plainBytes - (plainBytes / SavingMinShare);
}
