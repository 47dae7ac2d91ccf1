using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Tests.Routing.Fakes;

/// <summary>Finds changed partitions by comparing their states every 20 ms of test time.</summary>
internal sealed class PollingWatch(TimeProvider time, Func<PartitionId, object> stateOf, Func<Offset?> highWatermark) : IPartitionWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    private readonly Dictionary<PartitionId, object?> _seen = [];
    private readonly AsyncResetEvent _woken = new();
    private int _generation;

    public Task Changed => PollAsync(_generation);

    public void Add(PartitionId partition) => _seen.TryAdd(partition, null);

    public Offset? FindHighWatermark(PartitionId partition) => highWatermark();

    public IReadOnlyCollection<PartitionId> TakeChanged()
    {
        _generation++;
        _woken.Reset();
        PartitionId[] changed = [.. _seen.Keys.Where(HasChanged)];
        Array.ForEach(changed, partition => _seen[partition] = stateOf(partition));
        return changed;
    }

    public async ValueTask WaitAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        Task woken = _woken.WaitAsync(timeout, time, cancellationToken).AsTask();
        _ = await Task.WhenAny(woken, Changed);
        _woken.Set();
        await woken;
    }

    public void Wake() => _woken.Set();

    public void Dispose() => _generation++;

    private bool HasChanged(PartitionId partition) => !stateOf(partition).Equals(_seen[partition]);

    private async Task PollAsync(int generation)
    {
        do
        {
            await Task.Delay(Interval, time);
        }
        while (generation == _generation && !_seen.Keys.Any(HasChanged));
    }
}
