using Walrus.Storage.Files;
using Walrus.Storage.Files.Caching;
using Walrus.Storage.Format;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Packs;

/// <summary>
/// Reads a pack: an immutable data file in which each partition's batches form one section, called a run. Thread-safe. Verifies the header,
/// footer and trailer at open, and other data on read. A corrupt batch throws <see cref="StoreCorruptException"/>.
/// </summary>
/// <remarks>For an index-only pack, batch positions refer to the retained journal file (<see cref="RetainedFileReader"/>).</remarks>
internal sealed class PackReader : IDisposable
{
    private readonly IReadOnlyFile _file;
    private readonly PackHeader _header;
    private readonly PackRun[] _runs;
    private readonly RetainedFileReader? _retained;

    /// <summary>Null if reads use only the page cache.</summary>
    private volatile CachedFile? _cached;

    private PackReader(IReadOnlyFile file, IReadOnlyFile? retained, in PackHeader header, PackRun[] runs, BlockCache? cache)
    {
        _cached = cache is null || retained is not null ? null : new CachedFile(cache, file);
        _file = file;
        _header = header;
        _runs = runs;
        Indexes = new PackIndexes(file, retained ?? file, header);
        _retained = retained is null ? null : new RetainedFileReader(file, retained, Indexes, runs.Length, cache);
    }

    public PackIndexes Indexes { get; }

    /// <summary>True if <see cref="Runs"/> were derived from the batches, because the header or the footer is corrupt.</summary>
    public bool HasRebuiltFooter { get; private init; }

    public string Path => _file.Path;

    /// <summary>The path of the file that contains the batches.</summary>
    public string BatchesPath => Batches.Path;

    /// <summary>
    /// True if this file holds only an index, and the record batches are in a journal file that is kept as long-term storage.
    /// </summary>
    public bool IsIndexOnly => _retained is not null;

    /// <summary>The size on disk, including any retained journal file.</summary>
    public long FileBytes => _file.Length + (_retained?.File.Length ?? 0);

    public PackId Id => _header.Id;

    /// <summary>The generation (sequence number) of the newest journal file that is archived in this pack.</summary>
    public Generation Source => _header.Source;

    /// <summary>The footer rows, each of which locates one partition's batches in this file. Sorted by partition.</summary>
    public IReadOnlyList<PackRun> Runs => _runs;

    /// <summary>
    /// Opens a pack (an immutable data file) and checks its size and footer CRC against the values recorded in the journal. Takes ownership
    /// of the files only on success. If the pack is only an index, <paramref name="retained"/> is the journal file with its batches.
    /// </summary>
    /// <exception cref="StoreCorruptException">The file is corrupt or is a different pack.</exception>
    public static PackReader Open(
        IReadOnlyFile file,
        StoreIdentity identity,
        PackId id,
        long expectedBytes,
        uint expectedFooterCrc,
        IReadOnlyFile? retained = null,
        BlockCache? cache = null)
    {
        if (file.Length != expectedBytes || expectedBytes < PackHeader.Bytes + PackFooter.HeadBytes + PackTrailer.Bytes)
        {
            throw file.Corrupt(Math.Min(file.Length, expectedBytes), $"the pack has {file.Length} bytes; expected {expectedBytes}");
        }

        PackHeader header = ReadHeader(file, identity, id);
        if (header.RetainedFile is { } number && retained is null)
        {
            throw file.Corrupt(0, $"this pack file refers to records in journal file {number}, which is missing or unreadable");
        }

        if (retained is not null)
        {
            RetainedFileReader.CheckHeader(retained, header);
        }

        return new PackReader(file, retained, header, ReadFooter(file, expectedBytes, expectedFooterCrc, retained?.Length), cache);
    }

    /// <summary>Opens a pack with the rows and indexes that <see cref="FooterRebuild"/> has found. Takes ownership of the files.</summary>
    public static PackReader Rebuilt(
        IReadOnlyFile file,
        IReadOnlyFile? retained,
        in PackHeader header,
        RunBuilder[] runs,
        StoreCorruptException cause,
        BlockCache? cache)
    {
        PackReader reader = new(file, retained, header, [.. runs.Select(static run => run.Run)], cache) { HasRebuiltFooter = true };
        reader.Indexes.Replace(runs, cause);
        return reader;
    }

    /// <summary>Tells whether the retained journal file is still in the page cache from being written.</summary>
    public void NotePageCache(bool isCached) => _retained!.IsInPageCache = isCached;

    /// <summary>Returns a footer row, which locates one partition's batches, by reference to avoid a copy.</summary>
    public ref readonly PackRun RunAt(int row) => ref _runs[row];

    /// <summary>Returns the index of the partition's footer row, or null if this file has no batches of the partition.</summary>
    public int? FindRow(PartitionId partition)
    {
        int found = Sorted.Find<PackRun, PartitionId>(_runs, partition, static (in run, id) => run.Partition < id);
        return found < _runs.Length && _runs[found].Partition == partition ? found : null;
    }

