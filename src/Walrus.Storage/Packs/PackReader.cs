using System.Buffers;
using Walrus.Storage.Files;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Reads a published pack. Opening checks header, trailer and footer; indexes and batches are checked when they are read. Anything that is not
/// as it was written throws <see cref="StoreCorruptException"/> with file and position, never a short answer. Any number of threads may read
/// at a time: there is no state but the open files.
/// </summary>
/// <remarks>
/// The batches of a kept journal file lie there as they were appended, those of its partitions among one another; the pack beside it has their indexes. This is transparent
/// to readers: positions are those of the file that has the batches, and <see cref="ReadBatches"/> goes from one stretch of the run to the next.
/// </remarks>
internal sealed class PackReader : IDisposable
{
    private readonly IReadOnlyFile _file;
    private readonly PackHeader _header;
    private readonly PackRun[] _runs;
    private readonly IReadOnlyFile? _kept;
    private readonly WeakReference<PackIndexItem[]>?[] _stretches;

    private PackReader(IReadOnlyFile file, IReadOnlyFile? kept, in PackHeader header, PackRun[] runs)
    {
        _file = file;
        _kept = kept;
        _header = header;
        _runs = runs;
        _stretches = kept is null ? [] : new WeakReference<PackIndexItem[]>?[runs.Length];
    }

    /// <summary>Where the file is.</summary>
    public string Path => _file.Path;

    /// <summary>Where the batches are: in the pack itself, or in a kept journal file.</summary>
    public string BatchesPath => Batches.Path;

    /// <summary>Whether the batches lie in a kept journal file.</summary>
    public bool IsKept => _kept is not null;

    /// <summary>Bytes of the file, and of the kept journal file.</summary>
    public long FileBytes => _file.Length + (_kept?.Length ?? 0);

    /// <summary>The pack's number.</summary>
    public PackId Id => _header.Id;

    /// <summary>The journal generation that it stands for.</summary>
    public Generation Source => _header.Source;

    /// <summary>Sorted by partition.</summary>
    public IReadOnlyList<PackRun> Runs => _runs;

    /// <summary>
    /// Opens the pack that the journal says was published. Takes over <paramref name="file"/> when it returns; when it throws, the file is still
    /// the caller's.
    /// </summary>
    /// <param name="file">The pack.</param>
    /// <param name="identity">The store's.</param>
    /// <param name="id">The pack's number.</param>
    /// <param name="expectedBytes">The length that was published.</param>
    /// <param name="expectedFooterCrc">The footer's checksum that was published.</param>
    /// <param name="openKept">Opens the kept journal file of a number, for a pack whose batches lie there.</param>
    /// <exception cref="StoreCorruptException">The file is not that pack, or not intact.</exception>
    public static PackReader Open(
        IReadOnlyFile file, StoreIdentity identity, PackId id, long expectedBytes, uint expectedFooterCrc, Func<int, IReadOnlyFile>? openKept = null)
    {
        if (file.Length != expectedBytes || expectedBytes < PackHeader.Bytes + PackFooter.HeadBytes + PackTrailer.Bytes)
        {
            throw Corrupt(file, Math.Min(file.Length, expectedBytes), $"the pack has {file.Length} bytes, {expectedBytes} were published");
        }

        PackHeader header = ReadHeader(file, identity, id);
        IReadOnlyFile? kept = header.KeptFile is not { } number ? null
            : openKept?.Invoke(number) ?? throw Corrupt(file, 0, $"the pack's batches are in journal file {number}, which is not available");
        try
        {
            if (kept is not null)
            {
                CheckKept(kept, header);
            }

            return new PackReader(file, kept, header, ReadFooter(file, expectedBytes, expectedFooterCrc, kept?.Length));
        }
        catch
        {
            kept?.Dispose();
            throw;
        }
    }

    /// <summary>One of <see cref="Runs"/>, without a copy.</summary>
    public ref readonly PackRun RunAt(int row) => ref _runs[row];

    /// <summary>The row of the partition's run, or null when the pack has none.</summary>
    public int? FindRow(PartitionId partition)
    {
        int low = 0;
        int high = _runs.Length;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (_runs[middle].Partition < partition)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low < _runs.Length && _runs[low].Partition == partition ? low : null;
    }

    /// <summary>The partition's run, or null when the pack has none.</summary>
    public PackRun? FindRun(PartitionId partition) => FindRow(partition) is { } row ? _runs[row] : null;

