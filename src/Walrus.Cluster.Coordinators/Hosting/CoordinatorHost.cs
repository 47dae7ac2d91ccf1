using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Coordination;

namespace Walrus.Cluster.Coordinators;

/// <inheritdoc cref="CommittedEnds.IsLedAsync"/>
internal delegate ValueTask<bool> LeadershipCheck(PartitionId partition, CancellationToken cancellationToken);

/// <summary>Finds the coordinator of a key (a group ID or a transactional ID), and verifies that this node still has that role.</summary>
internal interface ICoordinatorHost
{
    /// <summary>The node that coordinates a key; null while no reachable node does.</summary>
    NodeIncarnation? LeaderOf(string key);

    /// <summary>The last segment of the key's partition; null while this node does not know the topic.</summary>
    SegmentMetadata? LastSegmentOf(string key);

    /// <summary>
    /// Whether this node has loaded the key's state and knows of no newer coordinator. The result can be stale, so it suffices only for
    /// requests that write to the log, where the acknowledgement confirms the coordinator.
    /// </summary>
    bool IsServing(string key);

    /// <summary>
    /// Verifies that this node is still the coordinator of the keys, and so has every change that was acknowledged before the call. An
    /// isolated or paused coordinator may have been replaced without noticing. Returns <c>None</c> on success, and otherwise the error for
    /// the client.
    /// </summary>
    Task<KafkaError> ConfirmAsync(IReadOnlyList<string> keys, CancellationToken stopWaiting);
}

