namespace Walrus.Cluster;

/// <summary>
/// The references that keep the values of an answer's entries valid. Filled by one thread, then disposed by the answer's receiver, any number of times.
/// </summary>
internal sealed class ValueHolds : IDisposable
{
    private List<PooledValues>? _held = [];

    /// <summary>Memory that is held, about.</summary>
    public long Bytes { get; private set; }

    /// <summary>Holds <paramref name="values"/>, too; null is nothing to hold.</summary>
    public void Add(PooledValues? values)
    {
        if (values is not null && _held is { } held && (held.Count == 0 || !ReferenceEquals(held[^1], values)))
        {
            values.Hold();
            held.Add(values);
            Bytes += values.Bytes;
        }
    }

    /// <summary>Lets everything go: the entries' values may change from now on.</summary>
    public void Dispose() => Interlocked.Exchange(ref _held, null)?.ForEach(static values => values.LetGo());
}
