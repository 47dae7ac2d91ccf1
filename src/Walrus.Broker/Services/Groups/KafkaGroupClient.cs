using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Protocol;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Broker.Services;

/// <summary>An in-process admin client for Kafka groups.</summary>
internal sealed class KafkaGroupClient(IClusterView view, InternalKafkaClient client)
{
    /// <summary>
    /// Whether the internal topic for Kafka groups exists. False is reliable only after catching up with the metadata leader.
    /// </summary>
    public bool HasGroups => view.State.FindTopic(GroupTopic.Name) is not null;

    /// <summary>Returns the names of the groups of all coordinators.</summary>
    public ValueTask<Result<string[]>> ListAsync() => client.ListAsync(GroupTopic.Name, "the group list", async node =>
    {
        ListGroupsResponse? response =
            await client.SendAsync(ApiKey.ListGroups, version: 0, static _ => { }, ListGroupsResponse.Read, node);
        return response is { Error: KafkaError.None } ? response.Groups.Select(static group => group.Group) : null;
    });

    /// <summary>Returns a group's state and members. An unknown group has the state <c>Dead</c>.</summary>
    public ValueTask<Result<DescribedGroup>> DescribeAsync(string group) => RetryAsync<DescribedGroup>(group, async () =>
    {
        DescribeGroupsRequest request = new([group], false);
        DescribeGroupsResponse? response =
            await client.SendAsync(ApiKey.DescribeGroups, version: 4, request.Write, DescribeGroupsResponse.Read);
        return response is { Groups: [var described] } ? (described.Error, described) : (KafkaError.NotCoordinator, null);
    });

    /// <summary>Returns all committed offsets of a group, without their metadata.</summary>
    public ValueTask<Result<GroupPositions>> FetchOffsetsAsync(string group) => RetryAsync<GroupPositions>(group, async () =>
    {
        OffsetFetchRequest request = new([new(group, null)]);
        OffsetFetchResponse? response = await client.SendAsync(
            ApiKey.OffsetFetch, version: 8, request.Write, OffsetFetchResponse.Read, clientId: RelayOrigin.OffsetsOnlyClientId);
        return response is { Groups: [var offsets] } ? (offsets.Error, offsets) : (KafkaError.NotCoordinator, null);
    });

    /// <summary>Commits offsets for a group without members. Creates the group if needed.</summary>
    public async ValueTask<BrokerError?> CommitAsync(
        string group, IReadOnlyList<TopicItems<CommittedPosition>> positions, string? clientId = null)
    {
        await CreateGroupLogAsync(group);
        OffsetCommitRequest request = new(group, new MemberReference("", null, -1), positions);
        return await ChangeAsync(group, async () =>
        {
            OffsetCommitResponse? response =
                await client.SendAsync(ApiKey.OffsetCommit, version: 2, request.Write, OffsetCommitResponse.Read, null, clientId);
            return FirstError(response?.Topics);
        });
    }

    /// <summary>Sends FindCoordinator, which creates the internal group topic if it is missing.</summary>
    public Task CreateGroupLogAsync(string group) =>
        client.SendAsync(ApiKey.FindCoordinator, version: 0, to => to.Text(group), static (ref KafkaReader _) => "");

    public ValueTask<BrokerError?> DeleteAsync(string group) => ChangeAsync(group, async () =>
    {
        DeleteGroupsRequest request = new([group]);
        DeleteGroupsResponse? response = await client.SendAsync(ApiKey.DeleteGroups, version: 1, request.Write, DeleteGroupsResponse.Read);
        return response is { Groups: [var deleted] } ? deleted.Error : KafkaError.NotCoordinator;
    });

    public ValueTask<BrokerError?> DeleteOffsetsAsync(string group, TopicItems<int> partitions) => ChangeAsync(group, async () =>
    {
        OffsetDeleteRequest request = new(group, [partitions]);
        OffsetDeleteResponse? response = await client.SendAsync(ApiKey.OffsetDelete, version: 0, request.Write, OffsetDeleteResponse.Read);
        return response is { Error: not KafkaError.None } ? response.Error : FirstError(response?.Topics);
    });

    /// <summary>Converts a coordinator's rejection to an error.</summary>
    public static BrokerError ErrorOf(string group, KafkaError error) => error switch
    {
        KafkaError.GroupIdNotFound => BrokerError.NotFound($"unknown group {group}"),
        KafkaError.UnknownMemberId or KafkaError.NonEmptyGroup =>
            BrokerError.Invalid($"{GroupErrors.NotEmpty}: group {group} has live members; stop its consumers first"),
        KafkaError.GroupSubscribedToTopic =>
            BrokerError.Invalid($"{GroupErrors.NotEmpty}: a member of group {group} subscribes to the topic; stop it first"),
        KafkaError.PolicyViolation => BrokerError.Invalid($"group {group} cannot store the offsets, because {GroupTable.FullMessage}"),
        _ => BrokerError.Invalid($"the coordinator of group {group} rejected the request: {error}"),
    };

    private static KafkaError FirstError(IReadOnlyList<TopicItems<PartitionError>>? topics) =>
        topics?.SelectMany(static topic => topic.Partitions, static (_, partition) => partition.Error)
            .FirstOrDefault(static error => error != KafkaError.None) ?? KafkaError.NotCoordinator;

    /// <summary>
    /// Runs a change with retries. A timeout is reported as an unknown outcome, because the coordinator may have stored the change.
    /// </summary>
    private async ValueTask<BrokerError?> ChangeAsync(string group, Func<Task<KafkaError>> attempt)
    {
        Result<string> result = await RetryAsync<string>(group, async () => (await attempt(), group));
        if (result.Error?.Code == BrokerErrorCode.Unavailable)
        {
            return BrokerError.OutcomeUnknown($"the coordinator of group {group} did not respond in time");
        }

        return result.Error;
    }

    private ValueTask<Result<T>> RetryAsync<T>(string group, Func<Task<(KafkaError Error, T? Value)>> attempt) =>
        client.RetryAsync($"group {group}", error => ErrorOf(group, error), attempt);
}
