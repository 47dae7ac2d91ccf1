using Walrus.Storage.Format;

namespace Walrus.Storage.Recovery;

/// <summary>
/// A journal file whose header can not be believed. A crash while the file was taken into use leaves such a file, and nothing of it was
/// durable then; damage to the header of a file in use leaves one too. The records inside tell the two apart.
/// </summary>
internal static class SuspectFile
{
    private const int BegunBytes = 512;

    /// <summary>
    /// Whether a record of <paramref name="generation"/>, which no good header names, knows of a flush of its own generation: the header was on disk then.
    /// </summary>
    public static bool WasDurable(in ScannedFile suspect, Generation generation, FrameSalt salt)
    {
        using var window = new JournalWindow(suspect.File, (int)suspect.File.Length);
        return TailEvidence.Search(window, JournalFileHeader.Bytes, generation, salt).FlushedTo.Generation >= generation;
    }

    /// <summary>The newest generation from <paramref name="first"/> on that has left records in the file; default when none has.</summary>
    public static Generation FindNewest(in ScannedFile suspect, Generation first, FrameSalt salt)
    {
        // All that a frame's checksum covers. No more: entries are full of small numbers, and each would have the window read again.
        const int Covered = RecordFrame.Bytes + Limits.CheckpointPartBytesMax;
        using var window = new JournalWindow(suspect.File, (int)suspect.File.Length);
        Generation newest = default;
        for (int position = JournalFileHeader.Bytes; position + RecordFrame.Bytes <= window.End; position += RecordFrame.Alignment)
        {
            position += RecordReader.NextCandidate(window.From(position, Covered), first, new Generation(uint.MaxValue));
            ReadOnlySpan<byte> bytes = window.From(position, Covered);
            Generation named = bytes.Length >= RecordFrame.Bytes ? RecordFrame.GenerationOf(bytes) : default;
            if (named >= first && named > newest && RecordFrame.TryPeek(bytes, named, salt.At(position), RecordFrame.RecordBytesMax, out _) == FrameCheck.Good)
            {
                newest = named;
            }
        }

        return newest;
    }

    /// <summary>Whether anything but zeroes, or the checkpoint of a first generation, stands where records begin: then the store was in use.</summary>
    public static bool WasInUse(in ScannedFile suspect)
    {
        Span<byte> begun = stackalloc byte[BegunBytes];
        suspect.File.Read(JournalFileHeader.Bytes, begun);
        Span<byte> frame = begun[..RecordFrame.Bytes];
        if (!RecordFrame.Names(frame, Generation.First))
        {
            // The very first write may have ended before it came to the generation; then nothing stands behind that place either.
            return begun[RecordFrame.GenerationAt..].IndexOfAnyExcept((byte)0) >= 0;
        }

        // A first generation: behind its checkpoint nothing may stand that was begun.
        int end = JournalFileHeader.Bytes + RecordFrame.PaddedBytes(Math.Max(RecordFrame.LengthOf(frame), RecordFrame.Bytes));
        if (end + frame.Length > suspect.File.Length)
        {
            return true;
        }

        suspect.File.Read(end, frame);
        return RecordFrame.Names(frame, Generation.First);
    }
}
