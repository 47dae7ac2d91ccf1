namespace Walrus.Storage.Files.Caching;

/// <summary>
/// Presents some ranges of a file as one contiguous file. Each range is widened to whole blocks, as direct I/O requires. Immutable.
/// </summary>
internal sealed class FileExtents
{
    private const long BlockMask = AlignedBuffer.DirectIoBlockBytes - 1;

    private readonly Extent[] _extents;

    /// <summary>The ranges must ascend, and end below 2 GiB.</summary>
    public FileExtents(IEnumerable<(long Position, long Bytes)> ranges)
    {
        List<Extent> extents = [];
        foreach ((long position, long bytes) in ranges)
        {
            int start = checked((int)(position & ~BlockMask));
            int end = checked((int)((position + bytes + BlockMask) & ~BlockMask));
            if (extents.Count > 0 && start <= extents[^1].End)
            {
                Length += end - extents[^1].End;
                extents[^1] = new Extent(extents[^1].Start, end, Length);
            }
            else
            {
                Length += end - start;
                extents.Add(new Extent(start, end, Length));
            }
        }

        _extents = [.. extents];
    }

    public int Count => _extents.Length;

    /// <summary>The size of all extents together.</summary>
    public int Length { get; }

    /// <summary>Converts a file position within one of the ranges to a position in the joined extents.</summary>
    public long ToJoined(long position)
    {
        int index = Sorted.Find<Extent, long>(_extents, position, static (in extent, at) => extent.End <= at);
        Extent extent = _extents[Math.Min(index, _extents.Length - 1)];
        return extent.JoinedEnd - (extent.End - position);
    }

    /// <summary>Returns the file ranges that make up a range of the joined extents, or its part below <see cref="Length"/>.</summary>
    public FileRange[] ToFile(long joined, int bytes)
    {
        List<FileRange> ranges = [];
        long end = Math.Min(joined + bytes, Length);
        int index = Sorted.Find<Extent, long>(_extents, joined, static (in extent, at) => extent.JoinedEnd <= at);
        while (joined < end)
        {
            Extent extent = _extents[index++];
            int count = (int)(Math.Min(end, extent.JoinedEnd) - joined);
            ranges.Add(new FileRange(extent.End - (extent.JoinedEnd - joined), count));
            joined += count;
        }

        return [.. ranges];
    }

    private readonly record struct Extent(int Start, int End, int JoinedEnd);
}
