using System.Collections.Concurrent;
using Walrus.Cluster;

namespace Walrus.Broker.Services;

/// <summary>Whose turn it is among a topic's partitions. Kept in memory only: a restart begins again at partition 0.</summary>
internal sealed class PartitionRotation
{
    private readonly ConcurrentDictionary<TopicId, Turn> _turns = new();
    private int _begun;

    /// <summary>Topics that are kept in mind.</summary>
    internal int Count => _turns.Count;

    /// <summary>The number of the partition whose turn it is; the next call gets the next one.</summary>
    public int Next(TopicMetadata topic)
    {
        int partitions = topic.Partitions.Length;
        if (partitions == 1)
        {
            return 0;
        }

        Turn turn = _turns.TryGetValue(topic.Id, out Turn? known) ? known : Begin(topic.Id);
        return (int)(turn.Take() % (uint)partitions);
    }

    /// <summary>Deletions of topics are not reported here: once there are more than a cluster can have, most are gone, and all begin again.</summary>
    private Turn Begin(TopicId topic)
    {
        if (Interlocked.Increment(ref _begun) > Limits.ClusterTopicsMax)
        {
            _turns.Clear();
            _begun = 1;
        }

        return _turns.GetOrAdd(topic, static _ => new Turn());
    }

    private sealed class Turn
    {
        private int _last = -1;

        public uint Take() => unchecked((uint)Interlocked.Increment(ref _last));
    }
}
