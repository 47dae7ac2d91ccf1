namespace Walrus.Cluster;

/// <summary>
/// A reference-counted buffer that holds the values of a read. The creator holds the first reference, and the last release disposes
/// <paramref name="lender"/>. A missed release only leaves the buffer to the garbage collector. Thread-safe.
/// </summary>
public sealed class PooledValues(IDisposable lender, long bytes)
{
    private int _holders = 1;

    /// <summary>The size of the whole buffer, including unused bytes.</summary>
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
