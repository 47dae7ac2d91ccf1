using Walrus.Broker.Frontends.Kafka.Configs;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Links;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>What handlers of Kafka's requests work with.</summary>
internal sealed record KafkaContext(
    IClusterView View, LogServices Services, IDataPlane Data, TimeProvider Time, KafkaOptions Options)
{
    public TopicLookup Topics => Services.Lookup;

    /// <summary>Kafka's names for what topics want.</summary>
    public TopicConfigs Configs => new(View.State.Configuration.TopicDefaults, Options.BatchBytesMax);

    /// <summary>Finds a topic by name or ID. This node catches up before it reports a topic or partition as unknown.</summary>
    /// <param name="reference">The name or ID.</param>
    /// <param name="whenUncertain">The API's retriable error, returned when this node cannot catch up.</param>
    /// <param name="partitions">The partitions that the request names. The caller rejects those that do not exist.</param>
    public async ValueTask<(TopicMetadata? Topic, KafkaError Error)> FindAsync(
        TopicReference reference, KafkaError whenUncertain = KafkaError.RequestTimedOut, IEnumerable<int>? partitions = null)
    {
        TopicName name = default;
        if (reference.Name is { } text && !TopicName.TryParse(text, out name))
        {
            return (null, KafkaError.UnknownTopicOrPartition);
        }

        if (FindLocally() is { } known && partitions?.Any(partition => partition >= known.Partitions.Length) != true)
        {
            return (known, KafkaError.None);
        }

        return !await Topics.TryCatchUpAsync() ? (null, whenUncertain)
            : FindLocally() is { } topic ? (topic, KafkaError.None)
            : (null, reference.Name is null ? KafkaError.UnknownTopicId : KafkaError.UnknownTopicOrPartition);

        TopicMetadata? FindLocally() => reference.Name is null ? FindById(reference.Id) : Topics.Find(name);
    }

    /// <summary>The topic of that id as known here; null when there is none.</summary>
    public TopicMetadata? FindById(Guid id) => Topics.Find(id);
}

/// <summary>What operators decide about Kafka's clients.</summary>
internal sealed record KafkaOptions
{
    /// <summary>Topics are made when a producer asks for one that is not there.</summary>
    public bool CreatesTopics { get; init; } = true;

    /// <summary>Partitions of a topic that a client makes without saying how many.</summary>
    public int Partitions { get; init; } = 1;

    /// <summary>Bytes of the largest batch that a topic takes, with the 12 of its offset and length: Kafka counts them.</summary>
    public int BatchBytesMax { get; init; } = Limits.FrameBytesDefault + 12;

    /// <summary>How long a group without members waits for more than the first one.</summary>
    public TimeSpan FirstRebalanceDelay { get; init; } = KafkaLimits.FirstRebalanceDelay;

    /// <summary>The directory of the store, as DescribeLogDirs names it.</summary>
    public string Directory { get; init; } = "";

    /// <summary>This node's listeners. Null advertises each node's default client address.</summary>
    public Advertisement? Advertised { get; init; }
}
