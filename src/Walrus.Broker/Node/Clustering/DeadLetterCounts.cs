namespace Walrus.Broker.Node.Clustering;

/// <summary>What this node has done with rejected and exhausted records. Thread-safe.</summary>
internal sealed class DeadLetterCounts
{
    private long _written;
    private long _dropped;
    private long _failed;

    public long Written => Interlocked.Read(ref _written);

    public long Dropped => Interlocked.Read(ref _dropped);

    /// <summary>Failed attempts, which are repeated.</summary>
    public long Failed => Interlocked.Read(ref _failed);

    public void Add(int written = 0, int dropped = 0, int failed = 0)
    {
        Interlocked.Add(ref _written, written);
        Interlocked.Add(ref _dropped, dropped);
        Interlocked.Add(ref _failed, failed);
    }
}
