using System.Buffers.Binary;
using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Scanning;

internal enum ScanStep
{
    /// <summary>The scan found a record with valid checksums.</summary>
    Record,

    /// <summary>The scan found invalid bytes, and can continue after them.</summary>
    Damage,

    /// <summary>The rest of the input has no valid record.</summary>
    End,
}

/// <summary>
/// Iterates over a file's records, ignoring stale ones from its earlier uses. After corrupt bytes, resumes at the next valid record header.
/// Terminates on any input.
/// </summary>
internal sealed class RecordScan(ByteWindow window, long from, Generation generation, FileChecksumSeed salt, EntryCheck? entries = null)
{
    private const int BlockBytes = 4096;

    private readonly RecordReader _reader = new(window, generation, salt, entries);

    /// <summary>The byte position of the current record or invalid range.</summary>
    public long Position { get; private set; } = from;

    /// <summary>The byte position at which the scan continues.</summary>
    public long Next { get; private set; } = from;

    /// <summary>The current record's header. If the record is corrupt, valid only if <see cref="IsFrameGood"/> is true.</summary>
    public FrameHeader Frame { get; private set; }

    /// <summary>True if the frame header is valid but the body is corrupt.</summary>
    public bool IsFrameGood { get; private set; }

    /// <summary>The partition id in an invalid record. Reliable only if <see cref="IsFrameGood"/>.</summary>
    public PartitionId Owner { get; private set; }

    /// <summary>The base offset of a corrupt batch with a valid frame header.</summary>
    public Offset? Base { get; private set; }

    /// <summary>Why the current record is invalid.</summary>
    public string Reason { get; private set; } = string.Empty;

    /// <summary>
    /// True if a partly written record starts at the current position, as opposed to stale data from the file's previous use.
    /// </summary>
    public bool WasBegun { get; private set; }

    /// <summary>The record body. Valid until the next step.</summary>
    public ReadOnlySpan<byte> Body => window.From(Position, Frame.Length)[RecordFrame.Bytes..Frame.Length];

    /// <summary>True if the padding between the current record and the next is all zeros, as it should be.</summary>
    public bool IsPaddingZero
    {
        get
        {
            ReadOnlySpan<byte> bytes = window.From(Position, Frame.PaddedBytes);
            return !bytes[Math.Min(Frame.Length, bytes.Length)..Math.Min(Frame.PaddedBytes, bytes.Length)].ContainsAnyExcept((byte)0);
        }
    }

    /// <summary>True if the invalid bytes at the current position are deleted batches whose space was freed.</summary>
    public bool IsHole => IsHoleUntil(Next);

    /// <summary>
    /// True if the bytes from the current position to <paramref name="end"/> are a punched hole. A hole covers whole records, whereas a
    /// disk loses whole blocks.
    /// </summary>
    public bool IsHoleUntil(long end) => FindNonZero(end) == end && (Position % BlockBytes != 0 || end % BlockBytes != 0);

    /// <summary>Returns the position of the first byte from the current position on that is not zero, or <paramref name="end"/>.</summary>
    public long FindNonZero(long end)
    {
        long position = Position;
        while (position < end && window.From(position, 1) is { IsEmpty: false } bytes)
        {
            int index = bytes.IndexOfAnyExcept((byte)0);
            if (index >= 0)
            {
                return Math.Min(position + index, end);
            }

            position += bytes.Length;
        }

        return Math.Min(position, end);
    }

    /// <summary>Yields each valid batch header, with the scan positioned on that batch.</summary>
    public IEnumerable<BatchHeader> Batches()
    {
        for (ScanStep step = Step(); step != ScanStep.End; step = Step())
        {
            if (step == ScanStep.Record && TryReadBatch(out BatchHeader header))
            {
                yield return header;
            }
        }
    }

    /// <summary>Returns false if the current valid record is not a batch.</summary>
    public bool TryReadBatch(out BatchHeader header)
    {
        header = default;
        return Frame.Kind == RecordKind.Batch && BatchHeader.TryRead(Body, out header);
    }

    public ScanStep Step()
    {
        Position = Next;
        IsFrameGood = false;
        Base = null;
        FoundRecord record = _reader.At(Position);
        if (record.Check == FrameCheck.Good)
        {
            return Framed(record);
        }

        Reason = Position >= window.End ? "the file has no more records after this position" : record.Reason;

        // No record follows a clean-shutdown record, even if stale bytes happen to look like the start of one.
        WasBegun = Frame.Kind != RecordKind.Closed && RecordFrame.Names(record.Bytes, generation);
        Owner = record.Bytes.Length >= RecordFrame.Bytes ? RecordFrame.PartitionOf(record.Bytes) : default;
        Next = _reader.FindFrame(Position + RecordFrame.Alignment, out _);
        return Next < window.End ? ScanStep.Damage : ScanStep.End;
    }

    /// <summary>Handles a valid frame header, whose length locates the next record even if the body is corrupt.</summary>
    private ScanStep Framed(in FoundRecord record)
    {
        Frame = record.Frame;
        Next = Position + Frame.PaddedBytes;
        if (record.IsGood)
        {
            return ScanStep.Record;
        }

        IsFrameGood = true;
        WasBegun = true;
        Owner = Frame.Partition;
        Reason = record.Reason;
        long first = BinaryPrimitives.ReadInt64BigEndian(record.Bytes[RecordFrame.Bytes..]);
        Base = first >= 0 ? new Offset(first) : null;
        return ScanStep.Damage;
    }
}
