namespace Walrus.Client.Producing;

/// <summary>
/// The puts of one producer that have not ended: bounds their memory, and tells a flush when they have. A put ends here and nowhere else, so its caller finds
/// its room free, and a flush finds its task complete. Thread-safe.
/// </summary>
internal sealed class OpenPuts
{
    private readonly Lock _gate = new();
    private PutRound _round = new();
    private long _bytes;

    /// <summary>Lets a put in.</summary>
    /// <exception cref="ProducerFullException">Too much waits already.</exception>
    public void Add(ProducerItem item)
    {
        lock (_gate)
        {
            if (_bytes > 0 && _bytes + BytesOf(item) > Limits.ClientProducerBytesWaitingMax)
            {
                throw new ProducerFullException(_bytes);
            }

            _bytes += BytesOf(item);
            _round.Enter();
            item.Round = _round;
        }
    }

    /// <summary>The entries are stored, one behind the other from <paramref name="offset"/> on.</summary>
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

    /// <summary>The entry is given up.</summary>
    public void Fail(ProducerItem item, Exception cause)
    {
        lock (_gate)
        {
            _ = item.TrySetException(cause);
            Remove(item);
        }
    }

    /// <summary>Completes when all that are open now have ended.</summary>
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

    /// <summary>An entry costs something also when it is empty.</summary>
    private static long BytesOf(ProducerItem item) => (long)item.Bytes + Limits.ReplyBytesMin;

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
