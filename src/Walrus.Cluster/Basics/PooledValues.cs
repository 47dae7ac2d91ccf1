namespace Walrus.Cluster;

/// <summary>
/// The memory that the values of a read lie in. Several may hold it at once; when the last of them has let go, it is used for something else. Who forgets to let go leaves it to the collector; nobody loses it
/// while holding it. Thread-safe.
/// </summary>
public sealed class PooledValues
{
    private readonly IDisposable _lender;
    private int _holders = 1;

    /// <summary>Held by the caller.</summary>
    /// <param name="lender">Disposed when nobody holds it any more.</param>
    /// <param name="bytes">See <see cref="Bytes"/>.</param>
    public PooledValues(IDisposable lender, long bytes)
    {
        ArgumentNullException.ThrowIfNull(lender);
        _lender = lender;
        Bytes = bytes;
    }

    /// <summary>How much memory it is, with what lies between the values and after them.</summary>
    public long Bytes { get; }

    /// <summary>One more holds it. For who holds it already.</summary>
    public void Hold() => Interlocked.Increment(ref _holders);

    /// <summary>Who held it looks at the values no more.</summary>
    public void LetGo()
    {
        if (Interlocked.Decrement(ref _holders) == 0)
        {
            _lender.Dispose();
        }
    }
}
