using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>A cursor's prefetched records, in log order. Not thread-safe.</summary>
internal sealed class ReadAhead(ReadAheadShare budget)
{
    private const int EntryBytes = 96; // Estimated heap overhead per record.

    private readonly Queue<Entry> _entries = [];

    public int Count => _entries.Count;

    public void Add(IReadOnlyList<Entry> entries)
    {
        long bytes = 0;
        foreach (Entry entry in entries)
        {
            _entries.Enqueue(entry);
            bytes += Size(entry);
        }

        budget.Add(bytes);
    }

    public Entry[] Peek(int count) => count == 1 ? [_entries.Peek()] : [.. _entries.Take(count)];

    public void Drop(int count)
    {
        long bytes = 0;
        for (; count > 0; count--)
        {
            bytes += Size(_entries.Dequeue());
        }

        budget.Add(-bytes);
    }

    public void Clear() => Drop(_entries.Count);

    private static long Size(Entry entry) => EntryBytes + entry.Value.Length;
}
