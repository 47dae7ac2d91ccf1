using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Broker.Frontends.Kafka.Groups;

/// <summary>Handles DescribeGroups, ConsumerGroupDescribe, ShareGroupDescribe, ListGroups and DeleteGroups.</summary>
internal sealed class GroupsHandler(GroupHost groups, GroupAudit audit, QueueServices queues, IClusterView view) : IKafkaHandler
{
    // The authorized-operations bits for READ, DELETE and DESCRIBE. The authorizer narrows them for an authenticated user.
    private const int AllRights = 0b1_0100_1000;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys =>
        [ApiKey.DescribeGroups, ApiKey.ConsumerGroupDescribe, ApiKey.ShareGroupDescribe, ApiKey.ListGroups, ApiKey.DeleteGroups];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => new(call.Fields switch
    {
        DescribeGroupsRequest describe => new DescribeGroupsResponse(
            await Task.WhenAll(describe.Groups.Select(group => DescribeAsync(group, describe.WantsRights, call)))),
        ConsumerGroupDescribeRequest describe => new ConsumerGroupDescribeResponse(
            await Task.WhenAll(describe.Groups.Select(group => DescribeMembersAsync(group, describe.WantsRights, call)))),
        ShareGroupDescribeRequest describe => new ShareGroupDescribeResponse(
            await Task.WhenAll(describe.Groups.Select(group => DescribeMembersAsync(group, describe.WantsRights, call)))),
        ListGroupsRequest list => await ListAsync(list, call.StopWaiting),
        DeleteGroupsRequest delete =>
            new DeleteGroupsResponse(await Task.WhenAll(delete.Groups.Select(group => DeleteAsync(group, call.StopWaiting)))),
        _ => throw new InvalidOperationException($"{call.Fields} is not a group admin request."),
    });

    private async Task<DescribedGroup> DescribeAsync(string group, bool wantsRights, KafkaCall call)
    {
        const short NotFoundFrom = 6;
        const int NoRights = MetadataResponse.RightsNotRequested;
        DescribedGroup described = await DescribeAsync(group, wantsRights ? AllRights : NoRights, call.StopWaiting);
        return described.State == "Dead" && call.Header.Version >= NotFoundFrom
            ? described with { Error = KafkaError.GroupIdNotFound, Reason = "the group does not exist", Rights = NoRights }
            : described;
    }

    private async Task<DescribedGroup> DescribeAsync(string group, int rights, CancellationToken stopWaiting) =>
        ((DescribeGroupsResponse)await groups.AskAsync(
            group,
            (table, _, _, _) => new DescribeGroupsResponse([table.Describe(group, rights)]),
            error => new DescribeGroupsResponse([new DescribedGroup(error, group, "", "", "", [], rights)]),
            stopWaiting)).Groups[0];

    private async Task<DescribedConsumerGroup> DescribeMembersAsync(string group, bool wantsRights, KafkaCall call) =>
        ((ConsumerGroupDescribeResponse)await groups.AskAsync(
            group,
            (table, now, _, _) => new ConsumerGroupDescribeResponse(
                [call.Fields is ShareGroupDescribeRequest ? table.DescribeShare(group) : table.DescribeConsumers(group, now)]),
            error => new ConsumerGroupDescribeResponse([new DescribedConsumerGroup(error, group)]),
            call.StopWaiting)).Groups[0] with { Rights = wantsRights ? AllRights : MetadataResponse.RightsNotRequested };

    /// <summary>A share group's queues are deleted first, so that an interrupted deletion can be repeated.</summary>
    private async Task<DeletedGroup> DeleteAsync(string group, CancellationToken stopWaiting)
    {
        DescribedGroup described = await DescribeAsync(group, AllRights, stopWaiting);
        if (described.Error != KafkaError.None || described is { ProtocolType: GroupTable.ShareType, Members: not [] })
        {
            return new DeletedGroup(group, described.Error == KafkaError.None ? KafkaError.NonEmptyGroup : described.Error);
        }

        if (described.ProtocolType != GroupTable.ShareType)
        {
            return await DeleteEntryAsync(group, stopWaiting);
        }

        Result<TopicMetadata[]> topics = await queues.Shares.TopicsOfAsync(group);
        BrokerError? failure = topics.Error;
        foreach (TopicMetadata topic in failure is null ? topics.Value : [])
        {
            failure ??= await queues.Admin.DeleteAsync(topic.Name, new CursorName(group));
        }

        KafkaError error = failure is null ? (await DeleteEntryAsync(group, stopWaiting)).Error : KafkaError.CoordinatorNotAvailable;
        return new DeletedGroup(group, error == KafkaError.GroupIdNotFound ? KafkaError.None : error);
    }

    private async Task<DeletedGroup> DeleteEntryAsync(string group, CancellationToken stopWaiting) =>
        ((DeleteGroupsResponse)await audit.AskAsync(
            "deleted",
            group,
            (table, _, effects, _) => new DeleteGroupsResponse([new DeletedGroup(group, table.Delete(group, effects))]),
            error => new DeleteGroupsResponse([new DeletedGroup(group, error)]),
            stopWaiting)).Groups[0];

    private async Task<ListGroupsResponse> ListAsync(ListGroupsRequest request, CancellationToken stopWaiting)
    {
        GroupCoordinator[]? coordinators = await groups.ConfirmAllAsync(stopWaiting);
        IKafkaResponse?[] parts = await Task.WhenAll((coordinators ?? []).Select(static coordinator =>
            coordinator.AskAsync(static (table, _, _, _) => new ListGroupsResponse(KafkaError.None, [.. table.List()]))));
        if (coordinators is null || parts.Contains(null))
        {
            return new ListGroupsResponse(KafkaError.CoordinatorLoading, []);
        }

        return new ListGroupsResponse(KafkaError.None,
        [
            .. parts.OfType<ListGroupsResponse>().SelectMany(static part => part.Groups)
                .UnionBy(ShareGroupsWithOffsets(), static group => group.Group, StringComparer.Ordinal)
                .Where(group => request.Types.Count == 0 || request.Types.Contains(group.Type, StringComparer.OrdinalIgnoreCase))
                .Where(group => request.States.Count == 0 || request.States.Contains(group.State, StringComparer.OrdinalIgnoreCase)),
        ]);
    }

    /// <summary>A coordinator forgets a share group that has no members, but the group exists as long as its offsets do.</summary>
    private IEnumerable<ListedGroup> ShareGroupsWithOffsets() => view.State.Queues.Groups
        .Where(group => !group.Value.ShareTopics.IsEmpty && (groups.LeaderOf(group.Key) ?? view.Own).Node == view.Own.Node)
        .Select(static group => new ListedGroup(group.Key, GroupTable.ShareType, "Empty") { IsClassic = false });
}
