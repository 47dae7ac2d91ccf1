using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka.Groups;
using Walrus.Peers;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Cluster.Coordinators;

internal sealed record GroupHostOptions(TimeSpan FirstRebalanceDelay, TimeSpan HeartbeatInterval, Func<Guid> NewMemberId);

/// <summary>This node's Kafka group coordinators: one for each partition of <see cref="GroupTopic"/> that it leads.</summary>
internal sealed class GroupHost : CoordinatorHost<GroupTable, GroupCoordinator>
{
    private readonly GroupHostOptions _options;
    private readonly SessionTransfer _sessions;
    private readonly TopicCatalogs _catalogs;
    private readonly IClusterView _view;

    public GroupHost(CoordinatorDependencies context, INodeRpcClient calls, LeadershipCheck isLed, GroupHostOptions options)
        : base(GroupTopic.Name, context, isLed)
    {
        _view = context.View;
        _options = options;
        _sessions = new SessionTransfer(context.View, calls, partition => Find(partition)?.PublishSessions());
        _catalogs = new TopicCatalogs(context.View);
        Configs = new GroupConfigService(context.View, calls, this, context.Time);
    }

    public GroupConfigService Configs { get; }

    public static GroupSettings TimeoutsOf(QueueSettings shareGroup) =>
        new(shareGroup.Number(QueueConfig.SessionTimeout), shareGroup.Number(QueueConfig.HeartbeatInterval));

    public void RegisterWith(PeerServices services)
    {
        _sessions.RegisterWith(services);
        Configs.RegisterWith(services);
    }

    /// <inheritdoc/>
    protected override GroupTable CreateTable() => new(_options.FirstRebalanceDelay, _options.NewMemberId)
    {
        Topics = _catalogs.Current,
        HeartbeatInterval = _options.HeartbeatInterval,
        MayGrow = MayGrow,
        MemoryUse = () => (double)Bytes / Budget.Limit,
        HasShareOffsets = group => !_view.State.Queues.Of(group).ShareTopics.IsEmpty,
        ShareSettings = group => TimeoutsOf(_view.State.Queues.Of(group)),
        IsShareGroupOrdered = group => _view.State.Queues.Of(group).OrdersByKey,
    };

    /// <inheritdoc/>
    protected override GroupCoordinator CreateCoordinator(OwnedSegment segment, CoordinatorLog<GroupTable> log) =>
        new(segment, log, _sessions, Time);

    /// <summary>Restarts the session timeouts of the group's members, so that they do not expire because of a quorum outage.</summary>
    protected override void OnOutage(GroupCoordinator coordinator, string key) =>
        coordinator.Update((table, now, _) => table.Resume(key, now));
}
