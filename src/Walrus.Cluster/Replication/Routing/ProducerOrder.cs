using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Tracks each producer's last in-flight batch. A batch that overtakes a rejected predecessor is then retried after it, instead of failing
/// with a sequence error. Thread-safe.
/// </summary>
internal sealed class ProducerOrder
{
    private readonly ConcurrentDictionary<(PartitionId Partition, ProducerId Producer), Task> _last = new();

    /// <summary>True if the producer has a batch in flight.</summary>
    public bool IsUnderWay(PartitionId partition, ProducerId producer) => _last.ContainsKey((partition, producer));

    /// <summary>Registers a batch and returns the task of its predecessor.</summary>
    public Task Add(PartitionId partition, ProducerId producer, Task end)
    {
        Task before = _last.GetValueOrDefault((partition, producer), Task.CompletedTask);
        _last[(partition, producer)] = end;
        return before;
    }

    /// <summary>Unregisters a completed batch.</summary>
    public void Remove(PartitionId partition, ProducerId producer, Task end) =>
        _ = _last.TryRemove(new KeyValuePair<(PartitionId Partition, ProducerId Producer), Task>((partition, producer), end));
}
