using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// An LRU cache of contiguous ranges of committed records, for single-record lookups. A segment's records are immutable, so there is no
/// invalidation; the caller checks that the offset still exists. Thread-safe.
/// </summary>
internal sealed class RecentEntries
{
    /// <summary>Bytes of entries that a node caches after lookups by offset, to serve lookups of the following offsets.</summary>
    public const long ReadsBytesMax = 16L * 1024 * 1024;

    /// <summary>Maximum bytes of entries that a node caches from one lookup by offset.</summary>
    public const long StretchBytesMax = 2L * 1024 * 1024;

    /// <summary>Maximum number of read results that a node caches for lookups by offset.</summary>
    public const int StretchesMax = 64;

    private const int EntryBytes = 96; // Estimated heap overhead per record.

    private readonly Lock _gate = new();
    private readonly List<Stretch> _stretches = []; // Most recently used first.
    private long _bytes;

    /// <summary>Returns the first cached record at or after <paramref name="at"/>, or null on a cache miss.</summary>
    public Entry? Find(SegmentId segment, Offset at)
    {
        lock (_gate)
        {
            for (int i = 0; i < _stretches.Count; i++)
            {
                Stretch stretch = _stretches[i];
                if (stretch.Segment == segment && at >= stretch.Entries[0].Offset && at <= stretch.Entries[^1].Offset)
                {
                    _stretches.RemoveAt(i);
                    _stretches.Insert(0, stretch);
                    return stretch.Entries[EntryOrder.Find(stretch.Entries, at)];
                }
            }

            return null;
        }
    }

    /// <summary>
    /// Caches the records of one read as a range, dropping any beyond the size limit per range. Evicts the least recently used ranges.
    /// </summary>
    public void Keep(SegmentId segment, IReadOnlyList<Entry> entries)
    {
        int count = 0;
        long bytes = 0;
        while (count < entries.Count && (count == 0 || bytes + Size(entries[count]) <= StretchBytesMax))
        {
            bytes += Size(entries[count++]);
        }

        if (count < 2)
        {
            return; // A single record is not worth caching.
        }

        Stretch stretch = new(segment, count == entries.Count ? entries : [.. entries.Take(count)], bytes);
        lock (_gate)
        {
            _stretches.Insert(0, stretch);
            _bytes += bytes;
            while (_bytes > ReadsBytesMax || _stretches.Count > StretchesMax)
            {
                _bytes -= _stretches[^1].Bytes;
                _stretches.RemoveAt(_stretches.Count - 1);
            }
        }
    }

    private static long Size(Entry entry) => EntryBytes + entry.Value.Length;

    private sealed record Stretch(SegmentId Segment, IReadOnlyList<Entry> Entries, long Bytes);
}
