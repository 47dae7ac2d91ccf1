using Walrus.Storage.Format;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Recovery;

/// <summary>
/// The result of searching for valid journal records after an invalid one. Used to distinguish a torn write from corruption.
/// </summary>
/// <param name="FlushedTo">The position up to which the records found prove that the journal was flushed.</param>
/// <param name="TraceEnd">The end of the last valid record, or the search start if there is none.</param>
internal readonly record struct TailEvidence(JournalPosition FlushedTo, int TraceEnd)
{
    /// <summary>Searches every aligned position from <paramref name="position"/> on for valid frames.</summary>
    public static TailEvidence Search(JournalWindow window, int position, Generation generation, ChecksumSeed salt)
    {
        JournalPosition flushedTo = default;
        int traceEnd = position;
        var reader = new RecordReader(window, generation, FileChecksumSeed.OfJournal(salt));
        while ((position = (int)reader.FindFrame(position, out FrameHeader frame)) < window.End)
        {
            if (position + frame.Length <= window.End)
            {
                flushedTo = frame.FlushedTo > flushedTo ? frame.FlushedTo : flushedTo;
                position += frame.PaddedBytes;
                traceEnd = position;
            }
            else
            {
                position += RecordFrame.Alignment;
            }
        }

        return new TailEvidence(flushedTo, traceEnd);
    }
}
