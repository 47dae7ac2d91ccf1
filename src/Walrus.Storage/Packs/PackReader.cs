using Walrus.Storage.Files;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Reads a published pack. Opening checks header, trailer and footer; indexes and batches are checked when they are read. Anything that is not
/// as it was written throws <see cref="StoreCorruptException"/> with file and position, never a short answer. Any number of threads may read
/// at a time: there is no state but the open files.
/// </summary>
/// <remarks>
/// A pack may have only the indexes of batches that lie in a kept journal file (<see cref="KeptFileReader"/>). This is transparent to readers: positions are
/// those of the file that has the batches.
/// </remarks>
internal sealed class PackReader : IDisposable
{
    private readonly IReadOnlyFile _file;
    private readonly PackHeader _header;
    private readonly PackRun[] _runs;
    private readonly KeptFileReader? _kept;

    private PackReader(IReadOnlyFile file, IReadOnlyFile? kept, in PackHeader header, PackRun[] runs)
    {
        _file = file;
        _header = header;
        _runs = runs;
        _kept = kept is null ? null : new KeptFileReader(file, kept, runs.Length);
    }

    /// <summary>Where the file is.</summary>
    public string Path => _file.Path;

    /// <summary>Where the batches are: in the pack itself, or in a kept journal file.</summary>
    public string BatchesPath => Batches.Path;

    /// <summary>Whether the batches lie in a kept journal file.</summary>
    public bool IsKept => _kept is not null;

