using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Links;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>The dependencies of the Kafka request handlers.</summary>
internal sealed record KafkaContext(
    IClusterView View, LogServices Services, IDataPlane Data, TimeProvider Time, KafkaOptions Options)
{
    public ILogger Log { get; init; } = NullLogger.Instance;

    public RecentNodes Recent { get; init; } = new(Time);

    /// <summary>Null if nobody collects the nodes' repair reports.</summary>
    public ReplicaCensus? Census { get; init; }

    public TopicLookup Topics => Services.Lookup;

    public TopicConfigs Configs => TopicConfigs.Of(View.State, Options.BatchBytesMax);

    /// <summary>
    /// Creates a coordinator topic unless it exists. Returns false if the topic is still missing from this node's metadata.
    /// </summary>
    public async ValueTask<bool> EnsureCoordinatorsAsync(TopicName topic)
    {
        if (View.HasMajority && View.State.FindTopic(topic) is null)
        {
            _ = await Services.Topics.CreateAsync(
                new TopicDefinition(topic, CoordinatorTopics.Partitions) { Configuration = CoordinatorTopics.Configuration });
        }

        return View.State.FindTopic(topic) is not null;
    }

    /// <summary>Finds a topic by name or ID in the local metadata.</summary>
    public TopicMetadata? FindLocally(TopicReference reference) =>
        reference.Name is null ? FindById(reference.Id) : TopicName.TryParse(reference.Name, out TopicName name) ? Topics.Find(name) : null;

    /// <summary>Finds a topic by ID in the local metadata.</summary>
    public TopicMetadata? FindById(Guid id) => Topics.Find(id);

    /// <summary>Computes and validates a topic's configuration after a client's changes.</summary>
    public ConfigOutcome ChangeConfigs(TopicConfiguration before, IReadOnlyList<ConfigChange> changes, bool replacesAll)
    {
        ConfigOutcome outcome = Configs.Change(before, changes, replacesAll);
        return outcome.Configuration is { } after && Services.Topics.FindConfigProblem(before, after) is { } problem
            ? ConfigOutcome.Reject(KafkaError.InvalidConfig, problem)
            : outcome;
    }
}

/// <summary>The configuration of the Kafka front end.</summary>
internal sealed record KafkaOptions
{
    /// <summary>Kafka's <c>auto.create.topics.enable</c>.</summary>
    public bool CreatesTopics { get; init; } = true;

    /// <summary>Kafka's <c>num.partitions</c>.</summary>
    public int Partitions { get; init; } = 1;

    /// <summary>Kafka's <c>message.max.bytes</c>, which includes the 12 bytes of a batch's offset and length fields.</summary>
    public int BatchBytesMax { get; init; } = FrameLimits.BytesDefault + 12;

    /// <summary>Kafka's <c>group.initial.rebalance.delay.ms</c>.</summary>
    public TimeSpan FirstRebalanceDelay { get; init; } = KafkaLimits.FirstRebalanceDelay;

    /// <summary>Kafka's <c>group.consumer.heartbeat.interval.ms</c>.</summary>
    public TimeSpan ConsumerHeartbeatInterval { get; init; } = KafkaLimits.ConsumerHeartbeatInterval;

    /// <summary>Kafka's <c>transaction.max.timeout.ms</c>.</summary>
    public TimeSpan TransactionTimeoutMax { get; init; } = ProducerLimits.TransactionTimeoutMax;

    /// <summary>The security protocol of the client listeners, such as <c>SASL_SSL</c>, depends on it.</summary>
    public bool RequiresTls { get; init; }

    /// <summary>The data directory that DescribeLogDirs reports.</summary>
    public string Directory { get; init; } = "";

    /// <summary>
    /// The addresses that this node advertises to clients, for each of its listeners. If null, responses list every broker with its default
    /// client address.
    /// </summary>
    public Advertisement? Advertised { get; init; }
}