    /// <summary>Returns the footer row that locates the partition's batches, or null if this file has none.</summary>
    public PackRun? FindRun(PartitionId partition) => FindRow(partition) is { } row ? _runs[row] : null;

    /// <summary>
    /// Looks up <paramref name="offset"/> in a partition's sparse index, and returns the file position at or before it. For an offset
    /// beyond the partition's batches in this file, returns their end.
    /// </summary>
    public long Seek(in PackRun run, Offset offset)
    {
        if (offset >= run.Next)
        {
            return run.End;
        }

        long found = run.Position;
        foreach (PackIndexItem item in IndexOf(run))
        {
            if (item.Base > offset)
            {
                break;
            }

            found = item.Position;
        }

        return CheckFound(run, found);
    }

    /// <summary>
    /// Returns the offset at which to start scanning a partition's batches for the first timestamp at or after <paramref name="time"/>.
    /// Returns the end offset of those batches if there is no such timestamp. Timestamps need not be ordered.
    /// </summary>
    public Offset SeekTime(in PackRun run, EntryTimestamp time)
    {
        if (run.MaxTimestamp < time)
        {
            return run.Next;
        }

        foreach (PackIndexItem item in IndexOf(run))
        {
            if (item.MaxTimestamp >= time)
            {
                return CheckFound(run, item.Base);
            }
        }

        return run.First;
    }

    /// <summary>
    /// Returns the last indexed offset within the first <paramref name="bytes"/> bytes of a partition's batches in this file.
    /// </summary>
    public Offset SeekBytes(in PackRun run, long bytes)
    {
        Offset found = run.First;
        long before = 0;
        foreach (PackIndexItem item in IndexOf(run))
        {
            if ((IsIndexOnly ? before : item.Position - run.Position) > bytes)
            {
                break;
            }

            found = item.Base;
            before += item.Bytes;
        }

        return CheckFound(run, found);
    }

    /// <summary>
    /// Returns the size of a partition's batches in this file before an offset, measured to the index position that <see cref="Seek"/>
    /// finds.
    /// </summary>
    public long BytesBefore(in PackRun run, Offset offset) =>
        _retained?.BytesBefore(run, RowOf(run), offset) ?? Seek(run, offset) - run.Position;

    /// <summary>
    /// Returns the size of a partition's batches in this file after an offset, measured from the index position that
    /// <see cref="SeekBehind"/> finds.
    /// </summary>
    public long BytesBehind(in PackRun run, Offset offset) =>
        _retained?.BytesBehind(run, RowOf(run), offset) ?? run.End - SeekBehind(run, offset);

    /// <summary>Counts the bytes of one partition's batches between two file positions, excluding other records in between.</summary>
    public long BytesBetween(in PackRun run, long from, long to) => _retained?.BytesBetween(run, RowOf(run), from, to) ?? to - from;

    /// <summary>Advances a file position past <paramref name="bytes"/> of one partition's batches, at most to their end.</summary>
    public long PositionAfter(in PackRun run, long position, long bytes) =>
        _retained?.PositionAfter(run, RowOf(run), position, bytes) ?? Math.Min(position + bytes, run.End);

    /// <summary>Returns the contiguous byte ranges that hold one partition's batches in the file <see cref="BatchesPath"/>.</summary>
    public IEnumerable<(long Position, long Bytes)> RangesOf(PackRun run) =>
        _retained?.RangesOf(run, RowOf(run)) ?? [(run.Position, run.Bytes)];