/// <summary>This node's coordinators for one internal topic: one for each partition that it leads.</summary>
internal abstract class CoordinatorHost<TTable, TCoordinator> : ICoordinatorHost, IAsyncDisposable
    where TTable : class, ICoordinatorTable
    where TCoordinator : Coordinator<TTable>
{
    /// <summary>How often a waiting request checks that this node is still the coordinator.</summary>
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);

    private readonly TopicName _topic;
    private readonly IClusterView _view;
    private readonly LeadershipCheck _isLed;
    private readonly CoordinatorRuntime<CoordinatorLog<TTable>, TCoordinator> _owners;

    protected CoordinatorHost(TopicName topic, CoordinatorDependencies context, LeadershipCheck isLed)
    {
        (_topic, _view, Time, _isLed) = (topic, context.View, context.Time, isLed);
        _owners = new(topic, context, isWhole => new CoordinatorLog<TTable>(isWhole, CreateTable, Time), CreateCoordinator);
    }

    /// <summary>The coordinators that have loaded their state.</summary>
    public IEnumerable<TCoordinator> Serving => _owners.Serving;

    /// <summary>The estimated heap use of the local coordinators.</summary>
    public long Bytes => Serving.Sum(static coordinator => coordinator.Bytes);

    public StateBudget Budget { get; set; } = StateBudget.Unlimited;

    protected TimeProvider Time { get; }

    /// <summary>Returns the size of a partition's snapshot, or null if no local coordinator writes to the partition.</summary>
    public (long Entries, long Bytes)? SnapshotOf(PartitionId partition) => _owners.SnapshotOf(partition);

    /// <inheritdoc/>
    public NodeIncarnation? LeaderOf(string key) => LeaderOf(CoordinatorTopics.PartitionOf(_view, _topic, key));

    /// <inheritdoc/>
    public SegmentMetadata? LastSegmentOf(string key) =>
        CoordinatorTopics.PartitionOf(_view, _topic, key) is { } partition ? _view.State.FindPartition(partition)?.Last : null;

    /// <inheritdoc cref="CoordinatorRuntime{TState, TOwner}.Reconcile(ClusterMetadata)"/>
    public void Reconcile(ClusterMetadata state) => _owners.Reconcile(state);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _owners.DisposeAsync();

    /// <inheritdoc/>
    public bool IsServing(string key) => Find(key) is { IsBroken: false, Segment.IsLast: true } && !_view.HasHungDisk();

    /// <inheritdoc/>
    public async Task<KafkaError> ConfirmAsync(IReadOnlyList<string> keys, CancellationToken stopWaiting)
    {
        KafkaError[] errors = await Task.WhenAll(keys.Select(key => CoordinatorTopics.PartitionOf(_view, _topic, key)).Distinct()
            .Select(async partition => partition is { } known ? await ConfirmAsync(known, stopWaiting) : KafkaError.NotCoordinator));
        KafkaError error = errors.FirstOrDefault(static error => error != KafkaError.None);
        bool isOutage = error != KafkaError.None && !stopWaiting.IsCancellationRequested;
        if (isOutage && keys is [var only] && Find(only) is { Segment.IsLast: true } own)
        {
            OnOutage(own, only);
        }

        return error;
    }

    /// <summary>
    /// Returns this node's coordinators after verifying that none has been replaced. Returns null if one of them is unavailable, or if any
    /// partition of the topic has no leader. A list request must then fail, because clients merge the lists of all nodes and would not
    /// notice missing entries.
    /// </summary>
    public async Task<TCoordinator[]?> ConfirmAllAsync(CancellationToken stopWaiting)
    {
        if (_view.State.FindTopic(_topic) is not { } topic)
        {
            return _view.HasMajority ? [] : null;
        }

        TCoordinator?[] found = await Task.WhenAll(Enumerable.Range(0, topic.Partitions.Length)
            .Where(number => LeaderOf(topic.PartitionId(number)) is not { } leader || leader.Node == _view.Own.Node)
            .Select(number => FindConfirmedAsync(number, stopWaiting)));
        return found.Contains(null) ? null : [.. found.OfType<TCoordinator>()];
    }

    /// <summary>Returns a partition's coordinator if this node confirms that it has not been replaced, and otherwise null.</summary>
    public async Task<TCoordinator?> FindConfirmedAsync(int partition, CancellationToken stopWaiting) =>
        _view.State.FindTopic(_topic) is { } topic && (uint)partition < topic.Partitions.Length
        && await ConfirmAsync(topic.PartitionId(partition), stopWaiting) == KafkaError.None
            ? Find(new PartitionNumber(partition))
            : null;

    /// <summary>
    /// Runs a request on the key's local coordinator. Returns an error response if this node is not the coordinator, or loses that role
    /// before the request completes.
    /// </summary>
    /// <param name="key">The group ID or transactional ID.</param>
    /// <param name="decide">Applies the request.</param>
    /// <param name="reject">Creates the response for an error.</param>
    /// <param name="stopWaiting">Ends the wait.</param>
    public Task<IKafkaResponse> AskAsync(
        string key, CoordinatorDecision<TTable> decide, Func<KafkaError, IKafkaResponse> reject, CancellationToken stopWaiting) =>
        Find(key) is { } coordinator
            ? AskAsync(coordinator, decide, reject, stopWaiting)
            : Task.FromResult(reject(LeaderOf(key)?.Node == _view.Own.Node ? KafkaError.CoordinatorLoading : KafkaError.NotCoordinator));

    protected abstract TTable CreateTable();

    protected bool MayGrow(long bytes, long ownerBytes, bool isTransient) =>
        (isTransient && Budget.Guarantees(Serving.Sum(static coordinator => coordinator.TransientBytes), bytes, ownerBytes))
        || Budget.Admits(Bytes, bytes, ownerBytes);

    protected abstract TCoordinator CreateCoordinator(OwnedSegment segment, CoordinatorLog<TTable> log);

    /// <summary>Called when a request for a key is rejected because its coordinator cannot reach a quorum.</summary>
    protected virtual void OnOutage(TCoordinator coordinator, string key)
    {
    }

    protected async Task<IKafkaResponse> AskAsync(
        TCoordinator coordinator, CoordinatorDecision<TTable> decide, Func<KafkaError, IKafkaResponse> reject,
        CancellationToken stopWaiting)
    {
        // A JoinGroup can wait for minutes. Recheck leadership meanwhile, so that the client is not stuck on an isolated node.
        Task<IKafkaResponse?> response = coordinator.AskAsync(decide);
        do
        {
            await response.WaitAsync(RecheckInterval, Time, stopWaiting).Quietly();
        }
        while (!response.IsCompleted && await ConfirmAsync(coordinator.Segment.Partition, stopWaiting) != KafkaError.NotCoordinator);

        return (response.IsCompleted ? await response : null) ?? reject(KafkaError.NotCoordinator);
    }

    protected TCoordinator? Find(PartitionNumber partition) => _owners.Find(partition);

    protected TCoordinator? Find(string key) => _owners.Count == 0 ? null : Find(CoordinatorTopics.PartitionOf(key, _owners.Count));

    private NodeIncarnation? LeaderOf(PartitionId? partition) => CoordinatorTopics.LeaderOf(_view, partition);

    /// <summary>
    /// Confirms that this node coordinates a partition of the topic. Waits for a segment rollover or a state load, which take
    /// milliseconds, because kafkajs leaves its group when it gets an error.
    /// </summary>
    private async Task<KafkaError> ConfirmAsync(PartitionId partition, CancellationToken stopWaiting)
    {
        long began = Time.GetTimestamp();
        while (!stopWaiting.IsCancellationRequested && LeaderOf(partition)?.Node == _view.Own.Node)
        {
            TCoordinator? coordinator = _owners.Find(partition.Number);
            bool isLed = await _isLed(partition, CancellationToken.None);
            if (isLed && coordinator is { IsBroken: false, Segment.IsLast: true })
            {
                return KafkaError.None;
            }

            TimeSpan timeout = isLed ? ClusterTimeouts.EndWaitMax : _view.HasMajority ? ClusterTimeouts.SegmentReadPatience : TimeSpan.Zero;
            if (Time.GetElapsedTime(began) >= timeout)
            {
                return isLed ? KafkaError.CoordinatorLoading : KafkaError.NotCoordinator;
            }

            await Task.Delay(ClusterTimeouts.RoutePauseMin, Time, CancellationToken.None);
        }

        return KafkaError.NotCoordinator;
    }
}
