using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Broker.Clustering;
using Walrus.Broker.Commands;
using Walrus.Broker.Kafka.Configs;
using Walrus.Broker.Kafka.Records;

namespace Walrus.Broker.Kafka;

/// <summary>What handlers of Kafka's requests work with.</summary>
/// <param name="View">What this node knows of the cluster.</param>
/// <param name="Topics">Finds topics, also those that were made elsewhere a moment ago.</param>
/// <param name="Data">Entries.</param>
/// <param name="Proposer">Changes what the cluster has agreed on.</param>
/// <param name="Time">The clock.</param>
/// <param name="Options">What operators have set.</param>
internal sealed record KafkaContext(IClusterView View, TopicLookup Topics, DataPlane Data, IMetadataProposer Proposer, TimeProvider Time, KafkaOptions Options)
{
    /// <summary>Kafka's names for what topics want.</summary>
    public TopicConfigs Configs => new(View.State.Configuration.TopicDefaults, Options.BatchBytesMax);

    /// <summary>The topic that a request names or numbers, with the error when there is none.</summary>
    public async ValueTask<(TopicMetadata? Topic, KafkaError Error)> FindAsync(TopicReference reference)
    {
        if (reference.Name is not { } text)
        {
            return FindById(reference.Id) is { } known ? (known, KafkaError.None) : (null, KafkaError.UnknownTopicId);
        }

        if (!TopicName.TryParse(text, out TopicName name))
        {
            return (null, KafkaError.UnknownTopicOrPartition);
        }

        return (await Topics.FindAsync(name)).Topic is { } topic ? (topic, KafkaError.None) : (null, KafkaError.UnknownTopicOrPartition);
    }

    /// <summary>The topic of that id as known here; null when there is none.</summary>
    public TopicMetadata? FindById(Guid id) => View.State.Topics.Values.FirstOrDefault(topic => topic.Uuid.Value == id);

    /// <summary>
    /// The end of what readers see, and the partition as it is known after its leader has said so; null while no leader can tell. That partition has every
    /// segment of which a client may have heard from another node.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<(PartitionMetadata Chain, Offset End)?> FindEndAsync(PartitionId partition, CancellationToken cancellationToken) =>
        await Data.Ends.FindAsync(partition, cancellationToken) is { } end && View.State.FindPartition(partition) is { } chain ? (chain, Offset.Max(end, chain.Last.Base)) : null;

    /// <summary>
    /// The partition as known here, for a client that names <paramref name="epoch"/>. When that is newer than all of <paramref name="chain"/>, this node may
    /// have missed a rollover, and finds out first. Null while no leader can tell.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<PartitionMetadata?> CatchUpAsync(PartitionId partition, PartitionMetadata chain, int epoch, CancellationToken cancellationToken) =>
        epoch <= Epochs.NumberOf(chain.Last) ? chain : (await FindEndAsync(partition, cancellationToken))?.Chain;

    /// <summary>Proposes a change and waits for its end, at most <see cref="Limits.RouteWaitMax"/>.</summary>
    public async ValueTask<(MetadataResult? Result, KafkaError Error)> ProposeAsync(MetadataCommand command)
    {
        using CancellationTokenSource bound = new(Limits.RouteWaitMax, Time);
        try
        {
            ProposalOutcome outcome = await Proposer.ProposeAsync(command, bound.Token);
            return (outcome.Result, outcome.IsSuccess ? KafkaError.None : outcome.Result is { } refused ? ErrorOf(refused.Refusal) : KafkaError.RequestTimedOut);
        }
        catch (OperationCanceledException)
        {
            return (null, KafkaError.RequestTimedOut);
        }
    }

    private static KafkaError ErrorOf(MetadataRefusal refusal) => refusal switch
    {
        MetadataRefusal.UnknownTopic or MetadataRefusal.UnknownPartition => KafkaError.UnknownTopicOrPartition,
        MetadataRefusal.InternalTopic => KafkaError.InvalidTopic,
        MetadataRefusal.PartitionCountDiffers => KafkaError.TopicAlreadyExists,
        MetadataRefusal.InvalidPartitionCount => KafkaError.InvalidPartitions,
        MetadataRefusal.TooManyTopics or MetadataRefusal.TooManySegments => KafkaError.PolicyViolation,
        MetadataRefusal.InvalidConfiguration => KafkaError.InvalidConfig,
        MetadataRefusal.ConfigurationChanged or MetadataRefusal.UnknownNode or MetadataRefusal.NodeNotActive or MetadataRefusal.StaleIncarnation => KafkaError.RequestTimedOut, // Goes when it is asked again.
        _ => KafkaError.InvalidRequest,
    };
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

    /// <summary>Errors that a test wants its clients to meet; null outside of tests.</summary>
    public Faults.ScriptedAnswers? Scripted { get; init; }

    /// <summary>This node's listeners. Null advertises each node's default client address.</summary>
    public Links.Advertisement? Advertised { get; init; }
}
