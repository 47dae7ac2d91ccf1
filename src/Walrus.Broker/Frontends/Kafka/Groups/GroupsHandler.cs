using Walrus.Broker.Node.KafkaGroups;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Groups;

/// <summary>Handles DescribeGroups, ListGroups and DeleteGroups.</summary>
internal sealed class GroupsHandler(GroupHost groups) : IKafkaHandler
{
    // The authorized-operations bits for READ, DELETE and DESCRIBE. The authorizer narrows them for an authenticated user.
    private const int AllRights = 0b1_0100_1000;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.DescribeGroups, ApiKey.ListGroups, ApiKey.DeleteGroups];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => new(call.Fields switch
    {
        DescribeGroupsRequest describe => new DescribeGroupsAnswer(
            await Task.WhenAll(describe.Groups.Select(group => DescribeAsync(group, describe.WantsRights ? AllRights : MetadataAnswer.RightsNotAsked, call.StopWaiting)))),
        ListGroupsRequest list => await ListAsync(list, call.StopWaiting),
        DeleteGroupsRequest delete => new DeleteGroupsAnswer(await Task.WhenAll(delete.Groups.Select(group => DeleteAsync(group, call.StopWaiting)))),
        _ => throw new InvalidOperationException($"{call.Fields} is not a group admin request."),
    });

    private async Task<DescribedGroup> DescribeAsync(string group, int rights, CancellationToken stopWaiting) => ((DescribeGroupsAnswer)await groups.AskAsync(
        group,
        (table, _, _, _) => new DescribeGroupsAnswer([table.Describe(group, rights)]),
        error => new DescribeGroupsAnswer([new DescribedGroup(error, group, "", "", "", [], rights)]),
        stopWaiting)).Groups[0];

    private async Task<DeletedGroup> DeleteAsync(string group, CancellationToken stopWaiting) => ((DeleteGroupsAnswer)await groups.AskAsync(
        group,
        (table, _, effects, _) => new DeleteGroupsAnswer([new DeletedGroup(group, table.Delete(group, effects))]),
        error => new DeleteGroupsAnswer([new DeletedGroup(group, error)]),
        stopWaiting)).Groups[0];

    private async Task<ListGroupsAnswer> ListAsync(ListGroupsRequest request, CancellationToken stopWaiting)
    {
        if (request.Types.Count > 0 && !request.Types.Contains(ListGroupsAnswer.ClassicType, StringComparer.OrdinalIgnoreCase))
        {
            return new ListGroupsAnswer(KafkaError.None, []);
        }

        GroupCoordinator[]? coordinators = await groups.ConfirmAllAsync(stopWaiting);
        IKafkaAnswer?[] parts = await Task.WhenAll((coordinators ?? []).Select(static coordinator =>
            coordinator.AskAsync(static (table, _, _, _) => new ListGroupsAnswer(KafkaError.None, [.. table.List()]))));
        if (coordinators is null || parts.Contains(null))
        {
            return new ListGroupsAnswer(KafkaError.CoordinatorLoading, []);
        }

        return new ListGroupsAnswer(KafkaError.None,
        [
            .. parts.OfType<ListGroupsAnswer>().SelectMany(static part => part.Groups)
                .Where(group => request.States.Count == 0 || request.States.Contains(group.State, StringComparer.OrdinalIgnoreCase)),
        ]);
    }
}
