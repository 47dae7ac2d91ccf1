using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Peers;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Broker.Node.KafkaGroups;

/// <inheritdoc cref="CommittedEnds.IsLedAsync"/>
internal delegate ValueTask<bool> LeadershipCheck(PartitionId partition, CancellationToken cancellationToken);

/// <summary>This node's Kafka group coordinators: one for each partition of <see cref="GroupTopic"/> that it leads.</summary>
internal sealed class GroupHost : IAsyncDisposable
{
    /// <summary>How often a waiting request checks that this node is still the coordinator.</summary>
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);

    private readonly IClusterView _view;
    private readonly TimeProvider _time;
    private readonly LeadershipCheck _isLed;
    private readonly SessionTransfer _sessions;
    private readonly CoordinatorRuntime<GroupLog, GroupCoordinator> _owners;

    public GroupHost(CoordinatorDependencies parts, INodeRpcClient calls, LeadershipCheck isLed, TimeSpan firstDelay)
    {
        (_view, _time, _isLed) = (parts.View, parts.Time, isLed);
        _sessions = new SessionTransfer(_view, calls, partition => _owners!.Find(partition)?.PublishSessions());
        _owners = new CoordinatorRuntime<GroupLog, GroupCoordinator>(
            GroupTopic.Name,
            parts,
            isWhole => new GroupLog(isWhole, () => new GroupTable(firstDelay, Guid.NewGuid), () => GroupCoordinator.Now(_time)),
            (segment, log) => new GroupCoordinator(segment, log, _sessions, _time));
    }

    /// <summary>The coordinators that have loaded their groups.</summary>
    public IEnumerable<GroupCoordinator> Serving => _owners.Serving;

    /// <summary>The node that coordinates a group; null while no reachable node does.</summary>
    public static NodeIncarnation? LeaderOf(IClusterView view, string group) =>
        PartitionOf(view, group) is { } partition ? LeaderOf(view, partition) : null;

    public void RegisterWith(PeerServices services) => _sessions.RegisterWith(services);

    /// <inheritdoc cref="CoordinatorRuntime{TState, TOwner}.Reconcile(ClusterMetadata)"/>
    public void Reconcile(ClusterMetadata state) => _owners.Reconcile(state);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _owners.DisposeAsync();

    /// <summary>
    /// Whether this node has loaded the group and knows of no newer coordinator. The result can be stale, so it suffices only for requests
    /// that write to the group log, where the acknowledgement confirms the coordinator.
    /// </summary>
    public bool IsServing(string group) => Find(group) is { IsBroken: false, Segment.IsLast: true };

    /// <summary>
    /// Confirms that this node has every change to the groups that was acknowledged before the call. A coordinator that is cut off or
    /// paused may have been replaced without knowing it. Returns the error for the client if that cannot be ruled out.
    /// </summary>
    public async Task<KafkaError> ConfirmAsync(IReadOnlyList<string> groups, CancellationToken stopWaiting)
    {
        KafkaError[] errors = await Task.WhenAll(groups.Select(group => PartitionOf(_view, group)).Distinct()
            .Select(async partition => partition is { } known ? await ConfirmAsync(known, stopWaiting) : KafkaError.NotCoordinator));
        KafkaError error = errors.FirstOrDefault(static error => error != KafkaError.None);
        bool isOutage = error != KafkaError.None && !stopWaiting.IsCancellationRequested;
        if (isOutage && groups is [var only] && Find(only) is { Segment.IsLast: true } own)
        {
            own.RestartSessions(only); // An outage of the quorum is not the members' fault.
        }

        return error;
    }

    /// <summary>
    /// Returns this node's group coordinators after confirming that none has been replaced. Returns null if one is unavailable, or if a
    /// partition of the group topic has no leader: clients merge the group lists of all nodes, and would not notice missing groups.
    /// </summary>
    public async Task<GroupCoordinator[]?> ConfirmAllAsync(CancellationToken stopWaiting)
    {
        if (_view.State.FindTopic(GroupTopic.Name) is not { } topic)
        {
            return _view.HasMajority ? [] : null;
        }

        PartitionId[] partitions = [.. topic.Partitions.Select((_, number) => topic.PartitionId(number)).Where(IsNotLedElsewhere)];
        GroupCoordinator?[] found = await Task.WhenAll(partitions.Select(async partition =>
            await ConfirmAsync(partition, stopWaiting) == KafkaError.None ? _owners.Find(partition.Number) : null));
        return found.Contains(null) ? null : [.. found.OfType<GroupCoordinator>()];

        bool IsNotLedElsewhere(PartitionId partition) => LeaderOf(_view, partition) is not { } leader || leader.Node == _view.Own.Node;
    }

    /// <summary>Runs a request on the group's coordinator. Rejects it if that is not this node, or stops being this node.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="decide">Applies the request.</param>
    /// <param name="refuse">Creates the response for an error.</param>
    /// <param name="stopWaiting">Ends the wait.</param>
    public async Task<IKafkaResponse> AskAsync(
        string group, GroupDecision decide, Func<KafkaError, IKafkaResponse> refuse, CancellationToken stopWaiting)
    {
        if (Find(group) is not { } coordinator)
        {
            return refuse(LeaderOf(_view, group)?.Node == _view.Own.Node ? KafkaError.CoordinatorLoading : KafkaError.NotCoordinator);
        }

        // A JoinGroup can wait for minutes, which must not hold its client at a node that has been cut off.
        Task<IKafkaResponse?> response = coordinator.AskAsync(decide);
        do
        {
            await response.WaitAsync(RecheckInterval, _time, stopWaiting).Quietly();
        }
        while (!response.IsCompleted && await ConfirmAsync(coordinator.Segment.Partition, stopWaiting) != KafkaError.NotCoordinator);

        return (response.IsCompleted ? await response : null) ?? refuse(KafkaError.NotCoordinator);
    }

    private static PartitionId? PartitionOf(IClusterView view, string group) => view.State.FindTopic(GroupTopic.Name) is { } topic
        ? topic.PartitionId(GroupTopic.PartitionOf(group, topic.Partitions.Length).Value)
        : null;

    private static NodeIncarnation? LeaderOf(IClusterView view, PartitionId partition) =>
        CoordinatorRouter.Find(view.State.FindPartition(partition)) is { } leader && view.IsLive(leader.Node) ? leader : null;

    /// <summary>
    /// Confirms that this node coordinates a partition of the group topic. Waits for a segment rollover or a state load, which take
    /// milliseconds, because kafkajs leaves its group when it gets an error.
    /// </summary>
    private async Task<KafkaError> ConfirmAsync(PartitionId partition, CancellationToken stopWaiting)
    {
        long began = _time.GetTimestamp();
        while (!stopWaiting.IsCancellationRequested && LeaderOf(_view, partition)?.Node == _view.Own.Node)
        {
            GroupCoordinator? coordinator = _owners.Find(partition.Number);
            bool isLed = await _isLed(partition, CancellationToken.None);
            if (isLed && coordinator is { IsBroken: false, Segment.IsLast: true })
            {
                return KafkaError.None;
            }

            TimeSpan timeout = isLed ? Limits.EndWaitMax : _view.HasMajority ? Limits.SegmentReadPatience : TimeSpan.Zero;
            if (_time.GetElapsedTime(began) >= timeout)
            {
                return isLed ? KafkaError.CoordinatorLoading : KafkaError.NotCoordinator;
            }

            await Task.Delay(Limits.RoutePauseMin, _time, CancellationToken.None);
        }

        return KafkaError.NotCoordinator;
    }

    private GroupCoordinator? Find(string group) => _owners.Count == 0 ? null : _owners.Find(GroupTopic.PartitionOf(group, _owners.Count));
}
