using Walrus.Storage.Batches;
using Walrus.Storage.Format;
using Walrus.Storage.Inspection;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics.ReadAhead;

namespace Walrus.Storage.Topics;

/// <summary>
/// Reads a partition from the journal and the archived data files without blocking appends. If a checksum fails because the data was moved
/// or deleted concurrently, the read is retried. Otherwise the data is corrupt.
/// </summary>
internal sealed partial class PartitionReader(
    PartitionIndex index,
    TopicName topic,
    ChecksumSeed salt,
    EntryCache cache,
    BatchDecompressor decompressor,
    PackReadAhead ahead,
    RecentReads reads)
{
    /// <summary>How many bytes of adjacent journal records a read copies and verifies at a time. Fits the L2 cache.</summary>
    public const int ReadStretchBytes = 64 * 1024;

    /// <summary>A single-entry read caches the other entries of its batch only if the batch is at most this large.</summary>
    public const int EntryCacheBatchBytesMax = 1024 * 1024;

    /// <summary>Minimum size of a read from a pack (an immutable data file): twice the interval of its sparse index.</summary>
    private const int PackReadBytesMin = 128 * 1024;

    /// <summary>
    /// Reads from an offset. With <paramref name="mayBeCompressed"/>, batches may stay compressed, so their entries cannot be enumerated.
    /// </summary>
    public ReadResult Read(Offset from, int bytesMax, Visibility visibility, bool mayBeCompressed = false)
    {
        while (true)
        {
            PartitionLayout layout = index.View(visibility, out Offset end);
            if (from < index.Start || from > index.End)
            {
                return ReadResult.Nothing(ReadOutcome.OutOfRange, from, index.Start, end);
            }

            if (from >= end)
            {
                return ReadResult.Nothing(ReadOutcome.EndOfLog, from, index.Start, end);
            }

            reads.Note();
            ReadResult? result = FindJournaled(layout, from) is { } run
                ? ReadJournaled(run, from, end, bytesMax, mayBeCompressed)
                : ReadPacked(layout.FindPacked(from), from, end, bytesMax, mayBeCompressed);
            if (result is not null)
            {
                return result;
            }
        }
    }

    /// <summary>Returns the first visible entry at or after the offset. Returns null if there is none or the offset was trimmed.</summary>
    public Entry? ReadNext(Offset at, Visibility visibility)
    {
        TruncationHistory cuts = index.View(visibility, out Offset end).Cuts;
        if (at >= end || at < index.Start)
        {
            return null;
        }

        if (cache.Find(index.Partition, cuts, at) is { } known)
        {
            return known;
        }

        using ReadResult read = Read(at, bytesMax: 1, visibility);
        Entry[] entries = read.FirstEntries(read.Bytes <= EntryCacheBatchBytesMax ? int.MaxValue : 1);
        if (entries.Length > 1 && ReferenceEquals(index.Layout.Cuts, cuts))
        {
            // No truncation happened during the read, so the entries can be cached.
            cache.Keep(index.Partition, cuts, entries);
        }

        return entries is [var first, ..] ? first : null;
    }

    private static JournalRun? FindJournaled(PartitionLayout layout, Offset from)
    {
        for (int i = layout.Journaled.Length - 1; i >= 0; i--)
        {
            if (from >= layout.Journaled[i].First)
            {
                return from < layout.Journaled[i].Next ? layout.Journaled[i] : null;
            }
        }

        return null;
    }

    /// <summary>
    /// Reads batches from a journal file. Returns null if the file was recycled concurrently, in which case the caller retries.
    /// </summary>
    private ReadResult? ReadJournaled(JournalRun run, Offset from, Offset end, int bytesMax, bool mayBeCompressed)
    {
        ReadOnlySpan<BatchSlot> slots = run.Slots;
        int first = JournalRun.Find(slots, from);
        int last = first;
        int bytes = 0;
        while (last < slots.Length && slots[last].Base < end)
        {
            int padded = RecordFrame.PaddedBytes(slots[last].RecordBytes);
            if (last > first && bytes + padded > bytesMax)
            {
                break;
            }

            bytes += padded;
            last++;
            if (slots[last - 1].IsCut)
            {
                // Stop after a partly truncated batch. Its bytes still hold the removed entries, whose offsets the next batch reuses.
                break;
            }
        }

        byte[] buffer = BytePool.Rent(bytes);
        int at = 0;
        int intact = first;
        while (intact < last)
        {
            ReadOnlySpan<BatchSlot> stretch = Stretch(slots[intact..last]);
            int good = CopyChecked(run.File, stretch, buffer.AsSpan(at, BytesOf(stretch)));
            at += BytesOf(stretch[..good]);
            intact += good;
            if (good < stretch.Length)
            {
                break;
            }
        }

        if (intact > first)
        {
            // Return the valid batches. If an invalid batch follows them, the next read starts at that batch and handles the error.
            Offset next = Offset.Min(slots[intact - 1].Next, end);
            PackBatches batches = new(buffer.AsSpan(0, at), intact - first, next: 0, bytesNeeded: 0);
            if (!PackDecompression.IsNeeded(batches, from, next, mayBeCompressed))
            {
                return ReadResult.Of(buffer, at, from, next, index.Start, end);
            }

            PlainRecords plain = PackDecompression.Decompress(
                decompressor, batches, new BatchLocation(run.File.File.Path, slots[first].Position, topic), from, bytesMax);
            BytePool.Return(buffer);
            return ReadResult.Of(plain.Buffer, plain.Bytes, from, Offset.Min(plain.Next, next), index.Start, end);
        }

        BytePool.Return(buffer);

        // The data reads must complete before checking whether the file is still in use. On ARM, reordered loads could otherwise make a
        // recycled journal file look corrupt.
        Interlocked.MemoryBarrier();
        return index.Layout.FindRun(run.File) is null
            ? null
            : throw new StoreCorruptException(
                run.File.File.Path, slots[first].Position, "a batch does not match its checksum", topic, slots[first].Base)
            {
                Next = slots[first].Next,
            };
    }

    /// <summary>Returns the first batches that are adjacent in the journal file, up to a total size that fits in the CPU cache.</summary>
    private static ReadOnlySpan<BatchSlot> Stretch(ReadOnlySpan<BatchSlot> slots)
    {
        int start = slots[0].Position;
        int count = 1;
        int next = start + RecordFrame.PaddedBytes(slots[0].RecordBytes);
        while (count < slots.Length && slots[count].Position == next && next - start < ReadStretchBytes)
        {
            next += RecordFrame.PaddedBytes(slots[count].RecordBytes);
            count++;
        }

        return slots[..count];
    }

    private static int BytesOf(ReadOnlySpan<BatchSlot> stretch) =>
        stretch.IsEmpty ? 0 : stretch[^1].Position + RecordFrame.PaddedBytes(stretch[^1].RecordBytes) - stretch[0].Position;

    /// <summary>
    /// Copies adjacent batches from a journal file and verifies them. Returns the number of valid batches before the first invalid one.
    /// </summary>
    private int CopyChecked(JournalFile file, ReadOnlySpan<BatchSlot> stretch, Span<byte> into)
    {
        if (!TryCopy(file, stretch[0].Position, into))
        {
            return 0;
        }

        for (int i = 0; i < stretch.Length; i++)
        {
            if (!IsRecordOf(into.Slice(stretch[i].Position - stretch[0].Position, stretch[i].RecordBytes), file.Generation, stretch[i]))
            {
                return i;
            }
        }

        return stretch.Length;
    }

    /// <summary>Copies bytes from a journal file. Returns false if the file was archived and closed concurrently.</summary>
    private bool TryCopy(JournalFile file, int position, Span<byte> into)
    {
        try
        {
            file.Read(position, into);
            return true;
        }
        catch (ObjectDisposedException) when (index.Layout.FindRun(file) is null)
        {
            return false;
        }
    }

    private bool IsRecordOf(ReadOnlySpan<byte> record, Generation generation, in BatchSlot slot) =>
        RecordFrame.TryRead(record, generation, salt.At(slot.Position), record.Length, out FrameHeader frame) == FrameCheck.Good
        && frame.Kind == RecordKind.Batch
        && frame.Partition == index.Partition
        && BatchCheck.VerifyHeader(record[RecordFrame.Bytes..], out BatchHeader header) == BatchFault.None
        && header.BaseOffset == slot.Base;

    /// <summary>
    /// Reads batches from a pack (an immutable data file). Returns null if the data was moved or removed concurrently, in which case the
    /// caller retries.
    /// </summary>
    private ReadResult? ReadPacked(PackedRun? packed, Offset from, Offset end, int bytesMax, bool mayBeCompressed)
    {
        if (packed is null)
        {
            return null;
        }

        // The offset to report if corruption is found.
        Offset intactTo = from;
        long wanted = Math.Max(StoredBytes(packed.Run, bytesMax), PackReadBytesMin);
        byte[] buffer = BytePool.Rent((int)wanted);
        try
        {
            long position = FindPlace(packed, from);
            while (true)
            {
                PackBatches read = ReadBatches(packed, ref position, from, intactTo, buffer);
                if (read.BytesNeeded > 0)
                {
                    PooledBytes.Grow(ref buffer, read.BytesNeeded);
                    continue;
                }

                Invariant.Holds(read.Batches > 0, "a pack file must contain the offsets listed in its footer");
                if (PackDecompression.IsNeeded(read, from, Offset.Min(packed.Next, end), mayBeCompressed))
                {
                    PlainRecords plain = PackDecompression.Decompress(
                        decompressor, read, new BatchLocation(packed.Pack.BatchesPath, position, topic), from, bytesMax);
                    RecordRead(packed, position, packed.Pack.PositionAfter(packed.Run, position, plain.StoredBytes), plain.Next);
                    return ReadResult.Of(plain.Buffer, plain.Bytes, from, Least(plain.Next, packed.Next, end), index.Start, end);
                }

                Offset next = NextOf(read);
                if (next > from)
                {
                    RecordRead(packed, position, read.Next, next);
                    byte[] full = buffer;
                    buffer = [];
                    return ReadResult.Of(full, read.BytesUsed, from, Least(next, packed.Next, end), index.Start, end);
                }

                position = read.Next;
                intactTo = next;
            }
        }
        catch (Exception fault)
            when (fault is StorageException or ObjectDisposedException && (!IsPresent(packed) || from < index.Start))
        {
            // The data was merged into another file or deleted during the read, so this error does not mean corruption.
            return null;
        }
        catch (StoreCorruptException damage) when (damage.Topic is null)
        {
            throw damage.Of(topic, intactTo);
        }
        finally
        {
            PooledBytes.Return(ref buffer);
        }
    }

    /// <summary>A sparse index can lead to a position before <paramref name="from"/>, so this skips the corrupt batches there.</summary>
    private PackBatches ReadBatches(PackedRun packed, scoped ref long position, Offset from, Offset intactTo, byte[] buffer)
    {
        while (true)
        {
            try
            {
                return packed.Pack.ReadBatches(packed.Run, position, buffer.AsSpan());
            }
            catch (StoreCorruptException damage)
            {
                (Offset first, long after) = packed.Pack.FindAfter(packed.Run, position) ?? (packed.Next, packed.Run.End);
                if (first > from)
                {
                    throw damage.Of(topic, intactTo, Offset.Min(first, packed.Next));
                }

                position = after;
            }
        }
    }

    /// <summary>
    /// Limits a read's end offset to the valid end of the file's data and to the log end, because a partly truncated batch can extend past
    /// either.
    /// </summary>
    private static Offset Least(Offset next, Offset ofRun, Offset end) => Offset.Min(next, Offset.Min(ofRun, end));

    /// <summary>Caches the next read position and triggers read-ahead.</summary>
    private void RecordRead(PackedRun packed, long position, long nextPosition, Offset next)
    {
        packed.LastPlace = new PackReadPosition(next, nextPosition);
        long bytesLeftMin = packed.Run.End - nextPosition - packed.Run.Between;
        PackedRun? following = bytesLeftMin < PackReadAhead.ReadAheadBytes ? index.Layout.FindPacked(packed.Next) : null;
        ahead.Note(packed, position, nextPosition, following);
    }

    /// <summary>
    /// Estimates how many stored, possibly compressed, bytes must be read to get <paramref name="bytesMax"/> uncompressed bytes.
    /// </summary>
    private static long StoredBytes(in PackRun run, int bytesMax) =>
        Math.Min(run.PlainBytes == run.Bytes ? bytesMax : (long)(bytesMax * ((double)run.Bytes / run.PlainBytes)), run.Bytes);

    /// <summary>
    /// True if this section of a pack file still belongs to the partition. The memory barrier orders this check after the data reads.
    /// </summary>
    private bool IsPresent(PackedRun packed)
    {
        Interlocked.MemoryBarrier();

        // Also check the log start offset. A trim advances that offset before it updates the layout, and the trimmed data's disk blocks may
        // be freed in between.
        return packed.Next > index.Start && index.Layout.Packed.Contains(packed);
    }

    private static long FindPlace(PackedRun packed, Offset from) =>
        from <= packed.Run.First ? packed.Run.Position
        : packed.LastPlace is { } last && last.Next == from ? last.Position
        : packed.Pack.Seek(packed.Run, from);

    private static Offset NextOf(in PackBatches batches)
    {
        Offset next = default;
        foreach (ReadOnlySpan<byte> batch in batches)
        {
            _ = BatchHeader.TryRead(batch, out BatchHeader header);
            next = header.NextOffset;
        }

        return next;
    }
}