    /// <summary>
    /// The position of a batch that holds <paramref name="offset"/> or lies before it, at most about
    /// <see cref="Limits.PackIndexStrideBytes"/> before; the run's end for an offset past the run. One read, of the run's index.
    /// </summary>
    public long Seek(in PackRun run, Offset offset)
    {
        if (offset >= run.Next)
        {
            return run.End;
        }

        long found = run.Position;
        byte[] index = RentIndex(run);
        try
        {
            SpanReader reader = new(index.AsSpan(0, (int)run.IndexBytes));
            for (int i = 0; i < run.IndexItems && PackIndexItem.Read(ref reader, IsKept) is var item && item.Base <= offset; i++)
            {
                found = item.Position;
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(index);
        }

        return CheckFound(run, found);
    }

    /// <summary>
    /// The position of a batch from which on all entries lie at or behind <paramref name="offset"/>; at most about
    /// <see cref="Limits.PackIndexStrideBytes"/> later than the first such batch, and the run's end when the index knows none. One read, of the run's
    /// index.
    /// </summary>
    public long SeekBehind(in PackRun run, Offset offset)
    {
        long found = run.End;
        byte[] index = RentIndex(run);
        try
        {
            SpanReader reader = new(index.AsSpan(0, (int)run.IndexBytes));
            for (int i = 0; i < run.IndexItems; i++)
            {
                PackIndexItem item = PackIndexItem.Read(ref reader, IsKept);
                if (item.Base >= offset)
                {
                    found = item.Position;
                    break;
                }
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(index);
        }

        return found == run.End ? found : CheckFound(run, found);
    }

    /// <summary>
    /// The offset from which on the first entry of the time <paramref name="time"/> or later is found by walking on; the run's end when every
    /// entry is earlier. Times need not ascend within a run. One read, of the run's index.
    /// </summary>
    public Offset SeekTime(in PackRun run, EntryTimestamp time)
    {
        if (run.MaxTimestamp < time)
        {
            return run.Next;
        }

        Offset found = run.First;
        byte[] index = RentIndex(run);
        try
        {
            SpanReader reader = new(index.AsSpan(0, (int)run.IndexBytes));
            for (int i = 0; i < run.IndexItems; i++)
            {
                PackIndexItem item = PackIndexItem.Read(ref reader, IsKept);
                if (item.MaxTimestamp >= time)
                {
                    found = item.Base;
                    break;
                }
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(index);
        }

        return CheckFound(run, found);
    }

    /// <summary>
    /// The first offset of the stretch that begins <paramref name="bytes"/> or a little less after the run's beginning: with what lies below it,
    /// at most that many bytes go. One read, of the run's index.
    /// </summary>
    public Offset SeekBytes(in PackRun run, long bytes)
    {
        Offset found = run.First;
        byte[] index = RentIndex(run);
        try
        {
            SpanReader reader = new(index.AsSpan(0, (int)run.IndexBytes));
            long before = 0;
            for (int i = 0; i < run.IndexItems && PackIndexItem.Read(ref reader, IsKept) is var item && (IsKept ? before : item.Position - run.Position) <= bytes; i++)
            {
                found = item.Base;
                before += item.Bytes;
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(index);
        }

        return CheckFound(run, found);
    }

    /// <summary>Bytes of the run that lie before the place to which <see cref="Seek"/> leads.</summary>
    public long BytesBefore(in PackRun run, Offset offset)
    {
        if (!IsKept)
        {
            return Seek(run, offset) - run.Position;
        }

        long before = 0;
        long passed = 0;
        foreach (PackIndexItem item in StretchesOf(run))
        {
            before = item.Base <= offset ? passed : before;
            passed += item.Bytes;
        }

        return offset >= run.Next ? passed : before;
    }

    /// <summary>Bytes of the run from the place on to which <see cref="SeekBehind"/> leads.</summary>
    public long BytesBehind(in PackRun run, Offset offset)
    {
        if (!IsKept)
        {
            return run.End - SeekBehind(run, offset);
        }

        long behind = 0;
        foreach (PackIndexItem item in StretchesOf(run))
        {
            behind += item.Base >= offset ? item.Bytes : 0;
        }

        return behind;
    }

    /// <summary>Where the run's batches lie in the file at <see cref="BatchesPath"/>: side by side within each of these ranges.</summary>
    public IEnumerable<(long Position, long Bytes)> RangesOf(PackRun run)
    {
        if (!IsKept)
        {
            yield return (run.Position, run.Bytes);
            yield break;
        }

        PackIndexItem[] items = StretchesOf(run);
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

    /// <summary>
    /// Reads as many whole records from <paramref name="position"/> on as fit into <paramref name="into"/>, at most to the run's end or to
    /// one that is damaged, and checks each; the damage is thrown when it comes first. When not even the first fits, nothing is read and <see cref="PackBatches.BytesNeeded"/> says how much it needs.
    /// </summary>
    /// <param name="run">One of <see cref="Runs"/>.</param>
    /// <param name="position">From <see cref="Seek"/> or <see cref="PackBatches.Next"/>; the run's end reads nothing.</param>
    /// <param name="into">The caller's buffer; overwritten also past the records that the result holds.</param>
    public PackBatches ReadBatches(in PackRun run, long position, Span<byte> into)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(position, run.Position);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(position, run.End);
        if (position == run.End)
        {
            return new PackBatches(default, 0, position, 0);
        }

        PackRunWalk walk = new(Batches.Path, _header, run, position);
        if (into.Length < PackRunWalk.PeekBytes)
        {
            Span<byte> peek = stackalloc byte[PackRunWalk.PeekBytes];
            peek = peek[..(int)Math.Min(PackRunWalk.PeekBytes, run.End - position)];
            ReadExactly(Batches, position, peek);
            return new PackBatches(default, 0, position, walk.PeekPaddedBytes(peek));
        }

        if (IsKept)
        {
            return ReadKept(run, walk, position, into);
        }

        Span<byte> read = into[..(int)Math.Min(into.Length, run.End - position)];
        ReadExactly(_file, position, read);
        int used = 0;
        int batches = 0;
        try
        {
            while (used < read.Length && walk.TryStep(read[used..], out int recordBytes))
            {
                used += recordBytes;
                batches++;
            }
        }
        catch (StoreCorruptException) when (batches > 0)
        {
            // Return the intact part before the damage; the next read fails at it.
        }

        int needed = batches == 0 ? walk.PeekPaddedBytes(read) : 0;
        return new PackBatches(read[..used], batches, position + used, needed);
    }

    /// <summary>These bytes of the file will be read soon. Never fails.</summary>
    public void WillNeed(long position, long bytes) => Batches.WillNeed(position, bytes);

    /// <summary>Closes the files.</summary>
    public void Dispose()
    {
        _file.Dispose();
        _kept?.Dispose();
    }

    private IReadOnlyFile Batches => _kept ?? _file;

    /// <summary>The journal file must be in the use that the pack stands for.</summary>
    private static void CheckKept(IReadOnlyFile kept, in PackHeader pack)
    {
        Span<byte> block = stackalloc byte[JournalFileHeader.Bytes];
        ReadExactly(kept, 0, block);
        HeaderCheck check = JournalFileHeader.TryRead(block, out JournalFileHeader header);
        if (check != HeaderCheck.Good || header.Store != pack.Store || header.Generation != pack.Source || header.FileBytes > kept.Length)
        {
            throw Corrupt(kept, 0, check == HeaderCheck.Good
                ? $"the journal file was kept as generation {pack.Source}, and says that it is generation {header.Generation} with {header.FileBytes} bytes"
                : $"the kept journal file's header is not intact ({check})");
        }
    }

    private static PackHeader ReadHeader(IReadOnlyFile file, StoreIdentity identity, PackId id)
    {
        Span<byte> block = stackalloc byte[PackHeader.Bytes];
        ReadExactly(file, 0, block);
        HeaderCheck check = PackHeader.TryRead(block, out PackHeader header);
        string? reason = check switch
        {
            not HeaderCheck.Good => $"the pack's header block is not intact ({check})",
            _ when header.Store != identity => $"the pack belongs to store {header.Store.Id}, not to {identity.Id}",
            _ when header.Id != id => $"the pack says that it is number {header.Id}, not {id}",
            _ => null,
        };
        return reason is null ? header : throw Corrupt(file, 0, reason);
    }

    private static PackRun[] ReadFooter(IReadOnlyFile file, long fileBytes, uint expectedFooterCrc, long? keptBytes)
    {
        long trailerPosition = fileBytes - PackTrailer.Bytes;
        Span<byte> end = stackalloc byte[PackTrailer.Bytes];
        ReadExactly(file, trailerPosition, end);
        if (!PackTrailer.TryRead(end, out PackTrailer trailer)
            || trailer.FooterCrc != expectedFooterCrc
            || trailer.FooterPosition < PackHeader.Bytes
            || trailer.FooterBytes < PackFooter.HeadBytes
            || trailer.FooterPosition != trailerPosition - trailer.FooterBytes)
        {
            throw Corrupt(file, trailerPosition, "the pack's trailer is not intact, or not the one that was published");
        }

        // No more than the file has, and the journal vouches for the file's length.
        byte[] footer = new byte[trailer.FooterBytes];
        ReadExactly(file, trailer.FooterPosition, footer);
        if (Crc32C.Compute(footer) != trailer.FooterCrc)
        {
            throw Corrupt(file, trailer.FooterPosition, "the checksum of the pack's footer does not match");
        }

        return PackFooter.TryDecode(footer, trailer.FooterPosition, keptBytes)
            ?? throw Corrupt(file, trailer.FooterPosition, "the pack's footer contradicts itself or the file");
    }

    private static void ReadExactly(IReadOnlyFile file, long position, Span<byte> into)
    {
        int read = file.Read(position, into);
        if (read != into.Length)
        {
            throw Corrupt(file, position + read, "the file ends too early");
        }
    }

    private static StoreCorruptException Corrupt(IReadOnlyFile file, long position, string reason) => new(file.Path, position, reason);

    /// <summary>As <see cref="ReadBatches"/>, from one stretch to the next.</summary>
    private PackBatches ReadKept(in PackRun run, PackRunWalk walk, long position, Span<byte> into)
    {
        PackIndexItem[] stretches = StretchesOf(run);
        int at = FindStretch(stretches, position);
        int used = 0;
        int batches = 0;
        bool isFull = false;
        try
        {
            while (!isFull && at < stretches.Length)
            {
                int last = at;
                while (last + 1 < stretches.Length && stretches[last + 1].Position == stretches[last].End && stretches[last].End - position < into.Length - used)
                {
                    last++;
                }

                long end = stretches[last].End;
                Span<byte> read = into.Slice(used, (int)Math.Min(into.Length - used, end - position));
                ReadExactly(_kept!, position, read);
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
                    throw Corrupt(_kept!, position, $"a batch of partition {run.Partition} goes on where the index says that other records lie");
                }

                if (!isFull)
                {
                    at = last + 1;
                    position = at < stretches.Length ? stretches[at].Position : run.End;
                    walk.GoOnAt(position);
                }
            }
        }
        catch (StoreCorruptException) when (batches > 0)
        {
            // Return the intact part before the damage; the next read fails at it.
        }

        int needed = batches == 0 ? walk.PeekPaddedBytes(into) : 0;
        return new PackBatches(into[..used], batches, position, needed);
    }

    private int FindStretch(PackIndexItem[] stretches, long position)
    {
        int low = 0;
        int high = stretches.Length;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (stretches[middle].End <= position)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low < stretches.Length && stretches[low].Position <= position
            ? low
            : throw Corrupt(_file, 0, $"the pack's indexes know no batch at byte {position} of the kept journal file");
    }

    /// <summary>The run's index, kept in memory for as long as nothing else needs that.</summary>
    private PackIndexItem[] StretchesOf(in PackRun run)
    {
        int row = FindRow(run.Partition) ?? throw new InvalidOperationException("A run belongs to the pack that gave it.");
        if (Volatile.Read(ref _stretches[row]) is { } known && known.TryGetTarget(out PackIndexItem[]? stretches))
        {
            return stretches;
        }

        byte[] index = RentIndex(run);
        try
        {
            stretches = new PackIndexItem[run.IndexItems];
            SpanReader reader = new(index.AsSpan(0, (int)run.IndexBytes));
            long end = run.Position;
            for (int i = 0; i < stretches.Length; i++)
            {
                PackIndexItem item = stretches[i] = PackIndexItem.Read(ref reader, IsKept);
                if (item.Position < end || item.Bytes == 0 || item.End > run.End || (i == 0 && item.Position != run.Position))
                {
                    throw Corrupt(_file, run.IndexPosition, $"partition {run.Partition}'s index points outside of its run");
                }

                end = item.End;
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(index);
        }

        Volatile.Write(ref _stretches[row], new WeakReference<PackIndexItem[]>(stretches));
        return stretches;
    }

    private byte[] RentIndex(in PackRun run)
    {
        int bytes = checked((int)run.IndexBytes);
        byte[] index = ArrayPool<byte>.Shared.Rent(bytes);
        try
        {
            ReadExactly(_file, run.IndexPosition, index.AsSpan(0, bytes));
            return Crc32C.Compute(index.AsSpan(0, bytes)) == run.IndexCrc
                ? index
                : throw Corrupt(_file, run.IndexPosition, $"the checksum of partition {run.Partition}'s index does not match");
        }
        catch (StorageException)
        {
            ArrayPool<byte>.Shared.Return(index);
            throw;
        }
    }

    private long CheckFound(in PackRun run, long found) =>
        found >= run.Position && found < run.End && found % RecordFrame.Alignment == 0
            ? found
            : throw Corrupt(_file, run.IndexPosition, $"partition {run.Partition}'s index points outside of its run");

    private Offset CheckFound(in PackRun run, Offset found) =>
        found >= run.First && found < run.Next
            ? found
            : throw Corrupt(_file, run.IndexPosition, $"partition {run.Partition}'s index names offsets outside of its run");
}
