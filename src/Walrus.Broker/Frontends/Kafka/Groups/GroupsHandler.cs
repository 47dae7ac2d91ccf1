using Walrus.Broker.Node.KafkaGroups;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Groups;

/// <summary>Handles DescribeGroups, ConsumerGroupDescribe, ListGroups and DeleteGroups.</summary>
internal sealed class GroupsHandler(GroupHost groups, GroupAudit audit) : IKafkaHandler
{
    // The authorized-operations bits for READ, DELETE and DESCRIBE. The authorizer narrows them for an authenticated user.
    private const int AllRights = 0b1_0100_1000;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.DescribeGroups, ApiKey.ConsumerGroupDescribe, ApiKey.ListGroups, ApiKey.DeleteGroups];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => new(call.Fields switch
    {
        DescribeGroupsRequest describe => new DescribeGroupsResponse(
            await Task.WhenAll(
                describe.Groups.Select(group =>
                    DescribeAsync(group, describe.WantsRights ? AllRights : MetadataResponse.RightsNotRequested, call.StopWaiting)))),
        ConsumerGroupDescribeRequest describe => new ConsumerGroupDescribeResponse(
            await Task.WhenAll(describe.Groups.Select(group => DescribeConsumersAsync(group, describe.WantsRights, call.StopWaiting)))),
        ListGroupsRequest list => await ListAsync(list, call.StopWaiting),
        DeleteGroupsRequest delete =>
            new DeleteGroupsResponse(await Task.WhenAll(delete.Groups.Select(group => DeleteAsync(group, call.StopWaiting)))),
        _ => throw new InvalidOperationException($"{call.Fields} is not a group admin request."),
    });

    private async Task<DescribedGroup> DescribeAsync(string group, int rights, CancellationToken stopWaiting) =>
        ((DescribeGroupsResponse)await groups.AskAsync(
            group,
            (table, _, _, _) => new DescribeGroupsResponse([table.Describe(group, rights)]),
            error => new DescribeGroupsResponse([new DescribedGroup(error, group, "", "", "", [], rights)]),
            stopWaiting)).Groups[0];

    private async Task<DescribedConsumerGroup> DescribeConsumersAsync(string group, bool wantsRights, CancellationToken stopWaiting) =>
        ((ConsumerGroupDescribeResponse)await groups.AskAsync(
            group,
            (table, now, _, _) => new ConsumerGroupDescribeResponse([table.DescribeConsumers(group, now)]),
            error => new ConsumerGroupDescribeResponse([new DescribedConsumerGroup(error, group)]),
            stopWaiting)).Groups[0] with { Rights = wantsRights ? AllRights : MetadataResponse.RightsNotRequested };

    private async Task<DeletedGroup> DeleteAsync(string group, CancellationToken stopWaiting) =>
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
                .Where(group => request.Types.Count == 0 || request.Types.Contains(group.Type, StringComparer.OrdinalIgnoreCase))
                .Where(group => request.States.Count == 0 || request.States.Contains(group.State, StringComparer.OrdinalIgnoreCase)),
        ]);
    }
}
