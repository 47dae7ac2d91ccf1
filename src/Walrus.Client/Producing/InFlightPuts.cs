namespace Walrus.Client.Producing;

/// <summary>
/// Tracks a producer's pending writes, for the buffer limit and for flushes. Every write is completed through this class, so its buffer
/// space is released before its caller or a flush resumes. Thread-safe.
/// </summary>
internal sealed class InFlightPuts
{
    /// <summary>Maximum bytes buffered in a client producer. Further sends wait.</summary>
    public const int ProducerBytesWaitingMax = 32 * 1024 * 1024;

    private readonly Lock _gate = new();
    private FlushGeneration _round = new();
    private long _bytes;

    /// <summary>Reserves buffer space for a write.</summary>
    /// <exception cref="ProducerFullException">The buffer is full.</exception>
    public void Add(ProducerItem item)
    {
        lock (_gate)
        {
            if (_bytes > 0 && _bytes + BytesOf(item) > ProducerBytesWaitingMax)
            {
                throw new ProducerFullException(_bytes);
            }

            _bytes += BytesOf(item);
            _round.Enter();
            item.Round = _round;
        }
    }

    /// <summary>Completes the writes with consecutive offsets, starting at <paramref name="offset"/>.</summary>
    public void Complete(List<ProducerItem> items, int partition, long offset)
    {
        lock (_gate)
        {
            foreach (ProducerItem item in items)
            {
                _ = item.TrySetResult(new ProducedEntry(partition, offset++));
                Remove(item);
            }
        }
    }

    public void Fail(ProducerItem item, Exception cause)
    {
        lock (_gate)
        {
            _ = item.TrySetException(cause);
            Remove(item);
        }
    }

    /// <summary>Fails a write whose <see cref="ProducerItem.Previous"/> has failed, and returns whether it did.</summary>
    public bool FailIfFollower(ProducerItem item)
    {
        if (item.Previous?.Task.Exception?.InnerException is not { } cause)
        {
            return false;
        }

        Fail(item, cause);
        return true;
    }

    /// <summary>Completes when all currently pending writes have completed.</summary>
    public Task FlushAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_round.IsIdle)
            {
                return Task.CompletedTask;
            }

            Task end = _round.End;
            _round = _round.Close();
            return end.WaitAsync(cancellationToken);
        }
    }

    /// <summary>
    /// Returns the bytes that an entry counts against the producer's buffer limit. Includes a fixed overhead, so that empty entries also
    /// count.
    /// </summary>
    private static long BytesOf(ProducerItem item) => (long)item.Bytes + FrameLimits.ReplyBytesMin;

    private void Remove(ProducerItem item)
    {
        if (item.Round is { } round)
        {
            item.Round = null;
            _bytes -= BytesOf(item);
            round.Leave();
        }
    }
}
