using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Walrus.Storage;

namespace Walrus.Durable.Outbox;

/// <summary>Keeps the entries that the broker rejected. Thread-safe.</summary>
/// <remarks>
/// Each entry takes two records, because it may have no space for another header: its unchanged copy, and then a record without headers
/// whose key is the entry's number and whose value is the reason. A copy without that record was cut off by a crash, and is ignored.
/// </remarks>
internal sealed class RejectedLog(PartitionLog log) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _writing = new(1);
    private readonly SortedDictionary<long, long> _numbersByEnd = [];
    private readonly HashSet<long> _numbers = [];
    private Offset _end;
    private string? _lastReason;

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _numbers.Count;
            }
        }
    }

    /// <summary>Describes the kept entries, or is null if there are none.</summary>
    public string? Problem
    {
        get
        {
            lock (_gate)
            {
                return _numbers.Count == 0 ? null : Describe(_numbers.Count);
            }
        }
    }

    /// <summary>Loads the entries of earlier runs. Call it once, before any other member.</summary>
    public async Task RecoverAsync(CancellationToken cancellationToken)
    {
        await foreach (RejectedEntry entry in ReadAsync(log.End, cancellationToken).ConfigureAwait(false))
        {
            Remember(entry.Number, entry.Reason, entry.End);
        }
    }

    public bool Contains(long number)
    {
        lock (_gate)
        {
            return _numbers.Contains(number);
        }
    }

    public void ThrowIfAnyBelow(long end)
    {
        lock (_gate)
        {
            int count = _numbers.Count(number => number < end);
            if (count > 0)
            {
                throw new EntriesRejectedException(count, Describe(count));
            }
        }
    }

    /// <summary>Durably stores an entry, unless it is already stored.</summary>
    public async Task AddAsync(StoredEntry entry, string reason)
    {
        await _writing.WaitAsync().ConfigureAwait(false);
        try
        {
            if (Contains(entry.Number))
            {
                return;
            }

            NewEntry copy = StoredEntry.ToNew(entry.Topic, entry.Data, entry.Partition, entry.Turn, entry.Data.Time!.Value);
            _ = await log.AppendAsync([copy]).ConfigureAwait(false);
            byte[] number = Encoding.ASCII.GetBytes(entry.Number.ToString(CultureInfo.InvariantCulture));
            AppendResult stored = await log.AppendAsync(number, Encoding.UTF8.GetBytes(reason)).ConfigureAwait(false);
            Remember(entry.Number, reason, stored.First.Next);
        }
        finally
        {
            _ = _writing.Release();
        }
    }

    /// <summary>Reads the entries that are kept now, in the order of their rejection.</summary>
    public IAsyncEnumerable<RejectedEntry> ReadAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return ReadAsync(_end, cancellationToken);
        }
    }

    /// <summary>Deletes the oldest entry, which ends at <paramref name="end"/>. The log can only lose its start.</summary>
    public async Task TrimAsync(Offset end)
    {
        lock (_gate)
        {
            if (_numbersByEnd.Count > 0 && _numbersByEnd.Keys.First() < end.Value)
            {
                throw new InvalidOperationException(
                    "An older rejected entry is still kept. Delete the entries in the order in which ReadRejectedAsync returns them.");
            }
        }

        _ = await log.TrimAsync(end).ConfigureAwait(false);
        lock (_gate)
        {
            foreach ((long at, long number) in _numbersByEnd.TakeWhile(kept => kept.Key <= end.Value).ToArray())
            {
                _ = _numbersByEnd.Remove(at);
                _ = _numbers.Remove(number);
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _writing.Dispose();

    private async IAsyncEnumerable<RejectedEntry> ReadAsync(Offset end, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Offset start = log.Start;
        if (start >= end)
        {
            yield break;
        }

        StoredEntry? copy = null;
        await foreach (Entry record in log.TailAsync(start, Visibility.Written, cancellationToken).ConfigureAwait(false))
        {
            if (record.Headers.Count > 0)
            {
                copy = StoredEntry.Of(record);
            }
            else if (copy is not null)
            {
                long number = long.Parse(record.Key!.Value.Span, CultureInfo.InvariantCulture);
                string reason = Encoding.UTF8.GetString(record.Value.Span);
                yield return new RejectedEntry(copy with { Number = number }, reason, record.Offset.Next);
            }

            if (record.Offset.Next >= end)
            {
                yield break;
            }
        }
    }

    private string Describe(int count) =>
        $"Rejected entries: {count}. Read them with ReadRejectedAsync, then call DeleteRejectedAsync. The last: {_lastReason}";

    private void Remember(long number, string reason, Offset end)
    {
        lock (_gate)
        {
            _numbersByEnd[end.Value] = number;
            _ = _numbers.Add(number);
            _lastReason = reason;
            _end = end;
        }
    }
}
