using System.Text.Json;
using Walrus.Broker.Access;
using Walrus.Broker.Commands.Operators;
using Walrus.Broker.Kafka.Groups;
using Walrus.Cluster;
using Walrus.Kafka.Groups;
using GroupTable = Walrus.Kafka.Groups.GroupTable;
using Walrus.Protocol;
using Walrus.Security;
using Walrus.Storage;

namespace Walrus.Broker.Commands.Saving;

/// <summary>
/// <c>SAVE</c>: settings, users and grants; <c>SAVE share</c>: a part of the positions, those of cursors and groups first, then those of Kafka's clients.
/// </summary>
internal sealed class SaveHandler(IClusterView view, IPartitionReader reader, TimeProvider time) : ICommandHandler
{
    private readonly StateSurvey _survey = new(reader, view);
    private readonly PositionSurvey _positions = new(new StateSurvey(reader, view), view);

    public RequestKind Kind => RequestKind.Save;

    private int KafkaShares => view.State.FindTopic(GroupTopic.Name)?.Partitions.Length ?? 0;

    public ValueTask<Reply> HandleAsync(in Request request) =>
        request.Partition == Request.AnyPartition ? new ValueTask<Reply>(Describe()) : PositionsAsync(request.Partition);

    private Reply Describe()
    {
        ClusterMetadata state = view.State;
        SavedClusterDocument document = new(
            state.Cluster.ToString(),
            state.Level.Value,
            _positions.Shares + KafkaShares,
            SettingsText.OwnOf(state.Configuration.TopicDefaults),
            [
                .. state.Topics.Values.Where(static topic => !topic.IsInternal).OrderBy(static topic => topic.Name.Value, StringComparer.Ordinal).Select(static topic =>
                    new SavedTopicDocument(topic.Name.Value, topic.Id.Value, topic.Uuid.Value, topic.Partitions.Length, SettingsText.Of(topic.Configuration), topic.Configuration.Kept.Text)),
            ],
            AccessText.Save(state.Access));
        return Reply.Json(JsonSerializer.SerializeToUtf8Bytes(document, ProtocolJson.Default.SavedClusterDocument));
    }

    private async ValueTask<Reply> PositionsAsync(int share)
    {
        int cursorShares = _positions.Shares;
        return share < cursorShares ? await CursorsAsync(share)
            : share < cursorShares + KafkaShares ? await KafkaAsync(share - cursorShares)
            : Reply.Error(SavingErrors.UnknownShare);
    }

    private async ValueTask<Reply> CursorsAsync(int share)
    {
        (IReadOnlyList<CursorStanding> cursors, IReadOnlyList<GroupReach> groups, string? problem) = await _positions.ReadAsync(share, CancellationToken.None);
        ClusterMetadata state = view.State;
        return problem is not null ? Reply.Error(ErrorTexts.Unavailable(problem)) : Answer(new PositionsDocument(
            [
                .. cursors.Where(cursor => state.FindPartition(cursor.Partition) is not null).Select(cursor =>
                    new SavedCursorDocument(NameOf(state, cursor.Partition.Topic), cursor.Partition.Topic.Value, cursor.Partition.Number.Value, cursor.Name.Value, cursor.Position.Value)),
            ],
            [
                .. groups.Where(group => state.FindPartition(group.Partition) is not null).Select(group => new SavedGroupDocument(
                    NameOf(state, group.Partition.Topic), group.Partition.Topic.Value, group.Partition.Number.Value, group.Name.Value, group.Position.Value,
                    [.. group.Done.SelectMany(static range => new[] { range.From.Value, range.To.Value })])),
            ],
            []));
    }

    private async ValueTask<Reply> KafkaAsync(int share)
    {
        if (view.State.FindTopic(GroupTopic.Name) is not { } topic)
        {
            return Reply.Error(SavingErrors.UnknownShare);
        }

        (GroupLog? log, string? problem) = await _survey.ReadAsync(
            topic.PartitionId(share), isWhole => new GroupLog(isWhole, static () => new GroupTable(TimeSpan.Zero, static () => Guid.Empty), () => GroupCoordinator.Now(time)), CancellationToken.None);
        ClusterMetadata state = view.State;
        return log is null ? Reply.Error(ErrorTexts.Unavailable(problem)) : Answer(new PositionsDocument([], [],
        [
            .. log.Table.Snapshot().OfType<PositionsStored>().SelectMany(static stored => stored.Positions.Select(position => (stored.Group, position.Key, position.Value)))
                .Where(position => position.Value.Offset >= 0 && state.FindTopic(position.Key.Topic)?.Find(new PartitionNumber(position.Key.Partition)) is not null)
                .Select(position => new SavedCommitDocument(
                    NameOf(state, position.Key.Topic), position.Key.Topic.Value, position.Key.Partition, position.Group, position.Value.Offset, position.Value.Metadata)),
        ]));
    }

    private static string NameOf(ClusterMetadata state, TopicId topic) => state.FindTopic(topic)!.Name.Value;

    private static Reply Answer(PositionsDocument positions) => Reply.Json(JsonSerializer.SerializeToUtf8Bytes(positions, ProtocolJson.Default.PositionsDocument));
}
