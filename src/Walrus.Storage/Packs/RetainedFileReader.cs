using Walrus.Storage.Files;
using Walrus.Storage.Files.Caching;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Reads one partition's batches from a journal file that is kept as long-term storage, where they are mixed with other partitions'
/// batches. A separate index file (the pack) locates them. Thread-safe. Does not own the files.
/// </summary>
internal sealed class RetainedFileReader(IReadOnlyFile pack, IReadOnlyFile retained, PackIndexes indexes, int rows, BlockCache? cache)
{
    private const int PageBytes = 4096;

    private readonly WeakReference<PackIndexItem[]>?[] _stretches = new WeakReference<PackIndexItem[]>?[rows];
    private readonly RunCache?[] _runCaches = new RunCache?[rows];
    private volatile bool _isCacheDistrusted;
    private volatile bool _isInPageCache;

    public IReadOnlyFile File => retained;

    /// <summary>True while the file is presumed to be in the page cache from being written. Reads then do not use direct I/O.</summary>
    public bool IsInPageCache
    {
        get => _isInPageCache;
        set => _isInPageCache = value;
    }

    /// <summary>Verifies that the journal file has the store ID and sequence number that its index file (the pack) expects.</summary>
    public static void CheckHeader(IReadOnlyFile retained, in PackHeader pack)
    {
        Span<byte> block = stackalloc byte[JournalFileHeader.Bytes];
        retained.ReadExactly(0, block);
        HeaderCheck check = JournalFileHeader.TryRead(block, out JournalFileHeader header);
        if (check != HeaderCheck.Good || !Matches(header, retained.Length, pack))
        {
            throw retained.Corrupt(0, check == HeaderCheck.Good
                ? $"this journal file does not match the pack file that indexes it: its header has sequence number {header.Generation} and "
                    + $"size {header.FileBytes} bytes; expected sequence number {pack.Source}"
                : $"the journal file that this pack file refers to has a corrupt header ({check})");
        }
    }

    public static bool Matches(in JournalFileHeader header, long fileBytes, in PackHeader pack) =>
        header.Store == pack.Store && header.Generation == pack.Source && header.FileBytes <= fileBytes;

    /// <summary>Returns the size of a partition's batches before an offset. See <see cref="PackReader.BytesBefore"/>.</summary>
    public long BytesBefore(in PackRun run, int row, Offset offset)
    {
        IEnumerable<PackIndexItem> stretches = StretchesOf(run, row);
        IEnumerable<PackIndexItem> before = offset >= run.Next ? stretches : stretches.TakeWhile(item => item.Base <= offset).SkipLast(1);
        return before.Sum(item => item.Bytes);
    }

    /// <summary>Returns the size of a partition's batches after an offset. See <see cref="PackReader.BytesBehind"/>.</summary>
    public long BytesBehind(in PackRun run, int row, Offset offset) =>
        StretchesOf(run, row).Sum(item => item.Base >= offset ? item.Bytes : 0L);

    /// <summary>
    /// Counts the bytes of one partition's batches between two file positions. See <see cref="PackReader.BytesBetween"/>.
    /// </summary>
    public long BytesBetween(in PackRun run, int row, long from, long to)
    {
        long bytes = 0;
        foreach (ref readonly PackIndexItem stretch in StretchesBetween(run, row, from, to))
        {
            bytes += Math.Min(stretch.End, to) - Math.Max(stretch.Position, from);
        }

        return bytes;
    }

    /// <summary>
    /// Advances a file position past the given bytes of one partition's batches. See <see cref="PackReader.PositionAfter"/>.
    /// </summary>
    public long PositionAfter(in PackRun run, int row, long position, long bytes)
    {
        foreach (ref readonly PackIndexItem stretch in StretchesBetween(run, row, position, run.End))
        {
            long from = Math.Max(position, stretch.Position);
            if (bytes < stretch.End - from)
            {
                return from + bytes;
            }

            bytes -= stretch.End - from;
        }

        return run.End;
    }

    /// <summary>Returns the byte ranges that hold one partition's batches, merging adjacent ranges.</summary>
    public IEnumerable<(long Position, long Bytes)> RangesOf(PackRun run, int row)
    {
        PackIndexItem[] items = StretchesOf(run, row);
        for (int at = 0; at < items.Length;)
        {
            int first = at++;
            while (at < items.Length && items[at].Position == items[at - 1].End)
            {
                at++;
            }

            yield return (items[first].Position, items[at - 1].End - items[first].Position);
        }
    }

    /// <summary>Prefetches part of one partition's batches, skipping pages that hold only other partitions.</summary>
    public void WillNeed(in PackRun run, int row, long from, long to)
    {
        if (FindCache(run, row)?.UsesPageCache(from) == false)
        {
            return; // The block cache prefetches for itself.
        }

        ReadOnlySpan<PackIndexItem> stretches = StretchesBetween(run, row, from, to);
        if (retained.IsCached(MiddleOfLongest(stretches, from, to)))
        {
            return;
        }

        for (int at = 0; at < stretches.Length; at++)
        {
            long begin = Math.Max(from, stretches[at].Position);
            while (at + 1 < stretches.Length && stretches[at + 1].Position - stretches[at].End < PageBytes)
            {
                at++;
            }

            retained.WillNeed(begin, Math.Min(to, stretches[at].End) - begin);
        }
    }

    /// <summary>
    /// Reads and verifies as many of one partition's batches as fit in <paramref name="into"/>, skipping the unrelated records between
    /// them.
    /// </summary>
    public PackBatches ReadBatches(in PackRun run, int row, PackRunWalk walk, long position, Span<byte> into)
    {
        if (FindCache(run, row) is { } cached)
        {
            try
            {
                return ReadBatches(run, row, walk, position, into, cached);
            }
            catch (StoreCorruptException)
            {
                _isCacheDistrusted = true; // The cache would keep returning the bytes of one bad read.
            }
        }

        return ReadBatches(run, row, walk, position, into, cached: null);
    }

