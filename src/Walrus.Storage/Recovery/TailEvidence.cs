using Walrus.Storage.Format;

namespace Walrus.Storage.Recovery;

/// <summary>
/// What lies behind the first record that fails: how far later records of the journal say that it was durable, and where the last trace of
/// one ends. Tells a torn end (never acknowledged as durable) from damage.
/// </summary>
/// <param name="FlushedTo">The highest such statement, default when there is none.</param>
/// <param name="TraceEnd">Past the last valid record found in the file of the failure; the failing position when there is none.</param>
internal readonly record struct TailEvidence(JournalPosition FlushedTo, int TraceEnd)
{
    /// <summary>Looks at every place in <paramref name="window"/> from <paramref name="position"/> on where a record could begin.</summary>
    public static TailEvidence Search(JournalWindow window, int position, Generation generation, FrameSalt salt)
    {
        JournalPosition flushedTo = default;
        int traceEnd = position;
        var reader = new RecordReader(window, generation, RecordSalt.OfJournal(salt));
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
