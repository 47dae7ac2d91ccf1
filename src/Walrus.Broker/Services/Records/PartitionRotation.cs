using System.Collections.Concurrent;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>Selects partitions round-robin, per topic. The state is in memory, so a restart begins at partition 0.</summary>
internal sealed class PartitionRotation
{
    private readonly ConcurrentDictionary<TopicId, Turn> _turns = new();
    private int _begun;

    internal int Count => _turns.Count;

    /// <summary>Returns the topic's next partition.</summary>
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

    /// <summary>Adds a topic's counter. Topic deletions are not tracked, so all counters are cleared when there are too many.</summary>
    private Turn Begin(TopicId topic)
    {
        if (Interlocked.Increment(ref _begun) > MetadataRules.TopicsMax)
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
