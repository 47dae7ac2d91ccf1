using Walrus.Storage.Journal;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Recovery;

/// <summary>
/// Rewrites and flushes recovered data that is not known to be durable. An fsync alone is not enough: after a failed fsync, Linux marks
/// unwritten pages as clean.
/// </summary>
internal static class UnflushedTail
{
    /// <summary>Rewrites everything after the last recorded flush position, then flushes.</summary>
    public static void Save(ReplayResult replay)
    {
        foreach (JournalFile file in replay.Files)
        {
            if (file.Generation >= replay.FlushedTo.Generation)
            {
                WriteAgain(file, file.Generation == replay.FlushedTo.Generation ? replay.FlushedTo.Offset : 0);
            }

            file.File.Flush();
        }
    }

    private static void WriteAgain(JournalFile file, int from)
    {
        using var window = new JournalWindow(file.File, file.End);
        while (from < file.End)
        {
            ReadOnlySpan<byte> bytes = window.From(from, 1);
            file.File.Write(from, bytes);
            from += bytes.Length;
        }
    }
}
