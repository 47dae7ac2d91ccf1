using Walrus.Storage.Format;

namespace Walrus.Storage.Recovery;

/// <summary>Distinguishes a torn write from corruption.</summary>
internal static class TailPolicy
{
    /// <summary>
    /// Classifies an invalid record at <paramref name="failure"/>. It is corruption if the journal was flushed beyond that position.
    /// Otherwise it is a torn write if a partial or later record exists (<paramref name="hasTrace"/>), and else the clean end of the
    /// journal.
    /// </summary>
    public static JournalVerdict Judge(JournalPosition failure, JournalPosition flushedTo, bool hasTrace) =>
        flushedTo > failure ? JournalVerdict.Corrupt
        : hasTrace ? JournalVerdict.Torn
        : JournalVerdict.Clean;
}
