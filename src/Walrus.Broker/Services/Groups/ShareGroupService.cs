using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Protocol;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Broker.Services;

/// <summary>Manages the native groups that make up a share group: one for each of its topics.</summary>
internal sealed class ShareGroupService(
    IClusterView view, QueueRouter groups, QueueConfigService configs, OffsetResolver offsets, KafkaGroupClient kafka, TimeProvider time)
{
    /// <summary>Acquires records or probes for them. The first request creates the queue.</summary>
    public async Task<QueueRpcResponse> AcquireAsync(TopicMetadata topic, QueueRpcRequest request, CancellationToken cancellationToken)
    {
        try
        {
            QueueRpcResponse response = view.State.Queues.Of(request.Key.Name.Value).ShareTopics.Contains(topic.Id)
                ? await groups.CallAsync(request, cancellationToken)
                : QueueRpcResponse.NotCreated;
            return response.Reason != QueueRpcResponse.NotCreated.Reason ? response : await CreateAsync(topic, request.Key.Name) switch
            {
                null => await groups.CallAsync(request, cancellationToken),
                { Code: BrokerErrorCode.Invalid } rejected => QueueRpcResponse.Rejected(rejected.Message),
                var error => QueueRpcResponse.Unmoved(error.Message),
            };
        }
        catch (OperationCanceledException)
        {
            return QueueRpcResponse.Empty;
        }
    }

    /// <summary>Adds a topic to a share group. An existing native group keeps its offsets.</summary>
    public async Task<BrokerError?> CreateAsync(TopicMetadata topic, CursorName group)
    {
        Result<QueueSettings> settings = await configs.FindAsync(group.Value);
        Result<(TopicMetadata Topic, PartitionOffsetDocument[] Offsets)> starts =
            settings.Error ?? await offsets.ResolveAsync(topic.Name, StartOf(settings.Value), partitions: null);
        if (starts.Error is { } error)
        {
            return error;
        }

        QueueRpcRequest create =
            new(QueueVerb.Create, new(topic.Id, group)) { Starts = [.. starts.Value.Offsets.Select(static at => new Offset(at.Offset))] };
        return GroupAdminService.ErrorOf(await groups.CallAsync(create, CancellationToken.None), topic.Name)
            ?? await configs.SetSharedAsync(create.Key, isShared: true);
    }

    public async ValueTask<Result<TopicMetadata[]>> TopicsOfAsync(string group) => (await configs.FindAsync(group))
        .Map(settings => settings.ShareTopics.Select(view.State.FindTopic).OfType<TopicMetadata>().ToArray());

    /// <summary>Checks that a share group's offsets may be changed.</summary>
    public async Task<ShareOutcome> CheckEmptyAsync(string group, bool mayBeNew)
    {
        await kafka.CreateGroupLogAsync(group);
        return await kafka.DescribeAsync(group) switch
        {
            { Error: { } error } => new(KafkaError.CoordinatorNotAvailable, error.Message),
            { Value: { ProtocolType: GroupTable.ShareType, Members: [] } } => default,
            { Value.ProtocolType: GroupTable.ShareType } => new(KafkaError.NonEmptyGroup, $"group {group} has members: stop them first"),
            { Value.State: "Dead" } when mayBeNew => default,
            _ => new(KafkaError.GroupIdNotFound, $"there is no share group {group}"),
        };
    }

    /// <summary>Returns an error if the queue belongs to a share group that has members.</summary>
    public async Task<BrokerError?> CheckUnusedAsync(QueueKey queue) =>
        !view.State.Queues.Of(queue.Name.Value).ShareTopics.Contains(queue.Topic) ? null
        : await CheckEmptyAsync(queue.Name.Value, mayBeNew: true) switch
        {
            { Error: KafkaError.NonEmptyGroup } => KafkaGroupClient.ErrorOf(queue.Name.Value, KafkaError.NonEmptyGroup),
            { Error: KafkaError.CoordinatorNotAvailable, Reason: var reason } => new BrokerError(BrokerErrorCode.Unavailable, reason!),
            _ => null,
        };

    private LogPosition StartOf(QueueSettings settings) => settings.Text(QueueConfig.OffsetReset)! switch
    {
        "earliest" => new(LogPositionKind.Start),
        var text when QueueConfig.ParseAge(text) is { } age =>
            new(LogPositionKind.Time, Math.Max(0, (time.GetUtcNow() - age).ToUnixTimeMilliseconds())),
        _ => new(LogPositionKind.End),
    };
}