    /// <summary>Bytes of the file, and of the kept journal file.</summary>
    public long FileBytes => _file.Length + (_kept?.File.Length ?? 0);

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
            throw file.Corrupt(Math.Min(file.Length, expectedBytes), $"the pack has {file.Length} bytes, {expectedBytes} were published");
        }

        PackHeader header = ReadHeader(file, identity, id);
        IReadOnlyFile? kept = header.KeptFile is not { } number ? null
            : openKept?.Invoke(number) ?? throw file.Corrupt(0, $"the pack's batches are in journal file {number}, which is not available");
        try
        {
            if (kept is not null)
            {
                KeptFileReader.CheckHeader(kept, header);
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
        int found = Sorted.Find<PackRun, PartitionId>(_runs, partition, static (in run, id) => run.Partition < id);
        return found < _runs.Length && _runs[found].Partition == partition ? found : null;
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
    /// The offset from which on the first entry of the time <paramref name="time"/> or later is found by walking on; the run's end when every
    /// entry is earlier. Times need not ascend within a run. One read, of the run's index.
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
    /// The first offset of the stretch that begins <paramref name="bytes"/> or a little less after the run's beginning: with what lies below it,
    /// at most that many bytes go. One read, of the run's index.
    /// </summary>
    public Offset SeekBytes(in PackRun run, long bytes)
    {
        Offset found = run.First;
        long before = 0;
        foreach (PackIndexItem item in IndexOf(run))
        {
            if ((IsKept ? before : item.Position - run.Position) > bytes)
            {
                break;
            }

            found = item.Base;
            before += item.Bytes;
        }

        return CheckFound(run, found);
    }

    /// <summary>Bytes of the run that lie before the place to which <see cref="Seek"/> leads.</summary>
    public long BytesBefore(in PackRun run, Offset offset) =>
        _kept?.BytesBefore(run, RowOf(run), offset) ?? Seek(run, offset) - run.Position;

    /// <summary>Bytes of the run from the place on to which <see cref="SeekBehind"/> leads.</summary>
    public long BytesBehind(in PackRun run, Offset offset) =>
        _kept?.BytesBehind(run, RowOf(run), offset) ?? run.End - SeekBehind(run, offset);

    /// <summary>The run's own bytes between two of its positions.</summary>
    public long BytesBetween(in PackRun run, long from, long to) => _kept?.BytesBetween(run, RowOf(run), from, to) ?? to - from;

    /// <summary>Where the run goes on after <paramref name="bytes"/> of its own from <paramref name="position"/>; its end when it has no more.</summary>
    public long PositionAfter(in PackRun run, long position, long bytes) =>
        _kept?.PositionAfter(run, RowOf(run), position, bytes) ?? Math.Min(position + bytes, run.End);

    /// <summary>Where the run's batches lie in the file at <see cref="BatchesPath"/>: side by side within each of these ranges.</summary>
    public IEnumerable<(long Position, long Bytes)> RangesOf(PackRun run) =>
        _kept?.RangesOf(run, RowOf(run)) ?? [(run.Position, run.Bytes)];

    /// <summary>
    /// Reads as many whole records from <paramref name="position"/> on as fit into <paramref name="into"/>, at most to the run's end or to
    /// one that is damaged, and checks each; the damage is thrown when it comes first. When not even the first fits, nothing is read and
    /// <see cref="PackBatches.BytesNeeded"/> says how much it needs.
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
            Batches.ReadExactly(position, peek);
            return new PackBatches(default, 0, position, walk.PeekPaddedBytes(peek));
        }

        if (_kept is not null)
        {
            return _kept.ReadBatches(run, RowOf(run), walk, position, into);
        }

        Span<byte> read = into[..(int)Math.Min(into.Length, run.End - position)];
        _file.ReadExactly(position, read);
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

    /// <summary>
    /// The run's own bytes <paramref name="from"/> to <paramref name="to"/>, counted from <paramref name="position"/>, will be read soon, as far as it has
    /// them. Never fails.
    /// </summary>
    public void WillNeed(in PackRun run, long position, long from, long to)
    {
        try
        {
            long first = PositionAfter(run, position, from);
            long end = PositionAfter(run, first, to - from);
            if (first < end && _kept is not null)
            {
                _kept.WillNeed(run, RowOf(run), first, end);
            }
            else if (first < end && !_file.IsCached(end - 1))
            {
                _file.WillNeed(first, end - first);
            }
        }
        catch (Exception fault) when (fault is StorageException or ObjectDisposedException)
        {
            // The run's index is damaged, or the pack is gone. The read that gets there deals with it.
        }
    }

    /// <summary>Closes the files.</summary>
    public void Dispose()
    {
        _file.Dispose();
        _kept?.File.Dispose();
    }

    private IReadOnlyFile Batches => _kept?.File ?? _file;

    private static PackHeader ReadHeader(IReadOnlyFile file, StoreIdentity identity, PackId id)
    {
        Span<byte> block = stackalloc byte[PackHeader.Bytes];
        file.ReadExactly(0, block);
        HeaderCheck check = PackHeader.TryRead(block, out PackHeader header);
        string? reason = check switch
        {
            not HeaderCheck.Good => $"the pack's header block is not intact ({check})",
            _ when header.Store != identity => $"the pack belongs to store {header.Store.Id}, not to {identity.Id}",
            _ when header.Id != id => $"the pack says that it is number {header.Id}, not {id}",
            _ => null,
        };
        return reason is null ? header : throw file.Corrupt(0, reason);
    }

    private static PackRun[] ReadFooter(IReadOnlyFile file, long fileBytes, uint expectedFooterCrc, long? keptBytes)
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
            throw file.Corrupt(trailerPosition, "the pack's trailer is not intact, or not the one that was published");
        }

        // No more than the file has, and the journal vouches for the file's length.
        byte[] footer = new byte[trailer.FooterBytes];
        file.ReadExactly(trailer.FooterPosition, footer);
        if (Crc32C.Compute(footer) != trailer.FooterCrc)
        {
            throw file.Corrupt(trailer.FooterPosition, "the checksum of the pack's footer does not match");
        }

        return PackFooter.TryDecode(footer, trailer.FooterPosition, keptBytes)
            ?? throw file.Corrupt(trailer.FooterPosition, "the pack's footer contradicts itself or the file");
    }

    /// <summary>
    /// The position of a batch from which on all entries lie at or behind <paramref name="offset"/>; at most about
    /// <see cref="Limits.PackIndexStrideBytes"/> later than the first such batch, and the run's end when the index knows none. One read, of the run's
    /// index.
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

    private PackRunIndex IndexOf(in PackRun run) => PackRunIndex.Read(_file, run, IsKept);

    private int RowOf(in PackRun run) => FindRow(run.Partition) ?? throw new InvalidOperationException("A run belongs to the pack that gave it.");

    private long CheckFound(in PackRun run, long found) =>
        found >= run.Position && found < run.End && found % RecordFrame.Alignment == 0
            ? found
            : throw _file.Corrupt(run.IndexPosition, $"partition {run.Partition}'s index points outside of its run");

    private Offset CheckFound(in PackRun run, Offset found) =>
        found >= run.First && found < run.Next
            ? found
            : throw _file.Corrupt(run.IndexPosition, $"partition {run.Partition}'s index names offsets outside of its run");
}
