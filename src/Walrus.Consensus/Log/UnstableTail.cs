namespace Walrus.Consensus;

/// <summary>
/// The entries that are not durable yet:
/// <code>
///   Base ............ Stable | Stable+1 ............ Last
///   (on disk: ILogReader)      (here, and in the next Ready)
/// </code>
/// A conflict below Stable lowers Stable. The next <see cref="Ready"/> overwrites the obsolete entries on disk.
/// </summary>
internal sealed class UnstableTail(LogIndex stable)
{
    private readonly List<LogEntry> _entries = [];

    /// <summary>The last entry that is durable and still valid.</summary>
    public LogIndex Stable { get; private set; } = stable;

    /// <summary>The entries after <see cref="Stable"/>, in order.</summary>
    public IReadOnlyList<LogEntry> Entries => _entries;

    public void Add(LogEntry entry) => _entries.Add(entry);

    /// <summary>
    /// Discards the entries at and after <paramref name="first"/>. Durable entries in that range stop counting as stable.
    /// </summary>
    public void Truncate(LogIndex first)
    {
        Stable = LogIndex.Min(Stable, first.Previous);
        _entries.RemoveAll(entry => entry.Index >= first);
    }

    /// <summary>
    /// Marks the entries up to <paramref name="written"/> as durable. Ignored if that entry was replaced during the write; the tail is then
    /// written again.
    /// </summary>
    public void Persisted(LogPosition written)
    {
        long count = written.Index - Stable;
        if (count > 0 && count <= _entries.Count && _entries[(int)count - 1].Term == written.Term)
        {
            _entries.RemoveRange(0, (int)count);
            Stable = written.Index;
        }
    }

    /// <summary>Clears the tail after a snapshot was installed at <paramref name="index"/>.</summary>
    public void Reset(LogIndex index)
    {
        _entries.Clear();
        Stable = index;
    }

    /// <summary>Reads an inclusive range of entries after <see cref="Stable"/>, up to <paramref name="bytesMax"/>.</summary>
    public void Read(LogIndex from, LogIndex through, long bytesMax, List<LogEntry> into)
    {
        for (int at = (int)(from - Stable) - 1; at < _entries.Count && _entries[at].Index <= through && bytesMax > 0; at++)
        {
            into.Add(_entries[at]);
            bytesMax -= _entries[at].Bytes;
        }
    }
}
