using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Starts and stops the coordinators of one internal topic. For each partition that this node leads, it replays the log and writes a
/// snapshot at the start of the open segment. It then starts a coordinator and deletes the earlier segments. Thread-safe.
/// </summary>
/// <param name="topic">The internal topic.</param>
/// <param name="context">The dependencies.</param>
/// <param name="newState">Creates an empty state. The argument is true if replay starts at the partition's first record.</param>
/// <param name="newOwner">Creates the coordinator once the snapshot is acknowledged.</param>
public sealed class CoordinatorRuntime<TState, TOwner>(
    TopicName topic, CoordinatorDependencies context, Func<bool, TState> newState, Func<OwnedSegment, TState, TOwner> newOwner)
    : IAsyncDisposable
    where TState : class, IPartitionState
    where TOwner : class, ICoordinator<TState>
{
    private readonly Lock _gate = new();
    private readonly StateLoader<TState> _loader = new(context.Reader, context.View, newState);
    private readonly CoordinationLog _log = new(context.Log, context.View.Own.Node);
    private readonly HashSet<Task> _tasks = [];
    private readonly CancellationTokenSource _stopping = new();
    private ImmutableArray<OwnedPartition<TOwner>> _partitions = [];
    private long _snapshots;
    private long _sweptAt = context.Time.GetTimestamp();
    private bool _isStopped;

    /// <summary>The topic's partition count, or 0 until the topic is known.</summary>
    public int Count => _partitions.Length;

    /// <summary>The active coordinators, in partition order.</summary>
    public IEnumerable<TOwner> Serving => _partitions.Select(partition => partition.Owner).OfType<TOwner>();

    /// <summary>Returns the partition's coordinator, or null if it is remote or still loading.</summary>
    public TOwner? Find(PartitionNumber partition)
    {
        ImmutableArray<OwnedPartition<TOwner>> partitions = _partitions;
        return partition.Value < partitions.Length ? partitions[partition.Value].Owner : null;
    }

    /// <summary>Returns the size of a partition's snapshot, or null if this runtime does not write to the partition.</summary>
    internal (long Entries, long Bytes)? SnapshotOf(PartitionId partition) =>
        _partitions.ElementAtOrDefault(partition.Number.Value) is { } owned && owned.Partition == partition
            ? owned.Segment?.Snapshot
            : null;

    /// <summary>Starts and stops coordinators to match the metadata. Called after each metadata change and every 100 ms.</summary>
    public void Reconcile(ClusterMetadata state)
    {
        List<Action> effects = [];
        lock (_gate)
        {
            if (_isStopped || state.FindTopic(topic) is not { } known)
            {
                return;
            }

            if (_partitions.Length != known.Partitions.Length)
            {
                _partitions =
                [
                    .. Enumerable.Range(0, known.Partitions.Length).Select(number => new OwnedPartition<TOwner>(known.PartitionId(number))),
                ];
            }

            foreach (OwnedPartition<TOwner> owned in _partitions)
            {
                Reconcile(state, owned, known.Partitions[owned.Partition.Number.Value], effects);
            }

            if (context.Time.GetElapsedTime(_sweptAt) >= CoordinatorLimits.IdleMax)
            {
                _sweptAt = context.Time.GetTimestamp();
                effects.AddRange(Serving.Select(owner => (Action)owner.Sweep));
            }
        }

        effects.ForEach(effect => effect());
    }

    /// <summary>Stops all coordinators. In-flight writes may still commit.</summary>
    public async ValueTask DisposeAsync()
    {
        Task[] tasks;
        List<Action> effects = [];
        lock (_gate)
        {
            if (_isStopped)
            {
                return;
            }

            _isStopped = true;
            tasks = [.. _tasks];
            foreach (OwnedPartition<TOwner> owned in _partitions)
            {
                Retire(owned, effects);
            }
        }

        await _stopping.CancelAsync();
        effects.ForEach(effect => effect());
        await Task.WhenAll(tasks);
        _stopping.Dispose();
    }

    private void Reconcile(ClusterMetadata state, OwnedPartition<TOwner> owned, PartitionMetadata partition, List<Action> effects)
    {
        if (owned is { State: OwnershipState.Serving, Owner.IsBroken: true })
        {
            Fail(owned);
        }

        bool mayRetry = context.Time.GetTimestamp() >= owned.RetryAt;
        SegmentMetadata? held = OwnershipRules.Held(state, partition, context.View.Own);
        switch (OwnershipRules.Decide(held?.Number, owned.State, owned.Segment?.Number ?? default, mayRetry))
        {
            case OwnershipStep.Release:
                _log.Released(owned.Partition, owned.Segment!.Number);
                Retire(owned, effects);
                break;
            case OwnershipStep.Load:
                TState? handedOn = owned.Owner?.TryTransferState(held!.Base);
                OwnedSegment segment = owned.Segment is { } same && same.Number == held!.Number
                    ? same
                    : new OwnedSegment(owned.Partition, held!, context.View, context.Appender);
                Retire(owned, effects);
                CancellationTokenSource cancellation = new();
                owned.Become(OwnershipState.Loading, segment, cancellation);
                effects.Add(() => Run(LoadAsync(owned, segment, partition, handedOn, cancellation)));
                break;
            case OwnershipStep.Stay when owned.State == OwnershipState.Serving
                && partition.First.Number != owned.Segment!.Number
                && !owned.IsTrimming
                && mayRetry:
                owned.IsTrimming = true;
                effects.Add(() => Run(TrimAsync(owned, new SegmentNumber(held!.Number.Value - 1))));
                break;
        }
    }

    /// <summary>
    /// Stops this node's coordinator of a partition. Disposal and cancellation are added to <paramref name="effects"/>, which the caller
    /// runs outside the lock.
    /// </summary>
    private static void Retire(OwnedPartition<TOwner> owned, List<Action> effects)
    {
        TOwner? owner = owned.Owner;
        CancellationTokenSource? loading = owned.Loading;
        owned.Become(OwnershipState.None, segment: null);
        effects.Add(() =>
        {
            owner?.Dispose();
            loading?.Cancel();
        });
    }

    private async Task LoadAsync(
        OwnedPartition<TOwner> owned,
        OwnedSegment segment,
        PartitionMetadata metadata,
        TState? handedOn,
        CancellationTokenSource cancellation)
    {
        bool isServed = false;
        try
        {
            TState state = handedOn ?? await _loader.ReadAsync(metadata, segment, cancellation.Token);
            await _loader.WriteAsync(state, segment, Interlocked.Increment(ref _snapshots), cancellation.Token);
            isServed = TryServe(owned, segment, state);
            if (isServed)
            {
                _log.Owns(segment.Partition, segment.Number, handedOn is null ? "read from the log" : "kept in memory");
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // A newer load replaced this one, or this node no longer coordinates the partition.
        }
        catch (Exception e)
        {
            _log.LoadFailed(segment.Partition, segment.Number, e.Message);
        }
        finally
        {
            if (!isServed)
            {
                handedOn?.Abandon();
            }

            // Schedule a retry, unless this load succeeded or a newer load replaced it.
            lock (_gate)
            {
                if (owned.Loading == cancellation)
                {
                    Fail(owned);
                }
            }
        }
    }

    private bool TryServe(OwnedPartition<TOwner> owned, OwnedSegment segment, TState state)
    {
        lock (_gate)
        {
            if (_isStopped || owned.State != OwnershipState.Loading || owned.Segment != segment)
            {
                return false;
            }

            owned.Become(OwnershipState.Serving, segment, owner: newOwner(segment, state));
            return true;
        }
    }

    /// <summary>Deletes the segments that the coordinator's latest snapshot has made obsolete.</summary>
    private async Task TrimAsync(OwnedPartition<TOwner> owned, SegmentNumber through)
    {
        string? problem;
        try
        {
            ProposalOutcome outcome = default;
            TrimSegments trim = new(owned.Partition, through);
            bool isAnswered = await context.Time.WithinAsync(
                CoordinatorLimits.CursorTrimMax, async bound =>
                    outcome = await context.Proposer.ProposeAsync(trim, bound), _stopping.Token);
            problem = !isAnswered ? "the request timed out" : outcome.IsSuccess ? null : outcome.Describe();
        }
        catch (Exception e)
        {
            problem = e.Message;
        }

        lock (_gate)
        {
            owned.IsTrimming = false;
            owned.RetryAt = problem is null ? owned.RetryAt : RetryAt();
        }

        if (problem is not null && !_stopping.IsCancellationRequested)
        {
            _log.NotTrimmed(owned.Partition, through, problem);
        }
    }

    private void Fail(OwnedPartition<TOwner> owned)
    {
        owned.Become(OwnershipState.Broken, owned.Segment);
        owned.RetryAt = RetryAt();
    }

    private long RetryAt() =>
        context.Time.GetTimestamp() + (long)(CoordinatorLimits.CursorLoadPause.TotalSeconds * context.Time.TimestampFrequency);

    private void Run(Task task)
    {
        lock (_gate)
        {
            _tasks.RemoveWhere(static done => done.IsCompleted);
            _tasks.Add(task);
        }
    }
}

/// <summary>The dependencies of the coordinator runtime.</summary>
public sealed record CoordinatorDependencies(
    IClusterView View, IPartitionAppender Appender, IPartitionReader Reader, IMetadataProposer Proposer, TimeProvider Time, ILogger Log);
