using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Broker.Commands;
using Walrus.Broker.Kafka.Configs;

namespace Walrus.Broker.Kafka.Topics;

/// <summary>Makes topics, and gives them more partitions, as Kafka's clients ask for it.</summary>
internal sealed class TopicCreation(KafkaContext context, TopicPlacer placer)
{
    private const int Unsaid = -1;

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

    /// <summary>Makes a topic of the platform, unless it is there.</summary>
    public async ValueTask EnsureAsync(TopicName name, int partitions, TopicConfiguration configuration)
    {
        if (await placer.BeginAsync(partitions) is { } places)
        {
            try
            {
                _ = await context.ProposeAsync(new CreateTopic { Uuid = TopicUuid.Of(Guid.NewGuid()), Name = name, Partitions = places, AcceptsAnyCount = true, Configuration = configuration });
            }
            finally
            {
                placer.End(places);
            }
        }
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

        ImmutableArray<SegmentAssignment>? places = assigned ?? await placer.BeginAsync(more, context.View.State.SettingsOf(topic).ReplicationFactor);
        if (places is not { } placed)
        {
            return new TopicOutcome(growing.Name, KafkaError.RequestTimedOut, "too few nodes are reachable; retry later");
        }

        try
        {
            (MetadataResult? result, KafkaError ended) = await context.ProposeAsync(new AddPartitions(topic.Id, present, placed));
            return new TopicOutcome(growing.Name, ended, ended == KafkaError.None || result is null ? null : RefusalTexts.Describe(result));
        }
        finally
        {
            placer.End(placed);
        }
    }

    private async ValueTask<CreatedTopic> CreateAssignedAsync(TopicName name, NewTopic topic, TopicConfiguration configuration, bool onlyChecks)
    {
        if (topic.Partitions != Unsaid || topic.Replicas != Unsaid)
        {
            return Refuse(topic, KafkaError.InvalidRequest, "nodes are named, so the numbers of partitions and replicas are to be -1");
        }

        ReplicaAssignment[] ordered = [.. topic.Assignments.OrderBy(static assignment => assignment.Partition)];
        return !ordered.Select(static assignment => assignment.Partition).SequenceEqual(Enumerable.Range(0, ordered.Length)) || Assign([.. ordered.Select(static assignment => assignment.Nodes)]) is not { } places
            ? Refuse(topic, KafkaError.InvalidReplicaAssignment, "partitions count from 0 without gaps, each with as many nodes as the others, which are there")
            : await EndAsync(name, topic, configuration with { ReplicationFactor = places[0].Replicas.Count }, places, onlyChecks);
    }

    private async ValueTask<CreatedTopic> CreatePlacedAsync(TopicName name, NewTopic topic, TopicConfiguration configuration, bool onlyChecks)
    {
        int partitions = topic.Partitions == Unsaid ? context.Options.Partitions : topic.Partitions;
        if (partitions is < 1 or > Limits.TopicPartitionsMax)
        {
            return Refuse(topic, KafkaError.InvalidPartitions, $"a topic has 1 to {Limits.TopicPartitionsMax} partitions");
        }

        int nodes = context.View.State.Nodes.Values.Count(static node => node.Status == NodeStatus.Alive);
        if (topic.Replicas != Unsaid && (topic.Replicas < 1 || topic.Replicas > Math.Min(nodes, Limits.ReplicationFactorMax)))
        {
            return Refuse(topic, KafkaError.InvalidReplicationFactor, $"there are {nodes} nodes for {topic.Replicas} replicas");
        }

        int? copies = topic.Replicas == Unsaid ? null : topic.Replicas;
        if (await placer.BeginAsync(partitions, copies) is not { } places)
        {
            return Refuse(topic, KafkaError.RequestTimedOut, "too few nodes are reachable; retry later");
        }

        try
        {
            return await EndAsync(name, topic, configuration with { ReplicationFactor = copies }, places, onlyChecks);
        }
        finally
        {
            placer.End(places);
        }
    }

    private async ValueTask<CreatedTopic> EndAsync(TopicName name, NewTopic topic, TopicConfiguration configuration, ImmutableArray<SegmentAssignment> places, bool onlyChecks)
    {
        TopicUuid uuid = onlyChecks ? TopicUuid.None : TopicUuid.Of(Guid.NewGuid());
        if (!onlyChecks)
        {
            (MetadataResult? result, KafkaError error) = await context.ProposeAsync(new CreateTopic { Uuid = uuid, Name = name, Partitions = places, Configuration = configuration });
            if (error != KafkaError.None || result!.Outcome == MetadataOutcome.AlreadyApplied)
            {
                return Refuse(topic, error == KafkaError.None ? KafkaError.TopicAlreadyExists : error, result is null ? "the cluster has no leader at the moment" : RefusalTexts.Describe(result));
            }
        }

        return new CreatedTopic(topic.Name, KafkaError.None)
        {
            Id = uuid.Value,
            Partitions = places.Length,
            Replicas = (short)places[0].Replicas.Count,
            Configs = [.. context.Configs.Describe(configuration)],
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