    private PackBatches ReadBatches(in PackRun run, int row, PackRunWalk walk, long position, Span<byte> into, CachedFile? cached)
    {
        PackIndexItem[] stretches = StretchesOf(run, row);
        int at = FindStretch(stretches, position);
        int used = 0;
        int batches = 0;
        bool isFull = false;
        try
        {
            while (!isFull && at < stretches.Length)
            {
                int last = at;
                while (last + 1 < stretches.Length
                    && stretches[last + 1].Position == stretches[last].End
                    && stretches[last].End - position < into.Length - used)
                {
                    last++;
                }

                long end = stretches[last].End;
                Span<byte> read = into.Slice(used, (int)Math.Min(into.Length - used, end - position));
                Read(cached, position, read, run.End);
                int stepped = 0;
                while (stepped < read.Length && walk.TryStep(read[stepped..], out int recordBytes))
                {
                    stepped += recordBytes;
                    used += recordBytes;
                    position += recordBytes;
                    batches++;
                }

                isFull = position < end;
                if (isFull && stepped < read.Length && position + (read.Length - stepped) == end)
                {
                    throw retained.Corrupt(
                        position,
                        $"a batch of partition {run.Partition} is corrupt: it extends past the byte range in the pack file's index");
                }

                if (!isFull)
                {
                    at = last + 1;
                    position = at < stretches.Length ? stretches[at].Position : run.End;
                    walk.SkipToPosition(position);
                }
            }
        }
        catch (StoreCorruptException) when (batches > 0)
        {
            // Return the valid batches. The next read reports the corruption.
        }

        int needed = batches == 0 ? walk.PeekPaddedBytes(into) : 0;
        return new PackBatches(into[..used], batches, position, needed);
    }

    private void Read(CachedFile? cached, long position, Span<byte> into, long runEnd)
    {
        if (cached is null)
        {
            retained.ReadExactly(position, into);
        }
        else
        {
            cached.ReadExactly(position, into, runEnd);
        }
    }

    /// <summary>Returns a partition's extents as a file of the block cache, or null if the page cache serves them better.</summary>
    private CachedFile? FindCache(in PackRun run, int row)
    {
        if (cache is null || _isCacheDistrusted || _isInPageCache)
        {
            return null;
        }

        if (Volatile.Read(ref _runCaches[row]) is null)
        {
            FileExtents extents = new(RangesOf(run, row));
            CachedFile? file = DirectReadPolicy.Suits(extents, run.Bytes) ? new CachedFile(cache, retained, extents) : null;
            _ = Interlocked.CompareExchange(ref _runCaches[row], new RunCache(file), null);
        }

        return _runCaches[row]!.File;
    }

    /// <summary>
    /// Returns the middle of the longest of the given byte ranges, as the position at which to test whether a partition's data is in the
    /// page cache. The ends of a range are unsuitable, because those pages also hold other partitions' data.
    /// </summary>
    private static long MiddleOfLongest(ReadOnlySpan<PackIndexItem> stretches, long from, long to)
    {
        (long Begin, long Bytes) longest = (from, 0);
        foreach (ref readonly PackIndexItem stretch in stretches)
        {
            long begin = Math.Max(from, stretch.Position);
            long bytes = Math.Min(to, stretch.End) - begin;
            longest = bytes > longest.Bytes ? (begin, bytes) : longest;
        }

        return longest.Begin + (longest.Bytes / 2);
    }

    /// <summary>Returns the contiguous ranges of one partition's batches that overlap the given byte range of the journal file.</summary>
    private ReadOnlySpan<PackIndexItem> StretchesBetween(in PackRun run, int row, long from, long to)
    {
        if (from >= to)
        {
            return [];
        }

        PackIndexItem[] stretches = StretchesOf(run, row);
        int behind = Sorted.Find<PackIndexItem, long>(stretches, to, static (in stretch, at) => stretch.Position < at);
        return stretches.AsSpan(FindStretch(stretches, from)..behind);
    }

    private int FindStretch(PackIndexItem[] stretches, long position)
    {
        int found = Sorted.Find<PackIndexItem, long>(stretches, position, static (in stretch, at) => stretch.End <= at);
        return found < stretches.Length && stretches[found].Position <= position
            ? found
            : throw pack.Corrupt(
                0, $"the pack file's index is corrupt: it has no entry for byte {position} of its journal file");
    }

    /// <summary>Loads the index of the byte ranges that hold one partition's batches, and caches it with a weak reference.</summary>
    private PackIndexItem[] StretchesOf(in PackRun run, int row)
    {
        if (Volatile.Read(ref _stretches[row]) is { } known && known.TryGetTarget(out PackIndexItem[]? stretches))
        {
            return stretches;
        }

        PackRunIndex index = indexes.Read(run);
        stretches = new PackIndexItem[index.Count];
        int count = 0;
        long end = run.Position;
        foreach (PackIndexItem item in index)
        {
            bool startsLate = count == 0 && item.Position != run.Position && !index.IsRebuilt;
            if (item.Position < end || item.Bytes == 0 || item.End > run.End || startsLate)
            {
                throw pack.Corrupt(
                    run.IndexPosition, $"the pack file is corrupt: partition {run.Partition}'s index points outside its data range");
            }

            stretches[count++] = item;
            end = item.End;
        }

        Volatile.Write(ref _stretches[row], new WeakReference<PackIndexItem[]>(stretches));
        return stretches;
    }

    private sealed record RunCache(CachedFile? File);
}
