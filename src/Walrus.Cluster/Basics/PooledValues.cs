namespace Walrus.Cluster;

/// <summary>
/// Reference-counted memory that holds the values of a read; it is reused after the last reference is released. A missed release costs a garbage collection,
/// never a use after free. Thread-safe.
/// </summary>
public sealed class PooledValues
{
    private readonly IDisposable _lender;
    private int _holders = 1;

    /// <summary>Held by the caller.</summary>
    /// <param name="lender">Disposed when the last reference is released.</param>
    /// <param name="bytes">See <see cref="Bytes"/>.</param>
    public PooledValues(IDisposable lender, long bytes)
    {
        ArgumentNullException.ThrowIfNull(lender);
        _lender = lender;
        Bytes = bytes;
    }

    /// <summary>How much memory it is, with what lies between the values and after them.</summary>
    public long Bytes { get; }

    /// <summary>Adds a reference. The caller must already hold one.</summary>
    public void Hold() => Interlocked.Increment(ref _holders);

    /// <summary>Releases a reference; the caller must not touch the values afterwards.</summary>
    public void LetGo()
    {
        if (Interlocked.Decrement(ref _holders) == 0)
        {
            _lender.Dispose();
        }
    }
}
