using System.Threading.Channels;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Executes a failover seal: proposes BeginSeal, performs the I/O of a <see cref="SealCoordinator"/> and proposes the end offset. Supports
/// concurrent seals.
/// </summary>
internal sealed class SealOperation(
    IClusterView view, IMetadataProposer proposer, ISegmentPeers peers, SealPlacement placement, FailoverLog log, TimeProvider time)
{
    /// <summary>Timeout of one failover attempt to determine a segment's final length. All replicas are then queried again.</summary>
    public static readonly TimeSpan AttemptMax = TimeSpan.FromSeconds(10);

    private readonly SegmentContents _contents = new(view, peers, time);

    /// <summary>Returns true if the partition has an open segment again, or false if the caller should re-read the metadata.</summary>
    public async Task<bool> RunAsync(SegmentToSeal wanted, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        log.Began(wanted);
        using CancellationTokenSource attempt = new(AttemptMax, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, attempt.Token);
        bool isDone = false;
        try
        {
            isDone = await BeginAsync(wanted, either.Token) is { } sealing
                && await FindEndAsync(wanted, sealing, either.Token) is { } end
                && (await ContinueAsync(wanted, sealing, end, start, either.Token)
                    || await CompleteAsync(wanted, sealing, end, start, either.Token));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            log.TooLong(wanted, time.GetElapsedTime(start));
        }
        finally
        {
            log.Ended(isDone, time.GetElapsedTime(start));
        }

        return isDone;
    }

    /// <summary>Starts the seal and returns the segment with its new epoch, or null if the proposal fails.</summary>
    private async ValueTask<SegmentMetadata?> BeginAsync(SegmentToSeal wanted, CancellationToken cancellationToken)
    {
        NodeIncarnation own = view.Own;
        if (wanted.Segment.Status == SegmentStatus.Sealing && wanted.Segment.Coordinator == own)
        {
            return wanted.Segment; // Resume a seal that this incarnation started before a timeout or a Raft leader change.
        }

        ProposalOutcome outcome = await proposer.ProposeAsync(
            new BeginSeal(wanted.Partition, wanted.Segment.Number, wanted.Segment.Epoch, own), cancellationToken);
        if (outcome is { IsSuccess: true, Result.Segment: { Status: SegmentStatus.Sealing } sealing })
        {
            return sealing;
        }

        log.NotBegun(wanted, outcome);
        return null;
    }

    /// <summary>Determines the end offset from the replicas. Returns null if another node takes over the seal.</summary>
    private async ValueTask<FoundEnd?> FindEndAsync(SegmentToSeal wanted, SegmentMetadata segment, CancellationToken cancellationToken)
    {
        if (segment.Replicas.Nodes.All(IsRemoved))
        {
            log.Doubtful(wanted.Id, segment.Base); // All replicas were removed.
            return new FoundEnd(segment.Base, IsCertain: false, MayHaveLostRecords: true);
        }

        long start = time.GetTimestamp();
        SealCoordinator coordinator = new(segment.Replicas, segment.Epoch, TimeSpan.Zero, IsRemoved)
        {
            NeedsAckQuorum = placement.NeedsAckQuorum(wanted.Partition, segment.Replicas),
        };
        Channel<Action<SealCoordinator, TimeSpan>> inputs =
            Channel.CreateUnbounded<Action<SealCoordinator, TimeSpan>>(new UnboundedChannelOptions { SingleReader = true });
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> performing = [];
        using ITimer timer = time.CreateTimer(
            _ => inputs.Writer.TryWrite(static (to, now) => to.Tick(now)), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        coordinator.Tick(TimeSpan.Zero);
        try
        {
            while (true)
            {
                if (coordinator.WantsSpare && placement.Spare(segment.Replicas) is { } spare)
                {
                    log.SpareAdded(wanted.Id, spare);
                    coordinator.AddSpare(spare, time.GetElapsedTime(start));
                }

                foreach (SealEffect effect in coordinator.TakeEffects())
                {
                    if (effect is GiveUp reason)
                    {
                        log.GivenUp(wanted.Id, segment.Epoch, reason.Reason);
                    }

                    if (coordinator.IsDone)
                    {
                        if (coordinator is { End: { } left, MayHaveLostRecords: true })
                        {
                            log.Doubtful(wanted.Id, left);
                        }

                        return coordinator.End is { } end
                            ? new FoundEnd(end, coordinator.IsCertain, coordinator.MayHaveLostRecords, coordinator.Spare)
                            : null;
                    }

                    performing.RemoveAll(static task => task.IsCompletedSuccessfully);
                    performing.Add(PerformAsync(effect, wanted.Id, segment.Epoch, inputs.Writer, ended.Token));
                }

                TimeSpan now = time.GetElapsedTime(start);
                timer.Change(
                    coordinator.Wake is { } wake ? (wake > now ? wake - now : TimeSpan.Zero) : Timeout.InfiniteTimeSpan,
                    Timeout.InfiniteTimeSpan);
                Action<SealCoordinator, TimeSpan> input = await inputs.Reader.ReadAsync(cancellationToken);
                input(coordinator, time.GetElapsedTime(start));
            }
        }
        finally
        {
            await ended.CancelAsync();
            await Task.WhenAll(performing)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private bool IsRemoved(NodeId node) => view.State.FindNode(node) is not { Status: not NodeStatus.Removed };

    /// <summary>Performs one request and queues its response for the seal coordinator.</summary>
    private async Task PerformAsync(
        SealEffect effect,
        SegmentId segment,
        SegmentEpoch epoch,
        ChannelWriter<Action<SealCoordinator, TimeSpan>> responses,
        CancellationToken cancellationToken)
    {
        try
        {
            Action<SealCoordinator, TimeSpan> response = effect switch
            {
                FenceReplica ask => await AskAsync(ask.Replica, new SealRequest(segment, epoch), cancellationToken),
                CopyPart part => await CopyAsync(part, segment, epoch, cancellationToken),
                _ => throw new InvalidOperationException(
                    $"Internal error: the seal operation does not support the step {effect.GetType().Name}."),
            };
            responses.TryWrite(response);
        }
        catch (Exception defect) when (defect is not OperationCanceledException)
        {
            responses.TryComplete(defect);
        }
    }

    private async ValueTask<Action<SealCoordinator, TimeSpan>> AskAsync(
        NodeId node, SealRequest request, CancellationToken cancellationToken)
    {
        SealResponse? response = await peers.SealAsync(node, request, cancellationToken);
        return (to, now) => to.Sealed(node, response, now);
    }

    private async ValueTask<Action<SealCoordinator, TimeSpan>> CopyAsync(
        CopyPart part, SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken)
    {
        using SegmentChunk? piece = await peers.ReadAsync(
            part.Source, new ReadRequest(segment, part.From, part.Until, PortableSegment.PieceBytesMax), cancellationToken);
        if (piece is null)
        {
            return (to, now) => to.SourceFailed(part, isLost: false, now);
        }

        if (piece.Header.Status != ReplicaReadStatus.Batches
            || !RecordBatches.TryMeasure(piece.Batches.Span, out (Offset First, Offset Next) range, out _)
            || range.First < part.From
            || range.Next > part.Until)
        {
            return (to, now) => to.SourceFailed(part, isLost: true, now);
        }

        SealResponse? response =
            await peers.CompleteAsync(part.Target, new CompleteHeader(segment, epoch, part.From), piece.Batches, cancellationToken);
        if (response is null && view.IsFull(part.Target))
        {
            log.LacksRoom(segment, part.Target);
        }

        log.Copied(segment, part, range.Next);
        return (to, now) => to.Copied(part, response, now);
    }

    /// <summary>
    /// Reassigns a segment that was never written to its restarted leader, instead of sealing it. Returns true on success. Internal topics
    /// are excluded, because each new group or cursor coordinator needs a new segment number to fence its predecessor.
    /// </summary>
    private async ValueTask<bool> ContinueAsync(
        SegmentToSeal wanted, SegmentMetadata segment, FoundEnd end, long start, CancellationToken cancellationToken)
    {
        ClusterMetadata state = view.State;
        bool mayBe = end.IsCertain
            && end.Offset == segment.Base
            && state.FindTopic(wanted.Partition.Topic) is { IsInternal: false };
        if (!mayBe
            || state.FindNode(segment.Leader.Node) is not { Status: NodeStatus.Alive, CurrentIncarnation: var leader }
            || !view.CanLead(leader.Node)
            || !SealTransitions.MayContinue(segment, leader))
        {
            return false;
        }

        ProposalOutcome outcome = await proposer.ProposeAsync(
            new ContinueSegment(wanted.Partition, segment.Number, segment.Epoch, segment.Coordinator, leader), cancellationToken);
        if (outcome.IsSuccess)
        {
            log.Continued(wanted, leader, time.GetElapsedTime(start));
        }

        return outcome.IsSuccess;
    }

    /// <summary>Proposes the end offset and the next segment. Returns true once the seal is committed.</summary>
    private async ValueTask<bool> CompleteAsync(
        SegmentToSeal wanted, SegmentMetadata segment, FoundEnd end, long start, CancellationToken cancellationToken)
    {
        CompleteSeal? described = null;
        while (true)
        {
            if (placement.Next(wanted.Partition, segment, wanted.Reason) is { } next)
            {
                CompleteSeal command =
                    new(wanted.Partition, segment.Number, segment.Epoch, segment.Coordinator, end.Offset, next) { Spare = end.Spare };
                described ??= await _contents.DescribeAsync(command with { Loss = LossOf(wanted.Partition, end) }, cancellationToken);
                ProposalOutcome outcome = await proposer.ProposeAsync(described with { Next = next }, cancellationToken);
                if (outcome.IsSuccess)
                {
                    log.Completed(wanted, segment, end.Offset, outcome.Result?.Open, time.GetElapsedTime(start));
                    return true;
                }

                if (!MayRepeat(outcome))
                {
                    log.NotCompleted(wanted.Id, segment.Epoch, outcome);
                    return false;
                }

                placement.Forget();
            }

            await Task.Delay(ClusterTimeouts.SealRetryMin, time, cancellationToken);
        }
    }

    private PartitionLoss? LossOf(PartitionId id, FoundEnd end)
    {
        ClusterMetadata state = view.State;
        if (!end.MayHaveLostRecords || state.Level < FormatLevel.Six || state.FindTopic(id.Topic) is not { } topic)
        {
            return null;
        }

        EntryTimestamp now = new(Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), 0));
        return PartitionLoss.Of(topic, topic.Find(id.Number)!, end.Offset, now);
    }

    /// <summary>
    /// True if the proposal can be retried: its outcome is unknown, or it was rejected only because of the nodes chosen for the next
    /// segment.
    /// </summary>
    private static bool MayRepeat(ProposalOutcome outcome) => outcome.Status == ProposalStatus.Unknown
        || outcome.Result is
        {
            Rejection: MetadataError.UnknownNode or MetadataError.NodeRemoved or MetadataError.NodeNotActive
                or MetadataError.StaleIncarnation
                or MetadataError.LeaderNotReplica or MetadataError.TooManySegments,
        };

    /// <summary>
    /// The end offset (exclusive) that a failover determined for a segment. <paramref name="IsCertain"/> is true if no replica can ever
    /// have held records beyond it. <paramref name="Spare"/> is a node outside the replica set that received a full copy during the
    /// failover, or null.
    /// </summary>
    private readonly record struct FoundEnd(Offset Offset, bool IsCertain, bool MayHaveLostRecords, NodeId? Spare = null);
}
