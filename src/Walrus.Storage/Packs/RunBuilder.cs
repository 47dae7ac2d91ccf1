using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>Builds the footer row and the index of one partition's batches that are already in a file.</summary>
/// <param name="partition">The partition.</param>
/// <param name="first">The first offset covered, including any offset gap before the first batch.</param>
internal sealed class RunBuilder(PartitionId partition, Offset first)
{
    private EntryTimestamp _earliest = new(long.MaxValue);
    private EntryTimestamp _latest = new(long.MinValue);
    private Offset _next;
    private long _bytes;

    /// <summary>At least one item for each contiguous byte range.</summary>
    public List<PackIndexItem> Index { get; } = [];

    public Offset Next => Batches == 0 ? first : _next;

    public long Batches { get; private set; }

    /// <summary>The number of entries, which the caller counts.</summary>
    public long Entries { get; set; }

    /// <summary>The row, without the index's position and checksum. Needs at least one batch.</summary>
    public PackRun Run => new()
    {
        Partition = partition,
        First = first,
        Next = Next,
        Position = Index[0].Position,
        Bytes = _bytes,
        PlainBytes = _bytes,
        Between = (uint)(Index[^1].End - Index[0].Position - _bytes),
        Batches = Batches,
        Entries = Entries,
        MinTimestamp = _earliest,
        MaxTimestamp = _latest,
        IndexItems = Index.Count,
    };

    public void Add(OffsetRange offsets, long position, int paddedBytes, EntryTimestamp latest)
    {
        if (Index is [.., var last] && last.End == position && last.Bytes < PackIndexItem.StrideBytes)
        {
            Index[^1] = last with
            {
                Bytes = last.Bytes + (uint)paddedBytes,
                MaxTimestamp = latest > last.MaxTimestamp ? latest : last.MaxTimestamp,
            };
        }
        else
        {
            Index.Add(new PackIndexItem(offsets.From, position, latest) { Bytes = (uint)paddedBytes });
        }

        _earliest = latest < _earliest ? latest : _earliest;
        _latest = latest > _latest ? latest : _latest;
        _bytes += paddedBytes;
        _next = offsets.To;
        Batches++;
    }

    public void Add(in BatchHeader batch, long position, int paddedBytes)
    {
        Add(new OffsetRange(batch.BaseOffset, batch.NextOffset), position, paddedBytes, batch.MaxTimestamp);
        Entries += batch.Count;
    }
}