    /// <summary>
    /// Reads and verifies as many of one partition's records as fit in <paramref name="into"/>, and may overwrite all of that buffer. Stops
    /// before a corrupt record, or throws if the first record is corrupt. If no record fits, the result gives the required size in
    /// <see cref="PackBatches.BytesNeeded"/>.
    /// </summary>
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
            Batches.ReadExactly(position, peek);
            return new PackBatches(default, 0, position, walk.PeekPaddedBytes(peek));
        }

        if (_retained is not null)
        {
            return _retained.ReadBatches(run, RowOf(run), walk, position, into);
        }

        Span<byte> read = into[..(int)Math.Min(into.Length, run.End - position)];
        CachedFile? cached = _cached;
        if (cached is not null)
        {
            cached.ReadExactly(position, read, run.End);
        }
        else
        {
            _file.ReadExactly(position, read);
        }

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
        catch (StoreCorruptException) when (cached is not null)
        {
            _cached = null; // The cache would keep returning the bytes of one bad read.
            return ReadBatches(run, position, into);
        }
        catch (StoreCorruptException) when (batches > 0)
        {
            // Return the valid batches. The next read reports the corruption.
        }

        int needed = batches == 0 ? walk.PeekPaddedBytes(read) : 0;
        return new PackBatches(read[..used], batches, position + used, needed);
    }

    /// <summary>Returns a partition's first valid batch after a corrupt one, or null if this file has none.</summary>
    public (Offset First, long Position)? FindAfter(PackRun run, long corrupt)
    {
        using TolerantWindow window = new(Batches, run.End, CancellationToken.None);
        RecordScan scan = new(window, corrupt, Source, _header.Salts);
        foreach (BatchHeader batch in scan.Batches())
        {
            if (scan.Position > corrupt && scan.Frame.Partition == run.Partition)
            {
                return (batch.BaseOffset, scan.Position);
            }
        }

        return null;
    }

    /// <summary>
    /// Prefetches one partition's batches from byte <paramref name="from"/> to byte <paramref name="to"/>, relative to
    /// <paramref name="position"/>. Ignores errors.
    /// </summary>
    public void WillNeed(in PackRun run, long position, long from, long to)
    {
        try
        {
            long first = PositionAfter(run, position, from);
            long end = PositionAfter(run, first, to - from);
            if (first < end && _retained is not null)
            {
                _retained.WillNeed(run, RowOf(run), first, end);
            }
            else if (first < end && _cached?.UsesPageCache(first) != false && !_file.IsCached(end - 1))
            {
                _file.WillNeed(first, end - first);
            }
        }
        catch (Exception fault) when (fault is StorageException or ObjectDisposedException)
        {
            // The index is corrupt or the pack was deleted. The actual read handles that.
        }
    }

    public void Dispose()
    {
        _file.Dispose();
        _retained?.File.Dispose();
    }

    private IReadOnlyFile Batches => _retained?.File ?? _file;

    private static PackHeader ReadHeader(IReadOnlyFile file, StoreIdentity identity, PackId id)
    {
        Span<byte> block = stackalloc byte[PackHeader.Bytes];
        file.ReadExactly(0, block);
        HeaderCheck check = PackHeader.TryRead(block, out PackHeader header);
        string? reason = check switch
        {
            not HeaderCheck.Good => $"the pack file's header block is corrupt ({check})",
            _ when header.Store != identity => $"the pack file belongs to store {header.Store.Id}, not to {identity.Id}",
            _ when header.Id != id => $"the pack file's header has id {header.Id}; expected {id}",
            _ => null,
        };
        return reason is null ? header : throw file.Corrupt(0, reason);
    }

    private static PackRun[] ReadFooter(IReadOnlyFile file, long fileBytes, uint expectedFooterCrc, long? retainedBytes)
    {
        long trailerPosition = fileBytes - PackTrailer.Bytes;
        Span<byte> end = stackalloc byte[PackTrailer.Bytes];
        file.ReadExactly(trailerPosition, end);
        if (!PackTrailer.TryRead(end, out PackTrailer trailer)
            || trailer.FooterCrc != expectedFooterCrc
            || trailer.FooterPosition < PackHeader.Bytes
            || trailer.FooterBytes < PackFooter.HeadBytes
            || trailer.FooterPosition != trailerPosition - trailer.FooterBytes)
        {
            throw file.Corrupt(trailerPosition, "the pack file's trailer is corrupt or does not match the journal");
        }

        // The allocation is limited by the file size, which was checked against the journal.
        byte[] footer = new byte[trailer.FooterBytes];
        file.ReadExactly(trailer.FooterPosition, footer);
        if (Crc32C.Compute(footer) != trailer.FooterCrc)
        {
            throw file.Corrupt(trailer.FooterPosition, "the checksum of the pack file's footer does not match");
        }

        return PackFooter.TryDecode(footer, trailer.FooterPosition, retainedBytes)
            ?? throw file.Corrupt(trailer.FooterPosition, "the pack's footer is inconsistent");
    }

    /// <summary>
    /// Returns the first file position in a partition's sparse index whose base offset is at or after <paramref name="offset"/>, or the end
    /// of the partition's batches.
    /// </summary>
    private long SeekBehind(in PackRun run, Offset offset)
    {
        foreach (PackIndexItem item in IndexOf(run))
        {
            if (item.Base >= offset)
            {
                return item.Position == run.End ? run.End : CheckFound(run, item.Position);
            }
        }

        return run.End;
    }

    private PackRunIndex IndexOf(in PackRun run) => Indexes.Read(run);

    private int RowOf(in PackRun run) =>
        FindRow(run.Partition)
        ?? throw new InvalidOperationException("Internal error: an index entry of one pack file was used to read another pack file.");

    private long CheckFound(in PackRun run, long found) =>
        found >= run.Position && found < run.End && found % RecordFrame.Alignment == 0
            ? found
            : throw _file.Corrupt(
                run.IndexPosition, $"the pack file is corrupt: partition {run.Partition}'s index points outside its data range");

    private Offset CheckFound(in PackRun run, Offset found) =>
        found >= run.First && found < run.Next
            ? found
            : throw _file.Corrupt(run.IndexPosition, $"partition {run.Partition}'s index contains out-of-range offsets");
}
