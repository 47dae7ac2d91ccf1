namespace Walrus.Cluster.Tests.Routing.Fakes;

/// <summary>Finds changed partitions by comparing their states every 20 ms of test time.</summary>
internal sealed class PollingWatch(TimeProvider time, Func<PartitionId, object> stateOf) : IPartitionWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    private readonly Dictionary<PartitionId, object?> _seen = [];
    private int _generation;

    public Task Changed => PollAsync(_generation);

    public void Add(PartitionId partition) => _seen.TryAdd(partition, null);

    public IReadOnlyCollection<PartitionId> TakeChanged()
    {
        _generation++;
        PartitionId[] changed = [.. _seen.Keys.Where(HasChanged)];
        Array.ForEach(changed, partition => _seen[partition] = stateOf(partition));
        return changed;
    }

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
