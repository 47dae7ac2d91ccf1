namespace Walrus.Cluster.Queues;

/// <summary>
/// References to the pooled buffers of a response's values. Filled by one thread, and disposed by the response's receiver.
/// </summary>
internal sealed class ValueHolds : IDisposable
{
    private List<PooledValues>? _held = [];

    /// <summary>The approximate size of the retained buffers.</summary>
    public long Bytes { get; private set; }

    /// <summary>Retains a buffer. Ignores null.</summary>
    public void Add(PooledValues? values)
    {
        if (values is not null && _held is { } held && (held.Count == 0 || !ReferenceEquals(held[^1], values)))
        {
            values.Hold();
            held.Add(values);
            Bytes += values.Bytes;
        }
    }

    /// <summary>Releases all buffers, which invalidates the values. Idempotent.</summary>
    public void Dispose() => Interlocked.Exchange(ref _held, null)?.ForEach(static values => values.Release());
}
