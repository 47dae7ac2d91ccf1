using Walrus.Storage.Format;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Recovery;

/// <summary>
/// Examines a journal file with an invalid header, to determine whether the header is corrupt or a crash interrupted the start of that
/// file.
/// </summary>
internal static class SuspectFile
{
    private const int BegunBytes = 512;

    /// <summary>
    /// True if a record in the file proves that the file, including its header, was flushed while it had the sequence number
    /// <paramref name="generation"/>.
    /// </summary>
    public static bool WasDurable(in ScannedFile suspect, Generation generation, ChecksumSeed salt)
    {
        using var window = new JournalWindow(suspect.File, (int)suspect.File.Length);
        return TailEvidence.Search(window, JournalFileHeader.Bytes, generation, salt).FlushedTo.Generation >= generation;
    }

    /// <summary>
    /// Returns the highest generation (journal file sequence number), from <paramref name="first"/> on, that any record in the file
    /// carries. Returns the default value if there is none.
    /// </summary>
    public static Generation FindNewest(in ScannedFile suspect, Generation first, ChecksumSeed salt)
    {
        // Read no more per candidate position than a frame CRC can cover. Many candidates are not records, and larger reads would keep
        // refilling the buffer.
        const int Covered = RecordFrame.Bytes + RecordFrame.CheckpointPartBytesMax;
        using var window = new JournalWindow(suspect.File, (int)suspect.File.Length);
        Generation newest = default;
        for (int position = JournalFileHeader.Bytes; position + RecordFrame.Bytes <= window.End; position += RecordFrame.Alignment)
        {
            position += RecordReader.NextCandidate(window.From(position, Covered), first, new Generation(uint.MaxValue));
            ReadOnlySpan<byte> bytes = window.From(position, Covered);
            Generation named = bytes.Length >= RecordFrame.Bytes ? RecordFrame.GenerationOf(bytes) : default;
            if (named >= first
                && named > newest
                && RecordFrame.TryPeek(bytes, named, salt.At(position), RecordFrame.RecordBytesMax, out _) == FrameCheck.Good)
            {
                newest = named;
            }
        }

        return newest;
    }

    /// <summary>True if the file contains more than zeros and a new store's initial checkpoint.</summary>
    public static bool WasInUse(in ScannedFile suspect)
    {
        Span<byte> begun = stackalloc byte[BegunBytes];
        suspect.File.Read(JournalFileHeader.Bytes, begun);
        Span<byte> frame = begun[..RecordFrame.Bytes];
        if (!RecordFrame.Names(frame, Generation.First))
        {
            // A torn write of the first record may have ended before its generation (sequence number) field. The file counts as unused only
            // if the bytes from that field on are zero.
            return begun[RecordFrame.GenerationAt..].IndexOfAnyExcept((byte)0) >= 0;
        }

        // This is the store's first journal file. Any record after its initial metadata checkpoint means that the store was used.
        int end = JournalFileHeader.Bytes + RecordFrame.PaddedBytes(Math.Max(RecordFrame.LengthOf(frame), RecordFrame.Bytes));
        if (end + frame.Length > suspect.File.Length)
        {
            return true;
        }

        suspect.File.Read(end, frame);
        return RecordFrame.Names(frame, Generation.First);
    }
}
