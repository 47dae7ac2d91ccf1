namespace Walrus.Client.Producing;

/// <summary>The size of a partition's next batches. It follows the broker's rejections, so it needs no grant to describe configs.</summary>
internal sealed class BatchSizeLimit(int configuredBytes, TimeProvider time)
{
    /// <summary>How long a reduction lasts, because an operator may raise the topic's limit.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private int? _reducedBytes;
    private long _reducedAt;

    public int Bytes => _reducedBytes is { } reduced && time.GetElapsedTime(_reducedAt) < MaxAge ? reduced : configuredBytes;

    /// <summary>Notes a batch that was too large. Half of its size is still about half of the broker's limit, or more.</summary>
    public void Reduce(int rejectedBytes)
    {
        _reducedBytes = Math.Min(Bytes, rejectedBytes / 2);
        _reducedAt = time.GetTimestamp();
    }
}
