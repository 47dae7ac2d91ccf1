using System.Buffers.Binary;
using Walrus.Storage.Batches;
using Walrus.Storage.Format;
using Walrus.Storage.Recovery;

namespace Walrus.Storage.Inspection;

/// <summary>What <see cref="RecordScan.Step"/> came to.</summary>
internal enum ScanStep
{
    /// <summary>A record whose checksums are right.</summary>
    Record,

    /// <summary>Bytes that are no valid record, with valid ones, or a known length, behind them.</summary>
    Damage,

    /// <summary>No valid record from here on.</summary>
    End,
}

/// <summary>
/// Walks the records of one generation, in a journal file or a pack, and goes on behind what is damaged: where the frame can be believed at the
/// record's end, else at the next place where a valid frame stands. Total: any bytes lead to <see cref="ScanStep.End"/>. With a check of entries a
/// batch must also parse to its last entry.
/// </summary>
internal sealed class RecordScan(ByteWindow window, long from, Generation generation, RecordSalt salt, EntryCheck? entries = null)
{
    private readonly RecordReader _reader = new(window, generation, salt, entries);

    /// <summary>Where the present record, damage or end begins.</summary>
    public long Position { get; private set; } = from;

    /// <summary>Where the scan goes on.</summary>
    public long Next { get; private set; } = from;

    /// <summary>The present record's frame; of damage only when <see cref="IsFrameGood"/>.</summary>
    public FrameHeader Frame { get; private set; }

    /// <summary>Of damage and of the end: the frame is believable, what it frames is not.</summary>
    public bool IsFrameGood { get; private set; }

    /// <summary>Of damage and of the end: the partition that the bytes name, believable only with <see cref="IsFrameGood"/>.</summary>
    public PartitionId Owner { get; private set; }

    /// <summary>Of damage with a believable frame of a batch: its first offset.</summary>
    public Offset? Base { get; private set; }

    /// <summary>Of damage and of the end: what is wrong.</summary>
    public string Reason { get; private set; } = string.Empty;

    /// <summary>At the end: a record of this generation was begun here.</summary>
    public bool WasBegun { get; private set; }

    /// <summary>What the frame frames. Valid until the next step.</summary>
    public ReadOnlySpan<byte> Body => window.From(Position, Frame.Length)[RecordFrame.Bytes..Frame.Length];

    /// <summary>False when bytes between the present record and the next are not zero, as they should be.</summary>
    public bool IsPaddingZero
    {
        get
        {
            ReadOnlySpan<byte> bytes = window.From(Position, Frame.PaddedBytes);
            return !bytes[Math.Min(Frame.Length, bytes.Length)..Math.Min(Frame.PaddedBytes, bytes.Length)].ContainsAnyExcept((byte)0);
        }
    }

    /// <summary>Goes to the end, past whatever else there is; the scan stands at each whole batch while its header is looked at.</summary>
    public IEnumerable<BatchHeader> Batches()
    {
        for (ScanStep step = Step(); step != ScanStep.End; step = Step())
        {
            if (step == ScanStep.Record && Frame.Kind == RecordKind.Batch && BatchHeader.TryRead(Body, out BatchHeader header))
            {
                yield return header;
            }
        }
    }

    /// <summary>Goes on.</summary>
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

        Reason = Position >= window.End ? "the records end here" : record.Reason;

        // Nothing is written behind the record of an orderly close: a number of an older use may be the same by chance.
        WasBegun = Frame.Kind != RecordKind.Closed && RecordFrame.Names(record.Bytes, generation);
        Owner = record.Bytes.Length >= RecordFrame.Bytes ? RecordFrame.PartitionOf(record.Bytes) : default;
        Next = _reader.FindFrame(Position + RecordFrame.Alignment, out _);
        return Next < window.End ? ScanStep.Damage : ScanStep.End;
    }

    /// <summary>A frame that can be believed: whatever it frames, the next record begins at its end.</summary>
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

/// <summary>Damage as the survey meets it, before it is known whose the data is. The same fields as <see cref="StoreDamage"/>.</summary>
internal sealed record FoundDamage(string Path, long Position, string Reason, PartitionId? Owner = null, Offset? Offset = null);
