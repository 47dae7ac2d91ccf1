using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Entries that a cursor will hand out next, in order and without holes. Not for concurrent use.</summary>
internal sealed class ReadAhead(ReadAheadShare budget)
{
    private const int EntryBytes = 96; // An entry's objects beside its value.

    private readonly Queue<Entry> _entries = [];

    public int Count => _entries.Count;

    /// <summary>Takes in what was read.</summary>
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

    /// <summary>The first <paramref name="count"/> entries; they stay.</summary>
    public Entry[] Peek(int count) => [.. _entries.Take(count)];

    /// <summary>The first <paramref name="count"/> entries go.</summary>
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
