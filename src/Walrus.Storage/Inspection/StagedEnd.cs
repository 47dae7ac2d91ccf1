using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Recovery;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Inspection;

/// <summary>
/// Lets an inspection see the records that a crashed process wrote to the write buffer file but not yet to the journal
/// (<see cref="StagedTail"/>).
/// </summary>
internal static class StagedEnd
{
    /// <summary>Overlays the buffered records on the newest journal file, in memory.</summary>
    public static void Lay(
        ReadOnlyFiles files, string stagePath, InspectedJournalFile last, ChecksumSeed salt, CancellationToken cancellation)
    {
        if (last.Generation is not { } generation
            || !files.List(Path.GetDirectoryName(stagePath)!).Contains(Path.GetFileName(stagePath), StringComparer.Ordinal)
            || StagedTail.Read(files, stagePath) is not { } tail)
        {
            return;
        }

        using IFile file = files.Open(last.Path, FileOpening.ExistingReadOnly);
        using var window = new TolerantWindow(file, last.RecordsEnd, cancellation);
        var reader = new RecordReader(window, generation, FileChecksumSeed.OfJournal(salt));
        long position = HeaderBlock.Bytes;
        while (position < window.End)
        {
            if (reader.At(position) is { IsGood: true } record)
            {
                position += record.Frame.PaddedBytes;
            }
            else if (tail.TryTake((int)position, (int)window.End, generation, salt, out FoundRecord staged))
            {
                file.Write(position, staged.Bytes[..staged.Frame.PaddedBytes]); // Changes only the in-memory overlay that later reads see.
                position += staged.Frame.PaddedBytes;
            }
            else
            {
                return;
            }
        }
    }
}
