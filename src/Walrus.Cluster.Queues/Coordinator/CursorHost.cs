using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Hosts this node's coordinators for cursors and native groups. A cursor delivers a record only after its new position has committed to
/// the internal cursor topic. Each partition of that topic has one writer at a time, so two nodes never deliver the same record.
/// </summary>
internal sealed class CursorHost : IAsyncDisposable
{
    private readonly CoordinatorContext _context;
    private readonly CoordinatorRuntime<CursorTable, CursorCoordinator> _owners;

    /// <summary>
    /// Creates the host. Coordinators start with the first <see cref="Reconcile"/>. <paramref name="ends"/> lets a coordinator confirm its
    /// leadership with a quorum, so that a replaced coordinator does not serve stale state.
    /// </summary>
    public CursorHost(
        IClusterView view,
        IPartitionAppender appender,
        IPartitionReader reader,
        IMetadataProposer proposer,
        TimeProvider time,
        ILoggerFactory loggers,
        CommittedEnds? ends = null)
    {
        ILogger logger = loggers.CreateLogger<CursorHost>();
        _context = new CoordinatorContext(view, reader, new ReadAheadBudget(), time, new CursorLog(logger, view.Own.Node));
        _context = ends is null ? _context : _context with { IsLed = ends.IsLedAsync, FindEnd = ends.FindAsync };
        _context = _context with { MayAddGroup = bytes => Budget.Admits(Bytes, bytes, ownerBytes: 0) };
        _owners = new CoordinatorRuntime<CursorTable, CursorCoordinator>(
            CursorTopic.Name,
            new CoordinatorDependencies(view, appender, reader, proposer, time, logger),
            static isWhole => new CursorTable(isWhole),
            (segment, table) => new CursorCoordinator(segment, table, _context));
    }

    public StateBudget Budget { get; init; } = StateBudget.Unlimited;

    public QueueBudget Deliveries => _context.Groups;

    public QueueLosses Losses => _context.Losses;

    /// <summary>The estimated heap use of the local groups.</summary>
    public long Bytes => _owners.Serving.Sum(static owner => owner.GroupBytes);

    /// <inheritdoc cref="CoordinatorRuntime{TState, TOwner}.SnapshotOf"/>
    public (long Entries, long Bytes)? SnapshotOf(PartitionId partition) => _owners.SnapshotOf(partition);

    /// <inheritdoc cref="CoordinatorRuntime{TState, TOwner}.Reconcile(ClusterMetadata)"/>
    public void Reconcile(ClusterMetadata state) => _owners.Reconcile(state);

    /// <summary>The native groups that this node coordinates, unordered.</summary>
    public IEnumerable<QueueProgressSummary> Groups => _owners.Serving.SelectMany(static owner => owner.DescribeGroups());

    /// <summary>Connects the services that work queues need. Until then, dead letters stay pending.</summary>
    public void ServeQueues(Func<Task<bool>> catchUp, ILetterSink letters, Func<QueueKey, Task<ImmutableArray<Offset>?>> findStarts)
    {
        _context.CatchUp = catchUp;
        _context.Letters = letters;
        _context.FindStarts = findStarts;
    }

    /// <summary>Stops all coordinators. In-flight writes may still commit.</summary>
    public ValueTask DisposeAsync() => _owners.DisposeAsync();

    /// <summary>Queues a cursor request, or fails it immediately if this node is not the coordinator.</summary>
    public QueuedCursorRequest Take(QueuedCursorRequest turn)
    {
        FindOwner(turn)?.Take(turn);
        return turn;
    }

    /// <summary>Queues a group request, or fails it immediately if this node is not the coordinator.</summary>
    public PendingQueueRequest Take(PendingQueueRequest turn)
    {
        FindOwner(turn)?.Groups.Take(turn);
        return turn;
    }

    /// <summary>Ends the long polls of clients connected to <paramref name="node"/>.</summary>
    public void EndWaits(NodeId node)
    {
        foreach (CursorCoordinator ownership in _owners.Serving)
        {
            ownership.Groups.EndWaits(node);
        }
    }

    /// <summary>Returns the local coordinator. If there is none, fails the request and returns null.</summary>
    private CursorCoordinator? FindOwner<TRequest, TResponse>(QueuedCoordinatorRequest<TRequest, TResponse> turn)
        where TRequest : INativeCoordinatorRequest
        where TResponse : INativeCoordinatorResponse<TResponse>
    {
        ClusterMetadata state = _context.View.State;
        if (!turn.Question.IsKnownIn(state))
        {
            // A topic ID below NextTopic belongs to a deleted topic. Any other ID is new and has not reached this node's metadata yet.
            turn.Complete(
                turn.Question.Topic < state.NextTopic
                    ? TResponse.Gone
                    : TResponse.Unmoved($"the topic's metadata has not reached the {TRequest.Noun}'s coordinator yet"));
            return null;
        }

        int shares = _owners.Count;
        CursorCoordinator? ownership = shares == 0 ? null : _owners.Find(turn.Question.ShareOf(shares));
        if (ownership is null)
        {
            turn.Complete(TResponse.Unmoved(
                $"node {_context.View.Own.Node} is not the {TRequest.Noun}'s coordinator, or has not loaded its state yet"));
        }

        return ownership;
    }
}
