namespace Walrus.Broker.Services;

/// <summary>
/// Bounds how long a node serves high watermarks without learning of a failover. While consumers fetch, the node regularly catches up with
/// the metadata leader. That is one request for all partitions and clients. Thread-safe.
/// </summary>
internal sealed class MetadataLease(Func<ValueTask<bool>> catchUp, TimeProvider time)
{
    /// <summary>How long a catch-up, or a confirmation by a partition's leader, stays valid.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(1.5);

    private readonly Lock _gate = new();
    private long? _confirmedAt;
    private long? _attemptedAt;

    /// <summary>True if this node has applied every metadata change older than <see cref="Duration"/>. Starts a due renewal.</summary>
    public bool Check()
    {
        long now = time.GetTimestamp();
        lock (_gate)
        {
            if (_attemptedAt is not { } attempted || time.GetElapsedTime(attempted, now) >= RenewalInterval)
            {
                _attemptedAt = now;
                _ = BackgroundWork.Start(() => RenewAsync(now));
            }

            return _confirmedAt is { } confirmed && time.GetElapsedTime(confirmed, now) < Duration;
        }
    }

    private async Task RenewAsync(long began)
    {
        if (await catchUp())
        {
            lock (_gate)
            {
                _confirmedAt = Math.Max(began, _confirmedAt ?? began);
            }
        }
    }
}
