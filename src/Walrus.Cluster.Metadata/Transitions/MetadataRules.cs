using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>The pure transition function of the metadata state machine. Invalid commands are rejected and never throw.</summary>
public static class MetadataRules
{
    /// <summary>Maximum topics per cluster.</summary>
    public const int TopicsMax = 100_000;

    /// <summary>
    /// Cluster-wide segment count at which new topics and ordinary segment rollovers are rejected. The metadata of each segment takes about
    /// 190 bytes on every node.
    /// </summary>
    public const int SegmentsRolloverMax = 4_000_000;

    /// <summary>Maximum segments per cluster. Exceeds the rollover limit so that failover can still create segments.</summary>
    public const int SegmentsMax = 5_000_000;

    /// <summary>Applies a command. The caller sets the metadata version.</summary>
    public static MetadataTransition Apply(ClusterMetadata state, MetadataCommand command) => Apply(state, command, MetadataBounds.Default);

    /// <summary>Applies a command with custom limits, for tests.</summary>
    internal static MetadataTransition Apply(ClusterMetadata state, MetadataCommand command, MetadataBounds bounds)
    {
        if (command is BootstrapCluster found)
        {
            return ClusterTransitions.Found(state, found);
        }

        if (CommandLevels.LevelOf(command) > state.Level)
        {
            // Older builds do not know this command. All nodes must compute the same result, so reject it as they do.
            return MetadataTransition.Rejected(state, MetadataError.UnknownCommand);
        }

        return state.Cluster == ClusterId.None ? MetadataTransition.Rejected(state, MetadataError.NotFounded) : command switch
        {
            SetClusterConfiguration set => ClusterTransitions.Configure(state, set),
            RaiseLevel raise => LevelTransition.Raise(state, raise),
            ChangeAccess change => AccessTransition.Change(state, change),
            ChangeSchemas change => SchemaTransition.Change(state, change),
            RegisterNode register => RegisterTransition.Register(state, register, bounds),
            ActivateNode activate => NodeTransitions.Activate(state, activate),
            SetRack set => NodeTransitions.SetRack(state, set),
            SetListeners set => NodeTransitions.SetListeners(state, set),
            ConfigureQueue queue => QueueTransition.Configure(state, queue),
            CreateSecret create => SecretTransitions.Create(state, create),
            RotateSecret rotate => SecretTransitions.Rotate(state, rotate),
            ConfirmSecret confirm => SecretTransitions.Confirm(state, confirm),
            DrainNode drain => NodeTransitions.Drain(state, drain),
            RemoveNode remove => NodeTransitions.Remove(state, remove),
            CreateTopic create => TopicTransitions.Create(state, create, bounds),
            DeleteTopic delete => TopicTransitions.Delete(state, delete),
            ConfigureTopic configure => TopicTransitions.Configure(state, configure),
            ReassignPartitions reassign => ReassignmentTransitions.Request(state, reassign),
            AddPartitions add => TopicTransitions.AddPartitions(state, add, bounds),
            SegmentCommand named => OnPartition(state, named.Partition, partition => OnSegment(state, named, partition, bounds)),
            TrimSegments trim => OnPartition(state, trim.Partition, partition => SegmentTransitions.Trim(state, trim, partition)),
            AdvanceStarts advance => StartTransition.Advance(state, advance),
            RequestCompaction request => CompactionTransitions.Request(state, request),
            BindTier bind => TierTransitions.Bind(state, bind),
            DropReplicas drop => TierTransitions.Drop(state, drop),
            AttachSegments attach =>
                OnPartition(state, attach.Partition, metadata => TierTransitions.Attach(state, attach, metadata, bounds)),
            ReserveProducers reserve => ProducerTransitions.Reserve(state, reserve),
            _ => MetadataTransition.Rejected(state, MetadataError.UnknownCommand),
        };
    }

    private static MetadataTransition OnPartition(
        ClusterMetadata state, PartitionId id, Func<PartitionMetadata, MetadataTransition> apply) =>
        state.FindPartition(id) is { } partition
            ? apply(partition)
            : MetadataTransition.Rejected(
                state, state.FindTopic(id.Topic) is null ? MetadataError.UnknownTopic : MetadataError.UnknownPartition);

    private static MetadataTransition OnSegment(
        ClusterMetadata state, SegmentCommand command, PartitionMetadata partition, MetadataBounds bounds)
    {
        if (partition.Find(command.Segment) is not { } segment)
        {
            bool wasThere = command.Segment.Value >= SegmentNumber.First.Value && command.Segment.Value < partition.First.Number.Value;
            return MetadataTransition.Rejected(state, wasThere ? MetadataError.SegmentTrimmed : MetadataError.UnknownSegment);
        }

        return command switch
        {
            BeginSeal begin => SealTransitions.Begin(state, begin, partition, segment),
            CompleteSeal complete => SealTransitions.Complete(state, complete, partition, segment, bounds),
            ContinueSegment next => SealTransitions.Continue(state, next, partition, segment),
            SetReplicas replicas => SegmentTransitions.SetReplicas(state, replicas, partition, segment),
            MarkSequenced mark => ProducerTransitions.Mark(state, mark, partition, segment),
            BeginCompaction begin => CompactionTransitions.Begin(state, begin, partition, segment),
            AbortCompaction abort => CompactionTransitions.Abort(state, abort, partition),
            CompleteCompaction complete => CompactionTransitions.Complete(state, complete, partition),
            StoreSegment store => TierTransitions.Store(state, store, partition, segment),
            StartTombstoneRetention start => CompactionTransitions.StartRetention(state, start, partition),
            _ => MetadataTransition.Rejected(state, MetadataError.UnknownCommand),
        };
    }
}

/// <summary>The effect of a command: the new state, the result for the proposer, and the events in order.</summary>
public sealed record MetadataTransition(ClusterMetadata State, MetadataResult Result, ImmutableArray<MetadataEvent> Events)
{
    internal static MetadataTransition Done(ClusterMetadata state, MetadataResult result, params ReadOnlySpan<MetadataEvent> events) =>
        new(state, result, [.. events]);

    internal static MetadataTransition Unchanged(ClusterMetadata state, MetadataResult result) => new(state, result, []);

    internal static MetadataTransition Rejected(ClusterMetadata state, MetadataError rejection, NodeIncarnation node = default) =>
        Unchanged(state, MetadataResult.Reject(rejection, node));
}

/// <summary>Metadata size limits, adjustable for tests. All nodes must use the same values, or their states diverge.</summary>
internal sealed record MetadataBounds(int Topics, int Nodes, int SegmentsForRollover, int Segments)
{
    public static MetadataBounds Default { get; } =
        new(MetadataRules.TopicsMax, NodeId.ClusterNodesMax, MetadataRules.SegmentsRolloverMax, MetadataRules.SegmentsMax);
}
