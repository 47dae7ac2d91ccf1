using Walrus.Durable.Outbox;

namespace Walrus.Durable.Forwarding;

/// <summary>
/// Decides how many entries one request carries. After a rejection, it bisects the rejected entries until the invalid one is alone, and
/// then doubles the count at each success. Not thread-safe.
/// </summary>
internal sealed class BatchSizer
{
    public const int EntriesMax = 500;
    public const int BytesMax = 256 * 1024;

    private int _entries = EntriesMax;
    private long _bytes = BytesMax;

    // How many of the first entries were part of the last rejected request.
    private int _suspects;

    /// <summary>Returns how many of the first entries to send: at least one.</summary>
    public int Count(IReadOnlyList<StoredEntry> entries)
    {
        int count = 1;
        long bytes = entries[0].Bytes;
        while (count < Math.Min(entries.Count, _entries) && bytes + entries[count].Bytes <= _bytes)
        {
            bytes += entries[count].Bytes;
            count++;
        }

        return count;
    }

    public void Stored(int count)
    {
        _suspects = Math.Max(0, _suspects - count);
        _entries = _suspects > 0 ? HalfOf(_suspects) : Math.Min(_entries * 2, EntriesMax);
    }

    public void Rejected(IReadOnlyList<StoredEntry> entries, bool isTooLarge)
    {
        _suspects = entries.Count > 1 ? entries.Count : 0;
        _entries = HalfOf(entries.Count);
        if (isTooLarge && entries.Count > 1)
        {
            _bytes = Math.Min(_bytes, entries.Sum(static entry => (long)entry.Bytes) / 2);
        }
    }

    private static int HalfOf(int count) => Math.Max(1, count / 2);
}
