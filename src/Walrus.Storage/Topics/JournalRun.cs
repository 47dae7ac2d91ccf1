using System.Runtime.InteropServices;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>
/// Indexes one partition's batches in one journal file. Single writer, lock-free readers. Holds at least one batch by the time readers can
/// see it.
/// </summary>
/// <param name="file">The journal file.</param>
/// <param name="first">
/// The log end offset before the first batch was added. Any offset gap before that batch counts as part of this file.
/// </param>
/// <param name="countExpected">A capacity hint.</param>
internal sealed class JournalRun(JournalFile file, Offset first, int countExpected = 0)
{
    private const int CountMin = 4;

    private BatchSlot[] _slots = new BatchSlot[Math.Max(CountMin, countExpected + (countExpected / 8))];
    private int _count;
    private long _bytes;
    private long _holes;
    private Offset _next = first;

    public JournalFile File { get; } = file;

    /// <summary>The first offset of the partition that this journal file covers, including any offset gap before its first batch.</summary>
    public Offset First { get; } = first;

    /// <summary>The offset after the last entry.</summary>
    public Offset Next => Slots is [.., var last] ? last.Next : First;

    /// <summary>The number of offsets without an entry. Approximate after truncation.</summary>
    public long Holes => Volatile.Read(ref _holes);

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>An immutable snapshot of the batches added so far.</summary>
    public ReadOnlySpan<BatchSlot> Slots
    {
        get
        {
            // Read the count before the array, so that the array has at least that many slots.
            int count = Volatile.Read(ref _count);
            return Volatile.Read(ref _slots).AsSpan(0, count);
        }
    }

    /// <summary>Adds a batch. <paramref name="holes"/> is the number of its offsets that have no entry.</summary>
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
    /// Returns a copy truncated to <paramref name="end"/>, or null if it would be empty. Current readers keep the original.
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

    /// <summary>
    /// Returns the index of the batch that contains <paramref name="offset"/>, or of the first batch after that offset. Returns the number
    /// of slots if there is no such batch.
    /// </summary>
    public static int Find(ReadOnlySpan<BatchSlot> slots, Offset offset) =>
        Sorted.Find(slots, offset, static (in slot, at) => slot.Next <= at);
}

/// <summary>The location of a batch in a journal file.</summary>
/// <param name="Base">The base offset.</param>
/// <param name="Span">The number of offsets that the batch covers, including gaps but not truncated offsets.</param>
/// <param name="Position">The record's byte position.</param>
/// <param name="RecordBytes">The record size, including the frame header but not padding.</param>
/// <param name="MaxTimestamp">The maximum timestamp.</param>
[StructLayout(LayoutKind.Auto)] // Lets IsCut fill padding bytes. Size matters: every batch in the journal has a slot.
internal readonly record struct BatchSlot(Offset Base, int Span, int Position, int RecordBytes, EntryTimestamp MaxTimestamp)
{
    /// <summary>True if the batch was partly truncated. Entries from <see cref="Next"/> on must not be read.</summary>
    public bool IsCut { get; init; }

    /// <summary>The offset after the batch's last entry.</summary>
    public Offset Next => Base + Span;
}
