using System.Globalization;

namespace Walrus.Storage.Journal;

/// <summary>
/// Formats and parses journal file names, such as <c>journal-0007.wal</c>. Files are recycled, so their order comes from the sequence
/// number in the header, not from the name.
/// </summary>
internal static class JournalFileName
{
    /// <summary>
    /// The suffix of journal files that are still being created. The preallocated spare file, which lets the store open on a full disk, has
    /// the same suffix. Earlier releases have no spare file, and the suffix makes them delete it when they open the store.
    /// </summary>
    public const string UnfinishedSuffix = ".new";

    private const string Prefix = "journal-";
    private const string Suffix = ".wal";

    public static string Of(int slot) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{slot:d4}{Suffix}");

    public static bool TryParse(string name, out int slot)
    {
        slot = 0;
        return name.StartsWith(Prefix, StringComparison.Ordinal)
            && name.EndsWith(Suffix, StringComparison.Ordinal)
            && name.Length > Prefix.Length + Suffix.Length
            && int.TryParse(name.AsSpan()[Prefix.Length..^Suffix.Length], NumberStyles.None, CultureInfo.InvariantCulture, out slot);
    }
}
