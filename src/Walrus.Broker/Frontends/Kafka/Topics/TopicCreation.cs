using System.Collections.Immutable;
using Walrus.Broker.Frontends.Kafka.Configs;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>Makes topics, and gives them more partitions, as Kafka's clients ask for it.</summary>
internal sealed class TopicCreation(KafkaContext context)
{
    private const int Unspecified = -1;

    /// <summary>Makes a topic; refused where Kafka refuses it, too.</summary>
    /// <param name="topic">What is asked for.</param>
    /// <param name="onlyChecks">Nothing is made.</param>
    public async ValueTask<CreatedTopic> CreateAsync(NewTopic topic, bool onlyChecks)
    {
        if (!KafkaNames.IsValid(topic.Name) || !TopicName.TryParse(topic.Name, out TopicName name))
        {
            return Refuse(topic, KafkaError.InvalidTopic, "a topic's name has 1 to 249 letters, digits, '.', '_' and '-'");
        }

        if (name.IsReserved)
        {
            return Refuse(topic, KafkaError.InvalidTopic, "names that begin with '__walrus_' are those of the broker's own topics");
        }

        if ((await context.Topics.FindAsync(name)).Topic is not null)
        {
            return Refuse(topic, KafkaError.TopicAlreadyExists, $"topic '{name}' is there already");
        }

        if (KafkaNames.IsReserved(topic.Name))
        {
            return Refuse(topic, KafkaError.InvalidTopic, KafkaNames.ReservedReason(topic.Name));
        }

        if (context.View.State.Topics.Values.FirstOrDefault(other => KafkaNames.Collide(other.Name.Value, topic.Name)) is { } twin)
        {
            return Refuse(topic, KafkaError.InvalidTopic, $"metrics could not tell it from topic '{twin.Name}': '.' and '_' are the same there");
        }

        if (topic.Configs.FirstOrDefault(static config => config.Value is null).Name is { } empty)
        {
            return Refuse(topic, KafkaError.InvalidConfig, $"'{empty}' has no value");
        }

        ConfigOutcome outcome = context.Configs.Change(TopicConfiguration.Default, [.. topic.Configs.Select(static config => new ConfigChange(config.Name, ConfigOperation.Set, config.Value))], replacesAll: false);
        return outcome.Configuration is not { } configuration ? Refuse(topic, outcome.Error, outcome.Reason!)
            : topic.Assignments.Count > 0 ? await CreateAssignedAsync(name, topic, configuration, onlyChecks)
            : await CreatePlacedAsync(name, topic, configuration, onlyChecks);
    }

    /// <summary>Gives a topic more partitions.</summary>
    public async ValueTask<TopicOutcome> GrowAsync(GrowingTopic growing, bool onlyChecks)
    {
        (TopicMetadata? topic, KafkaError error) = await context.FindAsync(new TopicReference(Guid.Empty, growing.Name));
        if (topic is not { IsInternal: false })
        {
            return new TopicOutcome(growing.Name, error == KafkaError.None ? KafkaError.InvalidTopic : error);
        }

        int present = topic.Partitions.Length;
        int more = growing.Count - present;
        if (more <= 0 || growing.Count > Limits.TopicPartitionsMax)
        {
            return new TopicOutcome(growing.Name, KafkaError.InvalidPartitions, $"the topic has {present} partitions; it can have more, up to {Limits.TopicPartitionsMax}, and never fewer");
        }

        ImmutableArray<SegmentAssignment>? assigned = null;
        if (growing.Assignments is { } wanted && (wanted.Count != more || (assigned = Assign([.. wanted])) is null))
        {
            return new TopicOutcome(growing.Name, KafkaError.InvalidReplicaAssignment, "each new partition needs nodes that are there, as many as the others have");
        }

        if (onlyChecks)
        {
            return new TopicOutcome(growing.Name, KafkaError.None);
        }

        BrokerError? failure = await context.Services.Topics.AddPartitionsAsync(topic, more, assigned);
        return new TopicOutcome(growing.Name, AdminErrors.Of(failure), failure?.Message);
    }

