using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Scanning;

/// <summary>
/// Locates and validates a file's records without throwing on corrupt data. Accepts only records with the given generation (sequence
/// number), which excludes stale data in a recycled file. Also validates batch entries if <paramref name="entries"/> is given.
/// </summary>
internal sealed class RecordReader(ByteWindow window, Generation generation, FileChecksumSeed salt, EntryCheck? entries = null)
{
    /// <summary>Reads the record at <paramref name="position"/>. Valid until the next read.</summary>
    public FoundRecord At(long position)
    {
        ReadOnlySpan<byte> bytes = Peek(position, out FrameCheck check, out FrameHeader frame);
        return new FoundRecord(check == FrameCheck.Good ? window.From(position, frame.Length) : bytes, check, frame, entries);
    }

    /// <summary>Returns the position of the next valid frame header, or the end. Does not verify batch bodies.</summary>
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

    /// <summary>
    /// Finds a possible record start: the first aligned position whose generation field (the journal file sequence number) is between
    /// <paramref name="first"/> and <paramref name="last"/>.
    /// </summary>
    public static int NextCandidate(ReadOnlySpan<byte> bytes, Generation first, Generation last)
    {
        int at = 0;
        while (at + RecordFrame.Bytes <= bytes.Length
            && RecordFrame.GenerationOf(bytes[at..]).Value - first.Value > last.Value - first.Value)
        {
            at += RecordFrame.Alignment;
        }

        return at;
    }

    /// <summary>Validates the frame header at <paramref name="position"/>, and returns the bytes that were read to do so.</summary>
    private ReadOnlySpan<byte> Peek(long position, out FrameCheck check, out FrameHeader frame)
    {
        ReadOnlySpan<byte> bytes = window.From(position, RecordFrame.Bytes + BatchHeader.PrefixBytes);
        check = RecordFrame.TryPeek(bytes, generation, salt.At(position), RecordFrame.RecordBytesMax, out frame);
        if (check == FrameCheck.Truncated)
        {
            // The checksum of a non-batch record covers its whole body, so read more bytes and check again.
            bytes = window.From(position, RecordFrame.Bytes + RecordFrame.CheckpointPartBytesMax);
            check = RecordFrame.TryPeek(bytes, generation, salt.At(position), RecordFrame.RecordBytesMax, out frame);
        }

        return bytes;
    }
}

/// <summary>A candidate record and its validation result. Does not own the bytes.</summary>
internal readonly ref struct FoundRecord(ReadOnlySpan<byte> bytes, FrameCheck check, FrameHeader frame, EntryCheck? entries = null)
{
    /// <summary>The bytes from the record's start. May be shorter or longer than the record.</summary>
    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    public FrameCheck Check { get; } = check;

    /// <summary>The parsed frame header. Valid only if <see cref="Check"/> reports success.</summary>
    public FrameHeader Frame { get; } = frame;

    /// <summary>
    /// The result of validating the record's batch. The batch needs its own check, because the frame CRC covers only part of it.
    /// </summary>
    public BatchFault Fault { get; } = check != FrameCheck.Good || frame.Kind != RecordKind.Batch ? BatchFault.None
        : frame.Length > bytes.Length ? BatchFault.Truncated
        : entries?.Verify(bytes[RecordFrame.Bytes..frame.Length]) ?? BatchCheck.Verify(bytes[RecordFrame.Bytes..frame.Length]);

    /// <summary>True for a whole record whose checksums are right.</summary>
    public bool IsGood => Check == FrameCheck.Good && Fault == BatchFault.None;

    public ReadOnlySpan<byte> Body => Bytes[RecordFrame.Bytes..Frame.Length];

    public string Reason => Check != FrameCheck.Good ? $"no valid record ({Check})"
        : Fault == BatchFault.BadEntries ? "a batch has a valid checksum but malformed entries"
        : $"a batch does not match its checksum ({Fault})";
}
