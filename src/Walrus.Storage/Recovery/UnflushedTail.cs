using Walrus.Storage.Journal;

namespace Walrus.Storage.Recovery;

/// <summary>
/// Makes durable what was found, before the next generation records it as durable. A flush alone does not do that: after one that failed, Linux counts the
/// pages that it could not write as written. They are read as if nothing had happened, no later flush writes them, and the next power cut takes them. So what
/// no record says to have been flushed is written again, as it was read.
/// </summary>
internal static class UnflushedTail
{
    /// <summary>Writes and flushes; costs about as many bytes as may be unflushed at a time.</summary>
    /// <exception cref="StorageException">The disk fails again.</exception>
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
