using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Recovery;
using Walrus.Storage.Scanning;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Inspection;

/// <summary>
/// A batch read during inspection. Its entries at or after offset <paramref name="Next"/> must be ignored. <paramref name="Bytes"/> is
/// valid until the next batch is read.
/// </summary>
internal readonly record struct FoundBatch(BatchHeader Header, ReadOnlyMemory<byte> Bytes, long Position, Offset Next);

/// <summary>
/// Reads the batches of a partition's fragments (consecutive batches in one file). Keeps the last file open until disposed.
/// </summary>
internal sealed class PieceReader(IFileSystem files, ChecksumSeed salt, BatchDecompressor decompressor, CancellationToken cancellation)
    : IDisposable
{
    private IFile? _file;
    private byte[] _record = [];

    /// <summary>Yields the batches that overlap the range. Supports one enumeration at a time.</summary>
    public IEnumerable<FoundBatch> Read(Take take) =>
        Walk(take.Piece).Where(batch => batch.Next > take.From && batch.Header.BaseOffset < take.To)
            .Select(batch => batch with { Next = Offset.Min(batch.Next, take.To) });

    /// <summary>
    /// Shrinks an offset range in a journal file to whole batches, so that entries from before and after a log truncation are never mixed.
    /// A range may still split a batch in a pack file, or the batch that contains the log start offset <paramref name="start"/>.
    /// </summary>
    public Take Tighten(Take take, Offset start)
    {
        bool beginsWhole = take.From == take.Piece.First || take.From == start;
        if (beginsWhole && take.To == take.Piece.Next)
        {
            return take;
        }

        // Only a batch that is left out shrinks the range. The offset gaps within a piece are no losses.
        Take whole = take;
        foreach ((BatchHeader header, _, _, Offset next) in Walk(take.Piece))
        {
            bool overlaps = next > take.From && header.BaseOffset < take.To;
            bool isDivisible = take.Piece.Slots is null && (!header.IsCompressed || decompressor.CanInflate(header));
            if (!overlaps || isDivisible)
            {
                continue;
            }

            if (header.BaseOffset < take.From && !beginsWhole)
            {
                whole = whole with { From = next };
            }

            if (next > take.To)
            {
                whole = whole with { To = header.BaseOffset };
            }
        }

        return whole;
    }

    /// <inheritdoc/>
    public void Dispose() => _file?.Dispose();

    private IEnumerable<FoundBatch> Walk(Piece piece)
    {
        IFile file = Open(piece.Path);
        return piece.Slots is { } slots ? WalkSlots(file, slots) : WalkPack(file, piece);
    }

    private IEnumerable<FoundBatch> WalkPack(IFile file, Piece piece)
    {
        FileChecksumSeed salts = piece.Ranges is null ? FileChecksumSeed.OfPack(salt) : FileChecksumSeed.OfJournal(salt);
        foreach ((long from, long to) in piece.Ranges ?? [(piece.Position, piece.End)])
        {
            using var window = new TolerantWindow(file, to, cancellation);
            var scan = new RecordScan(window, from, piece.Generation, salts);
            foreach (BatchHeader header in scan.Batches())
            {
                Memory<byte> batch = Room(scan.Body.Length);
                scan.Body.CopyTo(batch.Span);
                yield return new FoundBatch(header, batch, scan.Position, Offset.Min(header.NextOffset, piece.Next));
            }
        }
    }

    private IEnumerable<FoundBatch> WalkSlots(IFile file, List<BatchSlot> slots)
    {
        foreach (BatchSlot slot in slots)
        {
            cancellation.ThrowIfCancellationRequested();
            Memory<byte> record = Room(slot.RecordBytes);
            int read = file.Read(slot.Position, record.Span);
            Memory<byte> batch = record[Math.Min(read, RecordFrame.Bytes)..read];
            if (BatchHeader.TryRead(batch.Span, out BatchHeader header))
            {
                yield return new FoundBatch(header, batch, slot.Position, slot.Next);
            }
        }
    }

    private Memory<byte> Room(int bytes)
    {
        if (_record.Length < bytes)
        {
            _record = new byte[Math.Max(bytes, Staging.CoalescedBatchBytesMax)];
        }

        return _record.AsMemory(0, bytes);
    }

    private IFile Open(string path)
    {
        if (_file?.Path != path)
        {
            _file?.Dispose();
            _file = null;
            _file = files.Open(path, FileOpening.ExistingReadOnly);
        }

        return _file;
    }
}
