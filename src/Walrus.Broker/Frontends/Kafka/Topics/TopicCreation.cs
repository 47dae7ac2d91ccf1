using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>Applies Kafka's validation rules to CreateTopics and CreatePartitions items, then calls <see cref="TopicService"/>.</summary>
internal sealed class TopicCreation(KafkaContext context)
{
    private const int Unspecified = -1;

    /// <summary>Creates a topic. <paramref name="validateOnly"/> is Kafka's <c>validate_only</c>.</summary>
    /// <remarks><paramref name="validatedTarget"/> is a schedule's target that the same request has validated, and not created.</remarks>
    public async ValueTask<CreatedTopic> CreateAsync(NewTopic topic, bool validateOnly, CreatedTopic? validatedTarget = null)
    {
        if (!KafkaNames.IsValid(topic.Name) || !TopicName.TryParse(topic.Name, out TopicName name))
        {
            return Reject(topic, KafkaError.InvalidTopic, "a topic name must consist of 1 to 249 letters, digits, '.', '_' and '-'");
        }

        if (name.IsReserved)
        {
            return Reject(topic, KafkaError.InvalidTopic, "names that begin with '__walrus_' are reserved for internal topics");
        }

        if ((await context.Topics.FindAsync(name)).Topic is not null)
        {
            return Reject(topic, KafkaError.TopicAlreadyExists, $"topic '{name}' already exists");
        }

        if (KafkaNames.IsReserved(topic.Name))
        {
            return Reject(topic, KafkaError.InvalidTopic, KafkaNames.ReservedReason(topic.Name));
        }

        if (context.View.State.Topics.Values.FirstOrDefault(other => KafkaNames.Collide(other.Name.Value, topic.Name)) is { } twin)
        {
            return Reject(
                topic,
                KafkaError.InvalidTopic,
                $"the name collides with topic '{twin.Name}', because metric names do not distinguish '.' from '_'");
        }

        if (topic.Configs.FirstOrDefault(static config => config.Value is null).Name is { } empty)
        {
            return Reject(topic, KafkaError.InvalidConfig, $"'{empty}' has no value");
        }

        // The valid values of min.insync.replicas depend on the factor. An invalid factor is rejected later.
        int factor = topic.Assignments.Count > 0 ? topic.Assignments[0].Nodes.Count : topic.Replicas;
        ConfigOutcome outcome = context.ChangeConfigs(
            TopicConfiguration.Default with { ReplicationFactor = factor > 0 ? factor : null },
            [.. topic.Configs.Select(static config => new ConfigChange(config.Name, ConfigOperation.Set, config.Value))],
            replacesAll: false);
        if (outcome.Configuration is not { } configuration)
        {
            return Reject(topic, outcome.Error, outcome.Reason!);
        }

        TopicDefinition definition = new(name, Unspecified)
        {
            Configuration = configuration,
            IsDryRun = validateOnly,
            PlannedTargetPartitions = validatedTarget?.Partitions,
        };
        return await (topic.Assignments.Count > 0 ? CreateAssignedAsync(topic, definition) : CreatePlacedAsync(topic, definition));
    }

    public async ValueTask<TopicOutcome> GrowAsync(TopicFinder finder, GrowingTopic growing, bool validateOnly)
    {
        (TopicMetadata? topic, KafkaError error) = await finder.FindAsync(new TopicReference(Guid.Empty, growing.Name));
        if (topic is not { IsInternal: false })
        {
            return new TopicOutcome(growing.Name, error == KafkaError.None ? KafkaError.InvalidTopic : error);
        }

        int present = topic.Partitions.Length;
        int more = growing.Count - present;
        if (more <= 0 || growing.Count > PartitionNumber.PartitionsMax)
        {
            return new TopicOutcome(
                growing.Name,
                KafkaError.InvalidPartitions,
                $"the topic has {present} partitions; the new count must be higher, and at most {PartitionNumber.PartitionsMax}");
        }

        ImmutableArray<SegmentAssignment>? assigned = null;
        int factor = PartitionReplicas.FactorOf(context.View.State, topic);
        if (growing.Assignments is { } wanted
            && (wanted.Count != more || wanted[0].Count != factor || (assigned = Assign([.. wanted])) is null))
        {
            return new TopicOutcome(
                growing.Name,
                KafkaError.InvalidReplicaAssignment,
                $"assign {factor} distinct, active brokers to each new partition, as the topic's replication factor requires");
        }

        if (validateOnly)
        {
            return new TopicOutcome(growing.Name, KafkaError.None);
        }

        BrokerError? failure = await context.Services.Topics.AddPartitionsAsync(topic, more, assigned);
        if (failure is null && growing.Assignments is { } lists)
        {
            failure = await KeepAssignmentAsync(topic, present, lists);
        }

        return new TopicOutcome(growing.Name, AdminErrors.Of(failure), failure?.Message);
    }

