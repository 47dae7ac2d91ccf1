using Walrus.Storage.Format;

namespace Walrus.Storage.Recovery;

/// <summary>Distinguishes a torn write from corruption.</summary>
internal static class TailPolicy
{
    /// <summary>
    /// An invalid record before the flushed position is corruption. Otherwise it is a torn write if any partial or later record exists
    /// (<paramref name="hasTrace"/>).
    /// </summary>
    public static JournalVerdict Judge(JournalPosition failure, JournalPosition flushedTo, bool hasTrace) =>
        flushedTo > failure ? JournalVerdict.Corrupt
        : hasTrace ? JournalVerdict.Torn
        : JournalVerdict.Clean;
}
