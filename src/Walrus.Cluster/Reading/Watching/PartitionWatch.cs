using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>What this node knows about a watched partition, without a request to another node.</summary>
/// <param name="Metadata">The partition's metadata, which lists its segments.</param>
/// <param name="HighWatermark">Every record below it is committed. The leader's value may be higher. Never decreases in a segment.</param>
/// <param name="LeaderFailures">Increases whenever a poll of the partition's leader fails.</param>
internal readonly record struct PartitionTail(PartitionMetadata Metadata, Offset HighWatermark, int LeaderFailures);

/// <inheritdoc cref="IPartitionWatch"/>
internal sealed class PartitionWatch(HighWatermarks watermarks, TimeProvider time) : IPartitionWatch, IPartitionListener
{
    private readonly Lock _gate = new();
    private readonly HashSet<PartitionId> _watched = [];
    private readonly AsyncResetEvent _event = new();
    private HashSet<PartitionId> _changed = [];
    private HashSet<PartitionId> _taken = [];

    /// <inheritdoc/>
    public Task Changed => _event.WhenSet;

    /// <inheritdoc/>
    public void Add(PartitionId partition)
    {
        if (_watched.Add(partition))
        {
            watermarks.Subscribe(partition, this);
        }
    }

    public void Remove(PartitionId partition)
    {
        if (_watched.Remove(partition))
        {
            watermarks.Unsubscribe(partition, this);
        }
    }

    /// <inheritdoc cref="HighWatermarks.Find"/>
    public PartitionTail? Find(PartitionId partition) => watermarks.Find(partition);

    /// <inheritdoc/>
    public Offset? FindHighWatermark(PartitionId partition) => Find(partition)?.HighWatermark;

    /// <inheritdoc/>
    public IReadOnlyCollection<PartitionId> TakeChanged()
    {
        watermarks.ApplyMetadata();

        // Clearing takes time in proportion to a set's capacity, so a set that was once large is replaced.
        HashSet<PartitionId> empty = _taken.Count > 64 ? [] : _taken;
        empty.Clear();
        lock (_gate)
        {
            _event.Reset();
            (_taken, _changed) = (_changed, empty);
        }

        return _taken;
    }

    /// <inheritdoc/>
    public ValueTask WaitAsync(TimeSpan timeout, CancellationToken cancellationToken) => _event.WaitAsync(timeout, time, cancellationToken);

    /// <inheritdoc/>
    public void Wake() => _event.Set();

    /// <inheritdoc/>
    void IPartitionListener.OnChanged(PartitionId partition)
    {
        lock (_gate)
        {
            _ = _changed.Add(partition);
            _event.Set();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (PartitionId partition in _watched)
        {
            watermarks.Unsubscribe(partition, this);
        }

        _watched.Clear();
    }
}