    private async ValueTask<CreatedTopic> CreateAssignedAsync(NewTopic topic, TopicDefinition definition)
    {
        if (topic.Partitions != Unspecified || topic.Replicas != Unspecified)
        {
            return Reject(
                topic, KafkaError.InvalidRequest, "with a replica assignment, the partition count and the replication factor must be -1");
        }

        ReplicaAssignment[] ordered = [.. topic.Assignments.OrderBy(static assignment => assignment.Partition)];
        IReadOnlyList<int>[] lists = [.. ordered.Select(static assignment => assignment.Nodes)];
        if (!ordered.Select(static assignment => assignment.Partition).SequenceEqual(Enumerable.Range(0, ordered.Length))
            || Assign(lists) is not { } places)
        {
            return Reject(
                topic,
                KafkaError.InvalidReplicaAssignment,
                "number the partitions consecutively from 0, and assign the same number of distinct, active brokers to each");
        }

        CreatedTopic created = await SubmitAsync(topic, definition with
        {
            Partitions = places.Length,
            Configuration = definition.Configuration with { ReplicationFactor = places[0].Replicas.Count },
            Assignments = places,
        });
        if (created.Error != KafkaError.None || definition.IsDryRun || context.View.State.FindTopic(definition.Name) is not { } stored)
        {
            return created;
        }

        BrokerError? failure = await KeepAssignmentAsync(stored, first: 0, lists);
        return failure is null ? created : Reject(topic, AdminErrors.Of(failure), failure.Message);
    }

    /// <summary>Stores new partitions' replica lists as a reassignment, which keeps their nodes and their order.</summary>
    private async ValueTask<BrokerError?> KeepAssignmentAsync(TopicMetadata topic, int first, IEnumerable<IReadOnlyList<int>> lists)
    {
        ImmutableArray<PartitionReassignment> partitions =
        [
            .. lists.Select((nodes, index) =>
                new PartitionReassignment(new PartitionNumber(first + index), [.. nodes.Select(static node => new NodeId(node))])),
        ];
        BrokerError? failure = await context.Services.Topics.ReassignAsync(topic, partitions, setsFactor: false);
        return failure is null
            ? null
            : failure with { Message = $"the partitions exist, but their assignment was not stored: {failure.Message}. Reassign them" };
    }

    private async ValueTask<CreatedTopic> CreatePlacedAsync(NewTopic topic, TopicDefinition definition)
    {
        int partitions = topic.Partitions == Unspecified ? DefaultPartitionsOf(definition) : topic.Partitions;
        if (partitions is < 1 or > PartitionNumber.PartitionsMax)
        {
            return Reject(topic, KafkaError.InvalidPartitions, $"the partition count must be from 1 to {PartitionNumber.PartitionsMax}");
        }

        int nodes = context.View.State.Nodes.Values.Count(static node => node.Status == NodeStatus.Alive);
        if (topic.Replicas != Unspecified && (topic.Replicas < 1 || topic.Replicas > Math.Min(nodes, NodeId.ReplicationFactorMax)))
        {
            return Reject(
                topic,
                KafkaError.InvalidReplicationFactor,
                $"replication factor {topic.Replicas} is invalid for a cluster of {nodes} active brokers");
        }

        int? factor = topic.Replicas == Unspecified ? null : topic.Replicas;
        TopicConfiguration configuration = definition.Configuration with { ReplicationFactor = factor };
        return await SubmitAsync(topic, definition with { Partitions = partitions, Configuration = configuration });
    }

    /// <summary>A schedule topic needs its target's count. So does a TOPIC.later that a producer creates too early.</summary>
    private int DefaultPartitionsOf(TopicDefinition definition)
    {
        TopicMetadata? target = definition.Configuration.Extra.ScheduleTarget is { } name
            ? context.View.State.FindTopic(name)
            : ScheduleConfigRules.FindDefaultTarget(context.View.State, definition.Name.Value);
        return definition.PlannedTargetPartitions ?? target?.Partitions.Length ?? context.Options.Partitions;
    }

    private async ValueTask<CreatedTopic> SubmitAsync(NewTopic topic, TopicDefinition definition)
    {
        Result<TopicCreationResult> created = await context.Services.Topics.CreateAsync(definition with { AcceptsAnyCount = false });
        if (created.Error is { } error)
        {
            return Reject(topic, AdminErrors.Of(error), error.Message);
        }

        (TopicUuid uuid, ImmutableArray<SegmentAssignment> places, bool alreadyExisted) = created.Value;
        if (alreadyExisted)
        {
            return Reject(topic, KafkaError.TopicAlreadyExists, $"topic '{topic.Name}' already exists");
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
    /// Converts a manual replica assignment; each partition's first node becomes its leader. Returns null if the assignment is invalid.
    /// </summary>
    private ImmutableArray<SegmentAssignment>? Assign(IReadOnlyList<int>[] nodes)
    {
        ImmutableArray<SegmentAssignment>.Builder places = ImmutableArray.CreateBuilder<SegmentAssignment>(nodes.Length);
        foreach (IReadOnlyList<int> wanted in nodes)
        {
            bool isValid = wanted.Count == nodes[0].Count
                && wanted.Count is > 0 and <= NodeId.ReplicationFactorMax
                && wanted.Distinct().Count() == wanted.Count
                && wanted.All(node => context.View.State.FindNode(new NodeId(node)) is { Status: NodeStatus.Alive });
            if (!isValid || ReplicaSet.TryCreate(wanted.Select(static node => new NodeId(node))) is not { } replicas)
            {
                return null;
            }

            places.Add(new SegmentAssignment(context.View.State.FindNode(new NodeId(wanted[0]))!.CurrentIncarnation, replicas));
        }

        return places.ToImmutable();
    }

    private static CreatedTopic Reject(NewTopic topic, KafkaError error, string reason) => new(topic.Name, error) { Reason = reason };
}
