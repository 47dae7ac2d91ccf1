namespace Walrus.Cluster;

/// <summary>
/// Reference-counted memory that holds the values of a read; it is reused after the last reference is released. A missed release costs a garbage collection,
/// never a use after free. Thread-safe.
/// </summary>
/// <remarks>Its maker holds the first reference.</remarks>
/// <param name="lender">Disposed when the last reference is released.</param>
/// <param name="bytes">See <see cref="Bytes"/>.</param>
public sealed class PooledValues(IDisposable lender, long bytes)
{
    private int _holders = 1;

    /// <summary>How much memory it is, with what lies between the values and after them.</summary>
    public long Bytes => bytes;

    /// <summary>Adds a reference. The caller must already hold one.</summary>
    public void Hold() => Interlocked.Increment(ref _holders);

    /// <summary>Releases a reference; the caller must not touch the values afterwards.</summary>
    public void LetGo()
    {
        if (Interlocked.Decrement(ref _holders) == 0)
        {
            lender.Dispose();
        }
    }
}
