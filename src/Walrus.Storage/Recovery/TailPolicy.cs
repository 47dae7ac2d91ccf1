using Walrus.Storage.Format;

namespace Walrus.Storage.Recovery;

/// <summary>The rule that tells a torn end from damage. Pure.</summary>
internal static class TailPolicy
{
    /// <summary>
    /// Judges a failure at <paramref name="failure"/>: <paramref name="hasTrace"/> tells whether a record was begun there or lies behind it.
    /// </summary>
    public static JournalVerdict Judge(JournalPosition failure, JournalPosition flushedTo, bool hasTrace) =>
        flushedTo > failure ? JournalVerdict.Corrupt
        : hasTrace ? JournalVerdict.Torn
        : JournalVerdict.Clean;
}
