namespace Walrus.Consensus.Runtime;

/// <summary>A size-limited cache of the log's tail, which avoids most storage reads for replication and apply.</summary>
internal sealed class RecentEntries(long bytesMax)
{
    private readonly List<LogEntry> _entries = [];
    private int _from;
    private long _bytes;

    /// <summary>Caches written entries, replacing any at or after their first index.</summary>
    public void Add(IReadOnlyList<LogEntry> written)
    {
        if (written.Count == 0)
        {
            return;
        }

        Truncate(written[0].Index);
        for (int i = 0; i < written.Count; i++)
        {
            _entries.Add(written[i]);
            _bytes += written[i].Bytes;
        }

        while (_bytes > bytesMax && _entries.Count - _from > 1)
        {
            _bytes -= _entries[_from++].Bytes;
        }

        if (_from > _entries.Count / 2)
        {
            _entries.RemoveRange(0, _from);
            _from = 0;
        }
    }

    public void Clear()
    {
        _entries.Clear();
        _from = 0;
        _bytes = 0;
    }

    /// <summary>Reads an inclusive range up to the byte budget. Returns false if the first entry is not cached.</summary>
    public bool TryRead(LogIndex from, LogIndex through, long bytesBudget, List<LogEntry> into)
    {
        if (_entries.Count == _from || from < _entries[_from].Index || from > _entries[^1].Index)
        {
            return false;
        }

        for (int at = _from + (int)(from - _entries[_from].Index);
            at < _entries.Count && _entries[at].Index <= through && bytesBudget > 0;
            at++)
        {
            into.Add(_entries[at]);
            bytesBudget -= _entries[at].Bytes;
        }

        return true;
    }

    private void Truncate(LogIndex first)
    {
        while (_entries.Count > _from && _entries[^1].Index >= first)
        {
            _bytes -= _entries[^1].Bytes;
            _entries.RemoveAt(_entries.Count - 1);
        }

        // Clear the cache if the new entries do not directly follow the cached ones, as after installing a snapshot.
        if (_entries.Count == _from || _entries[^1].Index.Next != first)
        {
            Clear();
        }
    }
}
