namespace Walrus.Consensus.Runtime;

/// <summary>Tracks read barriers. Each waits for leadership to be confirmed, and then for its read index to be applied.</summary>
internal sealed class PendingReads<T>
    where T : class
{
    private readonly Dictionary<ReadRequest, T> _asked = [];
    private readonly PriorityQueue<T, LogIndex> _confirmed = new();
    private long _last;

    public IEnumerable<T> All => _confirmed.UnorderedItems.Select(item => item.Element).Concat(_asked.Values);

    public ReadRequest NextName() => new(++_last);

    public void Add(ReadRequest name, T read) => _asked.Add(name, read);

    /// <summary>Records a ReadIndex result. Returns the read if it failed, and null otherwise.</summary>
    public T? Concluded(ReadResult result)
    {
        if (!_asked.Remove(result.Request, out T? read))
        {
            return null;
        }

        if (!result.IsConfirmed)
        {
            return read;
        }

        _confirmed.Enqueue(read, result.Index);
        return null;
    }

    /// <summary>Removes and returns the confirmed reads whose index is at most <paramref name="applied"/>.</summary>
    public IEnumerable<T> TakeThrough(LogIndex applied)
    {
        while (_confirmed.TryPeek(out _, out LogIndex index) && index <= applied)
        {
            yield return _confirmed.Dequeue();
        }
    }
}
