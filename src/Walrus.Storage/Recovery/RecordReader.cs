using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Recovery;

/// <summary>
/// Finds and checks the records of one generation in a journal file or a pack, for recovery and inspection alike. Total: any bytes give an answer.
/// With a check of <paramref name="entries"/>, a batch must also parse to its last entry.
/// </summary>
internal sealed class RecordReader(ByteWindow window, Generation generation, RecordSalt salt, EntryCheck? entries = null)
{
    /// <summary>What stands at <paramref name="position"/>. Valid until the window moves.</summary>
    public FoundRecord At(long position)
    {
        ReadOnlySpan<byte> bytes = Peek(position, out FrameCheck check, out FrameHeader frame);
        return new FoundRecord(check == FrameCheck.Good ? window.From(position, frame.Length) : bytes, check, frame, entries);
    }

    /// <summary>
    /// The first place from <paramref name="position"/> on where a frame with a right checksum stands; the window's end when there is none. A batch behind the
    /// frame is not checked.
    /// </summary>
    public long FindFrame(long position, out FrameHeader frame)
    {
        while (position + RecordFrame.Bytes <= window.End)
        {
            ReadOnlySpan<byte> bytes = window.From(position, RecordFrame.Bytes);
            int step = NextCandidate(bytes, generation, generation);
            position += step;
            if (step + RecordFrame.Bytes > bytes.Length)
            {
                continue;
            }

            _ = Peek(position, out FrameCheck check, out frame);
            if (check == FrameCheck.Good)
            {
                return position;
            }

            position += RecordFrame.Alignment;
        }

        frame = default;
        return window.End;
    }

    /// <summary>How many bytes on the first place lies whose bytes name one of these generations where a frame would.</summary>
    public static int NextCandidate(ReadOnlySpan<byte> bytes, Generation first, Generation last)
    {
        int at = 0;
        while (at + RecordFrame.Bytes <= bytes.Length && RecordFrame.GenerationOf(bytes[at..]).Value - first.Value > last.Value - first.Value)
        {
            at += RecordFrame.Alignment;
        }

        return at;
    }

    /// <summary>Checks the frame at <paramref name="position"/>, and gives the bytes that were read for that.</summary>
    private ReadOnlySpan<byte> Peek(long position, out FrameCheck check, out FrameHeader frame)
    {
        ReadOnlySpan<byte> bytes = window.From(position, RecordFrame.Bytes + BatchHeader.PrefixBytes);
        check = RecordFrame.TryPeek(bytes, generation, salt.At(position), RecordFrame.RecordBytesMax, out frame);
        if (check == FrameCheck.Truncated)
        {
            // A control record's checksum covers all of it: more bytes are needed to tell.
            bytes = window.From(position, RecordFrame.Bytes + Limits.CheckpointPartBytesMax);
            check = RecordFrame.TryPeek(bytes, generation, salt.At(position), RecordFrame.RecordBytesMax, out frame);
        }

        return bytes;
    }
}

/// <summary>The bytes at a place where a record may stand, and what its checks gave. Borrows the bytes.</summary>
internal readonly ref struct FoundRecord(ReadOnlySpan<byte> bytes, FrameCheck check, FrameHeader frame, EntryCheck? entries = null)
{
    /// <summary>The bytes from that place on; they may end before the record does, or go on behind it.</summary>
    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    /// <summary>What the check of the frame gave.</summary>
    public FrameCheck Check { get; } = check;

    /// <summary>Set when <see cref="Check"/> is good.</summary>
    public FrameHeader Frame { get; } = frame;

    /// <summary>What is wrong with the batch behind a good frame, whose checksum covers only the batch's first bytes.</summary>
    public BatchFault Fault { get; } = check != FrameCheck.Good || frame.Kind != RecordKind.Batch ? BatchFault.None
        : frame.Length > bytes.Length ? BatchFault.Truncated
        : entries?.Verify(bytes[RecordFrame.Bytes..frame.Length]) ?? BatchCheck.Verify(bytes[RecordFrame.Bytes..frame.Length]);

    /// <summary>True for a whole record whose checksums are right.</summary>
    public bool IsGood => Check == FrameCheck.Good && Fault == BatchFault.None;

    /// <summary>What the frame of a good record frames.</summary>
    public ReadOnlySpan<byte> Body => Bytes[RecordFrame.Bytes..Frame.Length];

    /// <summary>Why the record is not good.</summary>
    public string Reason => Check != FrameCheck.Good ? $"no valid record ({Check})"
        : Fault == BatchFault.BadEntries ? "a batch's checksum is right, but its entries can not be read"
        : $"a batch does not match its checksum ({Fault})";
}
