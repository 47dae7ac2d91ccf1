using System.Collections.Immutable;
using Microsoft.Extensions.Logging;

namespace Walrus.Cluster;

/// <summary>
/// The partitions of one internal topic whose open segment this life of the node leads: for each it loads what the log says, writes that as a snapshot at the
/// head of its segment, serves, and gives up the segments before. No other node may write the segment, so what was acknowledged in it is what its owner knows.
/// Thread-safe.
/// </summary>
/// <typeparam name="TState">What the records of a partition come to.</typeparam>
/// <typeparam name="TOwner">What serves by it.</typeparam>
/// <param name="topic">The internal topic.</param>
/// <param name="parts">What they work with.</param>
/// <param name="newState">A state without records; true when the partition's first one comes next.</param>
/// <param name="newOwner">Serves by a state whose snapshot is acknowledged in the segment.</param>
public sealed class PartitionOwners<TState, TOwner>(TopicName topic, CoordinationParts parts, Func<bool, TState> newState, Func<OwnedSegment, TState, TOwner> newOwner) : IAsyncDisposable
    where TState : class, IPartitionState
    where TOwner : class, IPartitionOwner<TState>
{
    private readonly Lock _gate = new();
    private readonly StateLoader<TState> _loader = new(parts.Reader, parts.View, newState);
    private readonly CoordinationLog _log = new(parts.Log, parts.View.Own.Node);
    private readonly HashSet<Task> _tasks = [];
    private readonly CancellationTokenSource _stopping = new();
    private ImmutableArray<OwnedPartition<TOwner>> _partitions = [];
    private long _snapshots;
    private long _sweptAt = parts.Time.GetTimestamp();
    private bool _isStopped;

    /// <summary>How many partitions the topic has; 0 while this node does not know it.</summary>
    public int Count => _partitions.Length;

    /// <summary>What serves, in the order of the partitions.</summary>
    public IEnumerable<TOwner> Serving => _partitions.Select(partition => partition.Owner).OfType<TOwner>();

    /// <summary>What serves a partition; null when another node does, or nothing does yet.</summary>
    public TOwner? Find(PartitionNumber partition)
    {
        ImmutableArray<OwnedPartition<TOwner>> partitions = _partitions;
        return partition.Value < partitions.Length ? partitions[partition.Value].Owner : null;
    }

    /// <summary>
    /// Takes over and gives up partitions as <paramref name="state"/> says. After each change of metadata and every 100 ms; cheap when nothing changed.
    /// </summary>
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
                _partitions = [.. Enumerable.Range(0, known.Partitions.Length).Select(number => new OwnedPartition<TOwner>(known.PartitionId(number)))];
            }

            foreach (OwnedPartition<TOwner> owned in _partitions)
            {
                Reconcile(state, owned, known.Partitions[owned.Partition.Number.Value], effects);
            }

            if (parts.Time.GetElapsedTime(_sweptAt) >= Limits.CursorIdleMax)
            {
                _sweptAt = parts.Time.GetTimestamp();
                effects.AddRange(Serving.Select(owner => (Action)owner.Sweep));
            }
        }

        effects.ForEach(effect => effect());
    }

    /// <summary>Ends everything; records that are on their way may still be acknowledged.</summary>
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

        bool mayRetry = parts.Time.GetTimestamp() >= owned.RetryAt;
        SegmentMetadata? held = OwnershipRules.Held(state, partition, parts.View.Own);
        switch (OwnershipRules.Decide(held?.Number, owned.State, owned.Segment?.Number ?? default, mayRetry))
        {
            case OwnershipStep.Release:
                _log.Released(owned.Partition, owned.Segment!.Number);
                Retire(owned, effects);
                break;
            case OwnershipStep.Load:
                TState? handedOn = owned.Owner?.TryHandOn(held!.Base);
                OwnedSegment segment = owned.Segment is { } same && same.Number == held!.Number
                    ? same
                    : new OwnedSegment(owned.Partition, held!, parts.View, parts.Appender);
                Retire(owned, effects);
                CancellationTokenSource cancellation = new();
                owned.Become(OwnershipState.Loading, segment, cancellation);
                effects.Add(() => Run(LoadAsync(owned, segment, partition, handedOn, cancellation)));
                break;
            case OwnershipStep.Stay when owned.State == OwnershipState.Serving && partition.First.Number != owned.Segment!.Number && !owned.IsTrimming && mayRetry:
                owned.IsTrimming = true;
                effects.Add(() => Run(TrimAsync(owned, new SegmentNumber(held!.Number.Value - 1))));
                break;
        }
    }

    /// <summary>Leaves the partition; what served or loaded is ended by <paramref name="effects"/>, outside the lock.</summary>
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

    private async Task LoadAsync(OwnedPartition<TOwner> owned, OwnedSegment segment, PartitionMetadata chain, TState? handedOn, CancellationTokenSource cancellation)
    {
        bool isServed = false;
        try
        {
            TState state = handedOn ?? await _loader.ReadAsync(chain, segment, cancellation.Token);
            await _loader.WriteAsync(state, segment, Interlocked.Increment(ref _snapshots), cancellation.Token);
            isServed = TryServe(owned, segment, state);
            if (isServed)
            {
                _log.Owns(segment.Partition, segment.Number, handedOn is null ? "read from the log" : "remembered");
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Another load is under way, or nothing is to be loaded any more.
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

            // A load that did not lead to serving is tried again after a pause, unless another took its place.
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

    /// <summary>Gives up the segments before the one that begins with a whole snapshot.</summary>
    private async Task TrimAsync(OwnedPartition<TOwner> owned, SegmentNumber through)
    {
        string? problem;
        try
        {
            ProposalOutcome outcome = default;
            TrimSegments trim = new(owned.Partition, through);
            bool isAnswered = await parts.Time.WithinAsync(Limits.CursorTrimMax, async bound => outcome = await parts.Proposer.ProposeAsync(trim, bound), _stopping.Token);
            problem = !isAnswered ? "no answer in time" : outcome.IsSuccess ? null : outcome.Describe();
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

    private long RetryAt() => parts.Time.GetTimestamp() + (long)(Limits.CursorLoadPause.TotalSeconds * parts.Time.TimestampFrequency);

    private void Run(Task task)
    {
        lock (_gate)
        {
            _tasks.RemoveWhere(static done => done.IsCompleted);
            _tasks.Add(task);
        }
    }
}

/// <summary>What owners of internal partitions work with.</summary>
/// <param name="View">Which segments this node leads.</param>
/// <param name="Appender">Appends to them.</param>
/// <param name="Reader">Reads what was before.</param>
/// <param name="Proposer">Gives up what a snapshot stands for.</param>
/// <param name="Time">The clock.</param>
/// <param name="Log">Where it says what it owns.</param>
public sealed record CoordinationParts(
    IClusterView View, IPartitionAppender Appender, IPartitionReader Reader, IMetadataProposer Proposer, TimeProvider Time, ILogger Log);
