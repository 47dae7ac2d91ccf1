using System.IO.Hashing;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The unfinished records of one partition that the queue has read, as one list per key (docs/internals/decisions/0055-key-order.md). Only
/// the first record of a list may be delivered. No I/O; not thread-safe.
/// </summary>
internal sealed class KeyOrder
{
    private readonly Dictionary<Offset, Node> _records = [];
    private readonly Dictionary<ulong, (Node First, Node Last, int Count)> _keys = [];
    private readonly SortedSet<Offset> _ready = [];

    public int Count => _records.Count;

    /// <summary>The number of records that have neither a lock nor a delivery count.</summary>
    public int Undelivered { get; private set; }

    /// <summary>The number of undelivered records that follow an unfinished record with their key.</summary>
    public int Waiting => Undelivered - _ready.Count;

    /// <summary>The latest timestamp of all records that were added.</summary>
    public EntryTimestamp Latest { get; private set; } = new(long.MinValue);

    /// <summary>The estimated heap use of the cached records.</summary>
    public long CachedBytes { get; private set; }

    /// <summary>The first record of each key that has further records, with the number of those.</summary>
    public IEnumerable<(Offset At, int Waiting)> Blocking => _records.Values
        .Where(static node => node is { Previous: null, Next: not null })
        .Select(node => (node.At, _keys[node.Key!.Value].Count - 1));

    /// <summary>Returns null for a record without a key. Two keys with one hash only lose their parallelism.</summary>
    public static ulong? HashOf(Entry record) => record.Key is { } key ? XxHash3.HashToUInt64(key.Span) : null;

    /// <summary>Adds an undelivered record. Offsets must ascend. <paramref name="cached"/> saves a read at its delivery.</summary>
    public void Add(Offset at, ulong? key, Entry? cached = null, EntryTimestamp time = default)
    {
        Node node = new(at, key) { Cached = cached, Time = time };
        Latest = time > Latest ? time : Latest;
        _records.Add(at, node);
        Undelivered++;
        CachedBytes += cached?.HeapBytes() ?? 0;
        if (key is { } hash)
        {
            (Node? first, node.Previous, int count) = _keys.GetValueOrDefault(hash);
            node.Previous?.Next = node;
            _keys[hash] = (first ?? node, node, count + 1);
        }

        if (node.Previous is null)
        {
            _ready.Add(at);
        }
    }

    /// <summary>True if the record was added, and no earlier record with its key is unfinished.</summary>
    public bool IsFirst(Offset at) => _records.GetValueOrDefault(at) is { Previous: null };

    /// <summary>Describes a record that was added.</summary>
    public (ulong? Key, EntryTimestamp Time) Describe(Offset at) => (_records[at].Key, _records[at].Time);

    /// <summary>Describes the first unfinished record of a key, if there is one.</summary>
    public (Offset At, EntryTimestamp Time, bool IsDelivered)? FindFirst(ulong key) =>
        _keys.GetValueOrDefault(key).First is { } first ? (first.At, first.Time, first.IsDelivered) : null;

    public bool HasRecord(Offset below, EntryTimestamp orUntil) => _records.Values.Any(node => node.At < below || node.Time <= orUntil);

    /// <summary>Returns how many records wait for this one.</summary>
    public int WaitingFor(Offset at) => _records.GetValueOrDefault(at) is { Previous: null, Key: { } key } ? _keys[key].Count - 1 : 0;

    /// <summary>Returns the lowest record at or after <paramref name="from"/> that can have its first delivery, or null.</summary>
    public (Offset At, Entry? Cached)? FindReady(Offset from)
    {
        if (_ready.Count == 0 || _ready.Max < from)
        {
            return null;
        }

        Offset at = _ready.GetViewBetween(from, _ready.Max).Min;
        return (at, _records[at].Cached);
    }

    /// <summary>Notes that a record has a lock or a delivery count. It still blocks its key.</summary>
    public void MarkDelivered(Offset at)
    {
        if (_records.GetValueOrDefault(at) is { IsDelivered: false } node)
        {
            node.IsDelivered = true;
            Undelivered--;
            _ready.Remove(at);
            Evict(node);
        }
    }

    /// <summary>Removes a finished record. It need not be its key's first, because an earlier coordinator may have delivered it.</summary>
    public void Remove(Offset at)
    {
        MarkDelivered(at);
        if (!_records.Remove(at, out Node? node) || node.Key is not { } hash)
        {
            return;
        }

        node.Previous?.Next = node.Next;
        node.Next?.Previous = node.Previous;
        if (node is { Previous: null, Next.IsDelivered: false })
        {
            _ready.Add(node.Next.At);
        }

        (Node first, Node last, int count) = _keys[hash];
        if (count == 1)
        {
            _keys.Remove(hash);
        }
        else
        {
            _keys[hash] = (first == node ? node.Next! : first, last == node ? node.Previous! : last, count - 1);
        }
    }

    public void RemoveBelow(Offset start) => Array.ForEach([.. _records.Keys.Where(at => at < start)], Remove);

    public void ClearCache()
    {
        foreach (Node node in _records.Values.TakeWhile(_ => CachedBytes > 0))
        {
            Evict(node);
        }
    }

    private void Evict(Node node)
    {
        CachedBytes -= node.Cached?.HeapBytes() ?? 0;
        node.Cached = null;
    }

    private sealed class Node(Offset at, ulong? key)
    {
        public Offset At => at;

        public ulong? Key => key;

        public EntryTimestamp Time { get; init; }

        public Node? Previous { get; set; }

        public Node? Next { get; set; }

        public bool IsDelivered { get; set; }

        public Entry? Cached { get; set; }
    }
}
