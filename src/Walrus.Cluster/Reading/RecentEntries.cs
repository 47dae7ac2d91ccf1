using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Committed entries that were read lately, in stretches of which nothing is missing, for readers that take them one by one. What a segment holds at an offset
/// never changes, so nothing here gets old; whether the segment still has that offset, the asker finds out first. Thread-safe.
/// </summary>
internal sealed class RecentEntries
{
    private const int EntryBytes = 96; // An entry's objects beside its value.

    private readonly Lock _gate = new();
    private readonly List<Stretch> _stretches = []; // The one that was used last comes first.
    private long _bytes;

    /// <summary>The entry, or the next one if that offset has none, if it is kept.</summary>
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

    /// <summary>Keeps what was read, or as much of its beginning as one stretch may have, and forgets what was not used for longest.</summary>
    public void Keep(SegmentId segment, IReadOnlyList<Entry> entries)
    {
        int count = 0;
        long bytes = 0;
        while (count < entries.Count && (count == 0 || bytes + Size(entries[count]) <= Limits.RecentStretchBytesMax))
        {
            bytes += Size(entries[count++]);
        }

        if (count < 2)
        {
            return; // Its reader has it, and the next one is not here.
        }

        Stretch stretch = new(segment, count == entries.Count ? entries : [.. entries.Take(count)], bytes);
        lock (_gate)
        {
            _stretches.Insert(0, stretch);
            _bytes += bytes;
            while (_bytes > Limits.RecentReadsBytesMax || _stretches.Count > Limits.RecentStretchesMax)
            {
                _bytes -= _stretches[^1].Bytes;
                _stretches.RemoveAt(_stretches.Count - 1);
            }
        }
    }

    private static long Size(Entry entry) => EntryBytes + entry.Value.Length;

    private sealed record Stretch(SegmentId Segment, IReadOnlyList<Entry> Entries, long Bytes);
}
