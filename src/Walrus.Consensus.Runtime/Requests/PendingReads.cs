namespace Walrus.Consensus.Runtime;

/// <summary>Read barriers: first they wait for the core's confirmation, then until what was committed when they were asked is applied.</summary>
internal sealed class PendingReads<T>
    where T : class
{
    private readonly Dictionary<ReadRequest, T> _asked = [];
    private readonly PriorityQueue<T, LogIndex> _confirmed = new();
    private long _last;

    /// <summary>Whatever waits, for either.</summary>
    public IEnumerable<T> All => _confirmed.UnorderedItems.Select(item => item.Element).Concat(_asked.Values);

    /// <summary>The name under which the next read goes to the core.</summary>
    public ReadRequest NextName() => new(++_last);

    /// <summary>The core has taken it.</summary>
    public void Add(ReadRequest name, T read) => _asked.Add(name, read);

    /// <summary>The core's answer. A read that is not confirmed ends here, and is returned.</summary>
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

    /// <summary>Takes out the reads that everything up to <paramref name="applied"/> suffices for.</summary>
    public IEnumerable<T> TakeThrough(LogIndex applied)
    {
        while (_confirmed.TryPeek(out _, out LogIndex index) && index <= applied)
        {
            yield return _confirmed.Dequeue();
        }
    }
}