    private async ValueTask<CreatedTopic> CreateAssignedAsync(TopicName name, NewTopic topic, TopicConfiguration configuration, bool onlyChecks)
    {
        if (topic.Partitions != Unspecified || topic.Replicas != Unspecified)
        {
            return Refuse(topic, KafkaError.InvalidRequest, "nodes are named, so the numbers of partitions and replicas are to be -1");
        }

        ReplicaAssignment[] ordered = [.. topic.Assignments.OrderBy(static assignment => assignment.Partition)];
        return !ordered.Select(static assignment => assignment.Partition).SequenceEqual(Enumerable.Range(0, ordered.Length)) || Assign([.. ordered.Select(static assignment => assignment.Nodes)]) is not { } places
            ? Refuse(topic, KafkaError.InvalidReplicaAssignment, "partitions count from 0 without gaps, each with as many nodes as the others, which are there")
            : await SubmitAsync(topic, new TopicDefinition(name, places.Length)
            {
                Configuration = configuration with { ReplicationFactor = places[0].Replicas.Count },
                Assignments = places,
                IsDryRun = onlyChecks,
            });
    }

    private async ValueTask<CreatedTopic> CreatePlacedAsync(TopicName name, NewTopic topic, TopicConfiguration configuration, bool onlyChecks)
    {
        int partitions = topic.Partitions == Unspecified ? context.Options.Partitions : topic.Partitions;
        if (partitions is < 1 or > Limits.TopicPartitionsMax)
        {
            return Refuse(topic, KafkaError.InvalidPartitions, $"a topic has 1 to {Limits.TopicPartitionsMax} partitions");
        }

        int nodes = context.View.State.Nodes.Values.Count(static node => node.Status == NodeStatus.Alive);
        if (topic.Replicas != Unspecified && (topic.Replicas < 1 || topic.Replicas > Math.Min(nodes, Limits.ReplicationFactorMax)))
        {
            return Refuse(topic, KafkaError.InvalidReplicationFactor, $"there are {nodes} nodes for {topic.Replicas} replicas");
        }

        configuration = configuration with { ReplicationFactor = topic.Replicas == Unspecified ? null : topic.Replicas };
        return await SubmitAsync(topic, new TopicDefinition(name, partitions) { Configuration = configuration, IsDryRun = onlyChecks });
    }

    private async ValueTask<CreatedTopic> SubmitAsync(NewTopic topic, TopicDefinition definition)
    {
        Result<TopicCreationResult> created = await context.Services.Topics.CreateAsync(definition with { AcceptsAnyCount = false });
        if (created.Error is { } error)
        {
            return Refuse(topic, AdminErrors.Of(error), error.Message);
        }

        (TopicUuid uuid, ImmutableArray<SegmentAssignment> places, bool alreadyExisted) = created.Value;
        if (alreadyExisted)
        {
            return Refuse(topic, KafkaError.TopicAlreadyExists, $"topic '{topic.Name}' already exists");
        }

        return new CreatedTopic(topic.Name, KafkaError.None)
        {
            Id = uuid.Value,
            Partitions = places.Length,
            Replicas = (short)places[0].Replicas.Count,
            Configs = [.. context.Configs.Describe(definition.Configuration)],
        };
    }

    /// <summary>
    /// Places partitions where a client wants them, the first node of each as its leader. Null when one of them is not there, or some have more than others.
    /// </summary>
    private ImmutableArray<SegmentAssignment>? Assign(IReadOnlyList<IReadOnlyList<int>> nodes)
    {
        ImmutableArray<SegmentAssignment>.Builder places = ImmutableArray.CreateBuilder<SegmentAssignment>(nodes.Count);
        foreach (IReadOnlyList<int> wanted in nodes)
        {
            bool isSound = wanted.Count == nodes[0].Count && wanted.Count is > 0 and <= Limits.ReplicationFactorMax && wanted.Distinct().Count() == wanted.Count
                && wanted.All(node => context.View.State.FindNode(new NodeId(node)) is { Status: NodeStatus.Alive });
            if (!isSound || ReplicaSet.TryCreate(wanted.Select(static node => new NodeId(node))) is not { } replicas)
            {
                return null;
            }

            places.Add(new SegmentAssignment(context.View.State.FindNode(new NodeId(wanted[0]))!.Life, replicas));
        }

        return places.ToImmutable();
    }

    private static CreatedTopic Refuse(NewTopic topic, KafkaError error, string reason) => new(topic.Name, error) { Reason = reason };
}
