using Walrus.Cluster;
using Walrus.Kafka;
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
internal sealed record KafkaContext(
    IClusterView View, TopicLookup Topics, IKafkaData Data, IMetadataProposer Proposer, TimeProvider Time, KafkaOptions Options)
{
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

    /// <summary>Whether clients of the partition should use another node; see <see cref="Reachability.IsCutOffFrom"/>.</summary>
    public bool IsCutOffFrom(PartitionId partition) => View.State.FindPartition(partition) is { } chain && View.IsCutOffFrom(chain);

    /// <summary>The partition's offsets as confirmed by its leader. Null when no leader can confirm them.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<ConfirmedPartition?> ConfirmAsync(PartitionId partition, CancellationToken cancellationToken) =>
        !IsCutOffFrom(partition)
        && await Data.Ends.FindEndsAsync(partition, cancellationToken) is var (committed, logEnd)
        && View.State.FindPartition(partition) is { } chain
            ? new ConfirmedPartition(chain, Offset.Max(committed, chain.Last.Base), Offset.Max(logEnd, chain.Last.Base))
            : null;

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
