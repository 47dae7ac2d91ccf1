using System.Runtime.InteropServices;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>
/// The batches of one partition in one journal file, in order. The committer adds; readers look without a lock: they see a prefix. Never empty once others see
/// it.
/// </summary>
/// <param name="file">The file.</param>
/// <param name="first">Where the partition ended before: a hole in front of the first batch belongs to this run.</param>
/// <param name="countExpected">How many batches there may be: as many as in the file before, so that the index seldom has to grow.</param>
internal sealed class JournalRun(JournalFile file, Offset first, int countExpected = 0)
{
    private const int CountMin = 4;

    private BatchSlot[] _slots = new BatchSlot[Math.Max(CountMin, countExpected + (countExpected / 8))];
    private int _count;
    private long _bytes;
    private long _holes;
    private Offset _next = first;

    public JournalFile File { get; } = file;

    /// <summary>The first offset that the run answers for.</summary>
    public Offset First { get; } = first;

    /// <summary>The offset after the last entry.</summary>
    public Offset Next => Slots is [.., var last] ? last.Next : First;

    /// <summary>Offsets from <see cref="First"/> to <see cref="Next"/> that have no entry; of a run that was cut, about.</summary>
    public long Holes => Volatile.Read(ref _holes);

    /// <summary>Bytes of its records.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>The batches so far. The array behind it may be longer and is never changed below its count.</summary>
    public ReadOnlySpan<BatchSlot> Slots
    {
        get
        {
            // The count is read first: the array read after it holds at least that many.
            int count = Volatile.Read(ref _count);
            return Volatile.Read(ref _slots).AsSpan(0, count);
        }
    }

    /// <summary>Adds a batch, of whose offsets <paramref name="holes"/> have no entry.</summary>
    public void Add(in BatchSlot slot, int holes = 0)
    {
        long before = slot.Base - _next;
        if (before + holes > 0)
        {
            Volatile.Write(ref _holes, _holes + before + holes);
        }

        if (_count == _slots.Length)
        {
            var larger = new BatchSlot[_slots.Length * 2];
            _slots.CopyTo(larger, 0);
            Volatile.Write(ref _slots, larger);
        }

        _slots[_count] = slot;
        Volatile.Write(ref _bytes, _bytes + RecordFrame.PaddedBytes(slot.RecordBytes));
        _next = slot.Next;
        Volatile.Write(ref _count, _count + 1);
    }

    /// <summary>
    /// The run without what lies at or beyond <paramref name="end"/>, to which batches from there on may be added; null when nothing is left. This one stays as
    /// it is for its current readers.
    /// </summary>
    public JournalRun? CutTo(Offset end)
    {
        ReadOnlySpan<BatchSlot> slots = Slots;
        int whole = Find(slots, end);
        if (whole == slots.Length)
        {
            return this;
        }

        File.WasCut = true;
        bool isThroughBatch = slots[whole].Base < end;
        if (whole == 0 && !isThroughBatch)
        {
            return null;
        }

        var kept = new JournalRun(File, First, whole + 1);
        foreach (ref readonly BatchSlot slot in slots[..whole])
        {
            kept.Add(slot);
        }

        if (isThroughBatch)
        {
            kept.Add(slots[whole] with { Span = (int)(end - slots[whole].Base), IsCut = true });
        }

        kept._holes = Math.Min(Holes, end - First);
        return kept;
    }

    /// <summary>The index of the batch that holds <paramref name="offset"/>, or of the first one after it; the count when there is none.</summary>
    public static int Find(ReadOnlySpan<BatchSlot> slots, Offset offset) => Sorted.Find(slots, offset, static (in slot, at) => slot.Next <= at);
}

/// <summary>Where one batch lies in a journal file.</summary>
/// <param name="Base">Offset of its first entry.</param>
/// <param name="Span">Offsets of it that count, from the first entry to the last; some may have no entry.</param>
/// <param name="Position">Byte position of its record (frame first) in the file.</param>
/// <param name="RecordBytes">Bytes of the record, frame included, padding excluded.</param>
/// <param name="MaxTimestamp">The latest time in it.</param>
[StructLayout(LayoutKind.Auto)] // The flag goes where there was a hole: there is one slot for every batch of the ring.
internal readonly record struct BatchSlot(Offset Base, int Span, int Position, int RecordBytes, EntryTimestamp MaxTimestamp)
{
    /// <summary>True when a cut went through it: the stored batch continues past <see cref="Next"/>, and that part must not be read.</summary>
    public bool IsCut { get; init; }

    /// <summary>The offset after its last entry.</summary>
    public Offset Next => Base + Span;
}
