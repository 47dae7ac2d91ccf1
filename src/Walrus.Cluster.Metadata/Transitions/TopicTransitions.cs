using System.Buffers.Binary;
using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>Creates, deletes, configures and expands topics.</summary>
internal static class TopicTransitions
{
    public static MetadataTransition Create(ClusterMetadata state, CreateTopic command, MetadataBounds bounds)
    {
        if (state.FindTopic(command.Name) is { } known)
        {
            bool isSame = command.AcceptsAnyCount || known.Partitions.Length == command.Partitions.Length;
            MetadataResult response = isSame
                ? new MetadataResult(MetadataOutcome.AlreadyApplied)
                : MetadataResult.Reject(MetadataError.PartitionCountDiffers) with { Count = known.Partitions.Length };
            return MetadataTransition.Unchanged(state, response with { Topic = known.Id });
        }

        MetadataResult? rejection = Check(state, command, bounds);
        return rejection is null ? Make(state, command) : MetadataTransition.Unchanged(state, rejection);
    }

    public static MetadataTransition Delete(ClusterMetadata state, DeleteTopic command)
    {
        if (state.FindTopic(command.Topic) is not { } topic)
        {
            // An assigned ID that no longer exists belongs to a deleted topic.
            bool wasThere = command.Topic >= TopicId.First && command.Topic < state.NextTopic;
            return wasThere
                ? MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied) { Topic = command.Topic })
                : MetadataTransition.Rejected(state, MetadataError.UnknownTopic);
        }

        if (topic.IsInternal)
        {
            return MetadataTransition.Unchanged(state, MetadataResult.Reject(MetadataError.InternalTopic) with { Topic = topic.Id });
        }

        if (topic.Configuration.Extra.IsProtected && state.Level >= FormatLevel.Three)
        {
            return MetadataTransition.Unchanged(state, MetadataResult.Reject(MetadataError.TopicProtected) with { Topic = topic.Id });
        }

        ClusterMetadata after = state with
        {
            Topics = state.Topics.Remove(topic.Id),
            TopicIds = state.TopicIds.Remove(topic.Name),
            Queues = state.Queues.Without(topic.Id),
            Reassignments = state.Reassignments.RemoveRange(Enumerable.Range(0, topic.Partitions.Length).Select(topic.PartitionId)),
            FirstEpochs = state.Level >= FormatLevel.Two ? state.FirstEpochs.AfterDeleting(topic) : state.FirstEpochs,
            SegmentCount = state.SegmentCount - topic.Partitions.Sum(partition => (long)partition.Segments.Count),
        };
        return MetadataTransition.Done(
            after, new MetadataResult(MetadataOutcome.Done) { Topic = topic.Id }, new TopicDeleted(topic.Id, topic.Name));
    }

    public static MetadataTransition Configure(ClusterMetadata state, ConfigureTopic command)
    {
        if (state.FindTopic(command.Topic) is not { } topic)
        {
            return MetadataTransition.Rejected(state, MetadataError.UnknownTopic);
        }

        MetadataResult? unchanged = !command.Configuration.IsValid ? MetadataResult.Reject(MetadataError.InvalidConfiguration)
            : topic.Configuration == command.Configuration ? new MetadataResult(MetadataOutcome.AlreadyApplied)
            : topic.ConfigurationVersion != command.Expected ? MetadataResult.Reject(MetadataError.ConfigurationChanged)
            : state.Level >= FormatLevel.Three
                && !MirrorState.MayChange(topic.Configuration.Extra.Mirror, command.Configuration.Extra.Mirror)
                ? MetadataResult.Reject(MetadataError.InvalidConfiguration)
            : null;
        if (unchanged is not null)
        {
            return MetadataTransition.Unchanged(state, unchanged with { Topic = topic.Id, Version = topic.ConfigurationVersion });
        }

        TopicMetadata after = topic with { Configuration = command.Configuration, ConfigurationVersion = topic.ConfigurationVersion.Next };
        return MetadataTransition.Done(
            state.With(after),
            new MetadataResult(MetadataOutcome.Done) { Topic = topic.Id, Version = after.ConfigurationVersion },
            new TopicConfigured(after.Id, after.ConfigurationVersion, after.Configuration));
    }

    public static MetadataTransition AddPartitions(ClusterMetadata state, AddPartitions command, MetadataBounds bounds)
    {
        if (state.FindTopic(command.Topic) is not { } topic)
        {
            return MetadataTransition.Rejected(state, MetadataError.UnknownTopic);
        }

        int present = topic.Partitions.Length;
        MetadataResult? rejection = topic.IsInternal ? MetadataResult.Reject(MetadataError.InternalTopic)
            : present != command.Present ? MetadataResult.Reject(MetadataError.PartitionCountDiffers) with { Count = present }
            : CheckAssignments(state, command.Partitions, present, bounds);
        if (rejection is not null)
        {
            return MetadataTransition.Unchanged(state, rejection with { Topic = topic.Id });
        }

        ImmutableArray<PartitionMetadata> added = NewPartitions(state, topic.Name, command.Partitions, starts: []);
        TopicMetadata after = topic with { Partitions = topic.Partitions.AddRange(added) };
        return new MetadataTransition(
            state.With(after) with { NextSerial = state.NextSerial.After(added.Length), SegmentCount = state.SegmentCount + added.Length },
            new MetadataResult(MetadataOutcome.Done) { Topic = topic.Id, Count = after.Partitions.Length },
            [.. added.Select((partition, index) => new SegmentOpened(topic.PartitionId(present + index), partition.Last))]);
    }

    private static MetadataResult? Check(ClusterMetadata state, CreateTopic command, MetadataBounds bounds)
    {
        bool areStartsSound = command.Starts.IsEmpty
            || (command.Starts.Length == command.Partitions.Length
                && command.Starts.All(static start => start.Value <= Offset.NumberMax));
        areStartsSound &= command.FirstSegments.IsEmpty
            || (command.FirstSegments.Length == command.Starts.Length
                && command.FirstSegments.All(static number => number.Value is > 0 and < SegmentNumber.ValueMax)
                && state.Topics.Values.All(topic => topic.Uuid != command.Uuid));
        return !command.Configuration.IsValid ? MetadataResult.Reject(MetadataError.InvalidConfiguration)
            : state.Topics.Count >= bounds.Topics || IdOf(state, command).Value >= Offset.NumberMax
                ? MetadataResult.Reject(MetadataError.TooManyTopics)
            : !areStartsSound ? MetadataResult.Reject(MetadataError.InvalidValue)
            : CheckAssignments(state, command.Partitions, 0, bounds);
    }

    private static MetadataResult? CheckAssignments(
        ClusterMetadata state, ImmutableArray<SegmentAssignment> assignments, int present, MetadataBounds bounds) =>
        assignments.Length < 1 || present + assignments.Length > PartitionNumber.PartitionsMax
            ? MetadataResult.Reject(MetadataError.InvalidPartitionCount)
        : state.SegmentCount + assignments.Length > bounds.SegmentsForRollover ? MetadataResult.Reject(MetadataError.TooManySegments)
        : assignments.Select(assignment => AssignmentRules.Check(state, assignment))
            .FirstOrDefault(static rejection => rejection is not null);

    /// <summary>
    /// Chooses a new topic's ID. A topic restored from a backup skips a random number of IDs, so that the topic IDs held by clients of the
    /// old cluster, for example in delivery receipts, do not match it by accident.
    /// </summary>
    private static TopicId IdOf(ClusterMetadata state, CreateTopic command) => command.Starts.IsEmpty
        ? state.NextTopic
        : new TopicId(
            state.NextTopic.Value
                + (BinaryPrimitives.ReadInt32BigEndian(command.Uuid.Value.ToByteArray(bigEndian: true).AsSpan(^sizeof(int))) & 0xFF_FFFF));

    private static MetadataTransition Make(ClusterMetadata state, CreateTopic command)
    {
        TopicMetadata topic = new()
        {
            Id = IdOf(state, command),
            Uuid = command.Uuid != TopicUuid.None || state.Level == FormatLevel.First
                ? command.Uuid
                : ClusterSeed.UuidOf(state.Seed, state.NextTopic),
            Name = command.Name,
            Configuration = command.Configuration,
            ConfigurationVersion = ConfigurationVersion.First,
            Partitions = NewPartitions(state, command.Name, command.Partitions, command.Starts),
        };
        topic = command.FirstSegments.IsEmpty ? topic : topic with { Partitions = Rebuilt(topic.Partitions, command.FirstSegments) };
        ClusterMetadata after = state.With(topic) with
        {
            TopicIds = state.TopicIds.Add(topic.Name, topic.Id),
            NextTopic = topic.Id.Next,
            NextSerial = topic.Partitions[^1].Last.Serial.After(1),
            SegmentCount = state.SegmentCount + topic.Partitions.Length,
        };
        ImmutableArray<MetadataEvent> events =
        [
            new TopicCreated(topic.Id, topic.Name, topic.Partitions.Length),
            .. topic.Partitions.Select((partition, number) => new SegmentOpened(topic.PartitionId(number), partition.Last)),
        ];
        return new MetadataTransition(after, new MetadataResult(MetadataOutcome.Done) { Topic = topic.Id }, events);
    }

    private static ImmutableArray<PartitionMetadata> NewPartitions(
        ClusterMetadata state, TopicName topic, ImmutableArray<SegmentAssignment> assignments, ImmutableArray<Offset> starts) =>
    [
        .. assignments.Select((assignment, number) => new PartitionMetadata(
            [FirstSegment(assignment, state.NextSerial.After(number), starts.ElementAtOrDefault(number), state.FirstEpochs.Of(topic))])),
    ];

    /// <summary>
    /// For a topic rebuilt from tiered storage, gives each partition's first segment its number from <paramref name="numbers"/>. Reserves
    /// an epoch and a serial number for each lower segment number, which <see cref="AttachSegments"/> may fill later.
    /// </summary>
    private static ImmutableArray<PartitionMetadata> Rebuilt(
        ImmutableArray<PartitionMetadata> created, ImmutableArray<SegmentNumber> numbers)
    {
        long skipped = 0;
        return
        [
            .. created.Zip(numbers, (partition, number) => new PartitionMetadata(
            [
                partition.Last with
                {
                    Number = number,
                    Epoch = new SegmentEpoch(number.Value),
                    LeaderEpoch = new LeaderEpoch(Math.Max(number.Value, partition.Last.LeaderEpoch.Value)),
                    Serial = new SegmentSerial(partition.Last.Serial.Value + (skipped += number.Value - 1)),
                },
            ]) { RebuiltAt = partition.Start }),
        ];
    }

    private static SegmentMetadata FirstSegment(SegmentAssignment assignment, SegmentSerial serial, Offset start, LeaderEpoch epoch) =>
        new()
        {
            Number = SegmentNumber.First,
            Serial = serial,
            LeaderEpoch = epoch,
            Epoch = SegmentEpoch.First,
            Leader = assignment.Leader,
            Replicas = assignment.Replicas,
            Base = start,
        };
}
