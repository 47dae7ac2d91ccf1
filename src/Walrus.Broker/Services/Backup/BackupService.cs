using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using Walrus.Protocol;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Broker.Services;

/// <summary>Reads the cluster's metadata and its consumers' offsets for a backup.</summary>
internal sealed class BackupService(IClusterView view, TopicLookup topics, IPartitionReader reader, TimeProvider time)
{
    private readonly CoordinatorStateReader _survey = new(reader, view);
    private readonly OffsetSnapshotReader _positions = new(new CoordinatorStateReader(reader, view), view);

    /// <summary>The number of partitions that hold consumer offsets, which <see cref="PositionsAsync"/> reads one by one.</summary>
    public int Shares => _positions.Shares + KafkaShares;

    private int KafkaShares => view.State.FindTopic(GroupTopic.Name)?.Partitions.Length ?? 0;

    public async ValueTask<Result<SavedClusterDocument>> DescribeAsync() =>
        await topics.CatchUpAsync() is { } stale ? stale : Describe(view.State);

    public async ValueTask<Result<PositionsDocument>> KafkaGroupsAsync(BackupOffsetsRequest at) =>
        await topics.CatchUpAsync() ?? await KafkaAsync(at.Partition, new Offset(at.End));

    public async ValueTask<Result<PositionsDocument>> PositionsAsync(int share)
    {
        if (await topics.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        int cursorShares = _positions.Shares;
        return share < cursorShares ? await CursorsAsync(share)
            : share < cursorShares + KafkaShares ? await KafkaAsync(share - cursorShares, end: null)
            : BrokerError.Invalid(SavingErrors.UnknownShare);
    }

    public SavedClusterDocument Describe(ClusterMetadata state)
    {
        return new(
            state.Cluster.ToString(),
            state.Level.Value,
            Shares,
            SettingsMapper.OwnOf(state.Configuration.TopicDefaults),
            [
                .. state.Topics.Values.Where(static topic => !topic.IsInternal)
                .OrderBy(static topic => topic.Name.Value, StringComparer.Ordinal)
                .Select(static topic =>
                    new SavedTopicDocument(
                        topic.Name.Value,
                        topic.Id.Value,
                        topic.Uuid.Value,
                        topic.Partitions.Length,
                        SettingsMapper.Of(topic.Configuration),
                        topic.Configuration.Extra.With(MirrorState.SettingName, null)!.Text)),
            ],
            AccessMapper.Save(state.Access));
    }

    private async ValueTask<Result<PositionsDocument>> CursorsAsync(int share)
    {
        (IReadOnlyList<CursorOffset> cursors, IReadOnlyList<QueueAcknowledgements> groups, string? problem) =
            await _positions.ReadAsync(share, CancellationToken.None);
        ClusterMetadata state = view.State;
        return problem is not null ? BrokerError.Unavailable(problem) : new PositionsDocument(
            [
                .. cursors.Where(cursor => state.FindPartition(cursor.Partition) is not null).Select(cursor =>
                    new SavedCursorDocument(
                        NameOf(state, cursor.Partition.Topic),
                        cursor.Partition.Topic.Value,
                        cursor.Partition.Number.Value,
                        cursor.Name.Value,
                        cursor.Position.Value)),
            ],
            [
                .. groups.Where(group => state.FindPartition(group.Partition) is not null).Select(group => new SavedGroupDocument(
                    NameOf(state, group.Partition.Topic),
                    group.Partition.Topic.Value,
                    group.Partition.Number.Value,
                    group.Name.Value,
                    group.Position.Value,
                    [.. group.Done.SelectMany(static range => new[] { range.From.Value, range.To.Value })])
                {
                    Failures = group.Failures.IsEmpty
                        ? null
                        : [.. group.Failures.SelectMany(static one => new[] { one.Offset.Value, one.Count, (long)one.Kind })],
                    IsShareGroup = state.Queues.Of(group.Name.Value).ShareTopics.Contains(group.Partition.Topic),
                }),
            ],
            [])
        {
            GroupConfigs = share == 0 && QueueConfigsOf(state) is [_, ..] configs ? configs : null,
        };
    }

    private static SavedGroupConfigDocument[] QueueConfigsOf(ClusterMetadata state) =>
    [
        .. state.Queues.Groups.Where(static group => !group.Value.Configs.IsEmpty)
            .Select(static group => new SavedGroupConfigDocument(group.Key, group.Value.Configs)),
    ];

    private async ValueTask<Result<PositionsDocument>> KafkaAsync(int share, Offset? end)
    {
        if (view.State.FindTopic(GroupTopic.Name) is not { } topic || (uint)share >= topic.Partitions.Length)
        {
            return BrokerError.Invalid(SavingErrors.UnknownShare);
        }

        (CoordinatorLog<GroupTable>? log, string? problem) = await _survey.ReadAsync(
            topic.PartitionId(share),
            end,
            isWhole => new CoordinatorLog<GroupTable>(isWhole, static () => new GroupTable(TimeSpan.Zero, static () => Guid.Empty), time),
            CancellationToken.None);
        ClusterMetadata state = view.State;
        return log is null ? BrokerError.Unavailable(problem) : new PositionsDocument([], [],
        [
            .. log.Table.Snapshot()
            .OfType<PositionsStored>()
            .SelectMany(static stored => stored.Positions.Select(position => (stored.Group, position.Key, position.Value)))
                .Where(position =>
                    position.Value.Offset >= 0
                        && state.FindTopic(position.Key.Topic)?.Find(new PartitionNumber(position.Key.Partition)) is not null)
                .Select(position => new SavedCommitDocument(
                    NameOf(state, position.Key.Topic),
                    position.Key.Topic.Value,
                    position.Key.Partition,
                    position.Group,
                    position.Value.Offset,
                    position.Value.Metadata)),
        ])
        {
            GroupConfigs = log.Table.Records().OfType<GroupConfigured>().Select(DocumentOf).ToArray() is [_, ..] configs ? configs : null,
        };
    }

    private static SavedGroupConfigDocument DocumentOf(GroupConfigured group) => new(
        group.Group,
        group.Settings.Describe().Where(static config => config.Source == ConfigSource.Group)
            .ToDictionary(static config => config.Name, static config => config.Value!, StringComparer.Ordinal));

    private static string NameOf(ClusterMetadata state, TopicId topic) => state.FindTopic(topic)!.Name.Value;
}
