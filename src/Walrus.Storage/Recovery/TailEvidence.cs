using System.Buffers.Binary;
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

    /// <summary>
    /// The newest generation from <paramref name="first"/> on of which a record stands in <paramref name="window"/>; default when there is none.
    /// </summary>
    public static Generation FindNewest(JournalWindow window, int position, Generation first, FrameSalt salt)
    {
        // All that a frame's checksum covers. No more: entries are full of small numbers, and each would have the window read again.
        const int Covered = RecordFrame.Bytes + Limits.CheckpointPartBytesMax;
        Generation newest = default;
        while (position + RecordFrame.Bytes <= window.End)
        {
            position += RecordReader.NextCandidate(window.From(position, Covered), first, new Generation(uint.MaxValue));
            ReadOnlySpan<byte> bytes = window.From(position, Covered);
            if (bytes.Length < RecordFrame.Bytes)
            {
                break;
            }

            var named = new Generation(BinaryPrimitives.ReadUInt64LittleEndian(bytes[RecordFrame.GenerationAt..]));
            if (named >= first && named > newest && RecordFrame.TryPeek(bytes, named, salt.At(position), RecordFrame.RecordBytesMax, out _) == FrameCheck.Good)
            {
                newest = named;
            }

            position += RecordFrame.Alignment;
        }

        return newest;
    }
}
