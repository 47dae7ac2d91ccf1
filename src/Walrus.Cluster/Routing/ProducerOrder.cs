using System.Collections.Concurrent;

namespace Walrus.Cluster;

/// <summary>
/// Which batches of a producer are on their way through this node. One that overtakes those before it, because a leader refused them and took the next
/// moment's, is sent again behind them: to its sender that would look as if they were lost. Thread-safe.
/// </summary>
internal sealed class ProducerOrder
{
    private readonly ConcurrentDictionary<(PartitionId Partition, ProducerId Producer), Task> _last = new();

    /// <summary>Whether a batch of the producer is on its way.</summary>
    public bool IsUnderWay(PartitionId partition, ProducerId producer) => _last.ContainsKey((partition, producer));

    /// <summary>A batch goes on its way. Completes when the one before it has come to its end.</summary>
    public Task Add(PartitionId partition, ProducerId producer, Task end)
    {
        Task before = _last.GetValueOrDefault((partition, producer), Task.CompletedTask);
        _last[(partition, producer)] = end;
        return before;
    }

    /// <summary>A batch has come to its end.</summary>
    public void Remove(PartitionId partition, ProducerId producer, Task end) =>
        _ = _last.TryRemove(new KeyValuePair<(PartitionId Partition, ProducerId Producer), Task>((partition, producer), end));
}
