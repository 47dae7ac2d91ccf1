namespace Walrus.Cluster;

/// <summary>
/// Limits how long a node can serve reads from stale metadata, unaware of a failover or a compaction. While consumers read, the node
/// regularly catches up with the metadata leader. One request covers all partitions and clients. Thread-safe.
/// </summary>
internal sealed class MetadataLease(Func<ValueTask<bool>> catchUp, TimeProvider time)
{
    /// <summary>
    /// How long a node waits for its metadata to catch up with the Raft leader before it reports that a topic does not exist.
    /// </summary>
    public static readonly TimeSpan TopicLookupMax = TimeSpan.FromSeconds(2);

    /// <summary>How long a check against the metadata leader, or a confirmation by a partition's leader, stays valid.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(1.5);

    private readonly Lock _gate = new();
    private long? _confirmedAt;
    private long? _attemptedAt;

    /// <summary>Creates a lease whose renewals have a timeout. A renewal fails immediately if this node cannot reach a majority.</summary>
    public static MetadataLease Over(IClusterView view, Func<CancellationToken, ValueTask<bool>> catchUp, TimeProvider time) => new(
        async () =>
        {
            bool isCurrent = false;
            if (view.HasMajority)
            {
                _ = await time.WithinAsync(TopicLookupMax, async token => isCurrent = await catchUp(token), CancellationToken.None);
            }

            return isCurrent;
        },
        time);

    /// <summary>
    /// True if this node has applied every metadata change older than <see cref="Duration"/>. Also starts a background renewal if one is
    /// due.
    /// </summary>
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

    /// <summary>Like <see cref="Check"/>, but waits for a renewal if the lease has expired.</summary>
    public async ValueTask<bool> EnsureAsync()
    {
        if (Check())
        {
            return true;
        }

        await RenewAsync();
        return Check();
    }

    /// <summary>Catches up with the metadata leader now. Returns false if that fails.</summary>
    public Task<bool> RenewAsync() => RenewAsync(time.GetTimestamp());

    private async Task<bool> RenewAsync(long began)
    {
        bool isCurrent = await catchUp();
        if (isCurrent)
        {
            lock (_gate)
            {
                _confirmedAt = Math.Max(began, _confirmedAt ?? began);
            }
        }

        return isCurrent;
    }
}
