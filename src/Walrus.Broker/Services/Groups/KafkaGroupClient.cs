using System.Buffers;
using Walrus.Broker.Node.KafkaGroups;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>
/// An in-process admin client for Kafka groups. It sends ordinary Kafka requests, so the coordinators apply the same rules as for any
/// other client. It retries while a coordinator is changing.
/// </summary>
internal sealed class KafkaGroupClient(IClusterView view, GroupRelay relay, TimeProvider time)
{
    private delegate void WriteFields(KafkaWriter to);

    /// <summary>False until the first Kafka group is created. Catch up with the metadata leader before relying on that.</summary>
    public bool HasGroups => view.State.FindTopic(GroupTopic.Name) is not null;

    /// <summary>Returns the names of the groups of all coordinators.</summary>
    public ValueTask<Result<string[]>> ListAsync() => RetryAsync<string[]>("the group list", async () =>
    {
        NodeId[] before = Coordinators();
        ListGroupsResponse?[] parts = await Task.WhenAll(before.Distinct().Select(node =>
            SendAsync(ApiKey.ListGroups, version: 0, static _ => { }, ListGroupsResponse.Read, node)));

        // A coordinator that moved between two responses may be missing from both.
        return parts.All(static part => part?.Error == KafkaError.None) && before.SequenceEqual(Coordinators())
            ? (KafkaError.None,
                [.. parts.SelectMany(static part => part!.Groups, static (_, group) => group.Group).Distinct(StringComparer.Ordinal)])
            : (KafkaError.CoordinatorNotAvailable, null);
    });

    /// <summary>Returns a group's state and members. An unknown group has the state <c>Dead</c>.</summary>
    public ValueTask<Result<DescribedGroup>> DescribeAsync(string group) => RetryAsync<DescribedGroup>(group, async () =>
        await SendAsync(ApiKey.DescribeGroups, version: 4, new DescribeGroupsRequest([group], false).Write, DescribeGroupsResponse.Read)
            is { Groups: [var described] } ? (described.Error, described) : (KafkaError.NotCoordinator, null));

    /// <summary>Returns all committed offsets of a group.</summary>
    public ValueTask<Result<GroupPositions>> FetchOffsetsAsync(string group) => RetryAsync<GroupPositions>(group, async () =>
        await SendAsync(ApiKey.OffsetFetch, version: 8, new OffsetFetchRequest([new(group, null)]).Write, OffsetFetchResponse.Read)
            is { Groups: [var offsets] } ? (offsets.Error, offsets) : (KafkaError.NotCoordinator, null));

    /// <summary>Commits offsets for a group without members. Creates the group if needed.</summary>
    public async ValueTask<BrokerError?> CommitAsync(string group, IReadOnlyList<TopicItems<CommittedPosition>> positions)
    {
        // The first FindCoordinator request creates the internal group topic.
        _ = await SendAsync(ApiKey.FindCoordinator, version: 0, to => to.Text(group), static (ref KafkaReader _) => "");
        OffsetCommitRequest request = new(group, new MemberReference("", null, -1), positions);
        return await ChangeAsync(group, async () =>
            FirstError((await SendAsync(ApiKey.OffsetCommit, version: 2, request.Write, OffsetCommitResponse.Read))?.Topics));
    }

    public ValueTask<BrokerError?> DeleteAsync(string group) => ChangeAsync(group, async () =>
        await SendAsync(ApiKey.DeleteGroups, version: 1, new DeleteGroupsRequest([group]).Write, DeleteGroupsResponse.Read)
            is { Groups: [var deleted] } ? deleted.Error : KafkaError.NotCoordinator);

    public ValueTask<BrokerError?> DeleteOffsetsAsync(string group, TopicItems<int> partitions) => ChangeAsync(group, async () =>
        await SendAsync(ApiKey.OffsetDelete, version: 0, new OffsetDeleteRequest(group, [partitions]).Write, OffsetDeleteResponse.Read)
            is var response && response is { Error: not KafkaError.None } ? response.Error : FirstError(response?.Topics));

    /// <summary>Converts a coordinator's rejection to an error.</summary>
    public static BrokerError ErrorOf(string group, KafkaError error) => error switch
    {
        KafkaError.GroupIdNotFound => BrokerError.NotFound($"unknown group {group}"),
        KafkaError.UnknownMemberId or KafkaError.NonEmptyGroup =>
            BrokerError.Invalid($"{GroupErrors.NotEmpty}: group {group} has live members; stop its consumers first"),
        KafkaError.GroupSubscribedToTopic =>
            BrokerError.Invalid($"{GroupErrors.NotEmpty}: a member of group {group} subscribes to the topic; stop it first"),
        _ => BrokerError.Invalid($"the coordinator of group {group} rejected the request: {error}"),
    };

    private static KafkaError FirstError(IReadOnlyList<TopicItems<PartitionError>>? topics) =>
        topics?.SelectMany(static topic => topic.Partitions, static (_, partition) => partition.Error)
            .FirstOrDefault(static error => error != KafkaError.None) ?? KafkaError.NotCoordinator;

    private NodeId[] Coordinators() =>
        [.. view.State.FindTopic(GroupTopic.Name)?.Partitions.Select(static partition => partition.Last.Leader.Node) ?? []];

    /// <summary>A coordinator that fails may already have stored the change, so a timeout has an unknown outcome.</summary>
    private async ValueTask<BrokerError?> ChangeAsync(string group, Func<Task<KafkaError>> attempt) =>
        (await RetryAsync<string>(group, async () => (await attempt(), group))).Error is var error
        && error?.Code == BrokerErrorCode.Unavailable
            ? BrokerError.OutcomeUnknown($"the coordinator of group {group} did not respond in time")
            : error;

    private async ValueTask<Result<T>> RetryAsync<T>(string subject, Func<Task<(KafkaError Error, T? Value)>> attempt)
    {
        for (long began = time.GetTimestamp(); time.GetElapsedTime(began) < Limits.RouteWaitMax;)
        {
            (KafkaError error, T? value) = await attempt();
            if (error is not (KafkaError.NotCoordinator or KafkaError.CoordinatorLoading or KafkaError.CoordinatorNotAvailable))
            {
                return error == KafkaError.None ? value! : ErrorOf(subject, error);
            }

            await Task.Delay(Limits.PlacementPause, time, CancellationToken.None);
        }

        return BrokerError.Unavailable($"no Kafka group coordinator responded for {subject}; retry later");
    }

    /// <summary>Sends a request to <paramref name="node"/>, or else to its group's coordinator. Null means no valid response.</summary>
    private async Task<T?> SendAsync<T>(ApiKey key, short version, WriteFields write, ReadItem<T> read, NodeId? node = null)
        where T : class
    {
        RequestHeader header = new(ApiVersionTable.Find((short)key)!.Value, version, 0, null);
        bool isFlexible = header.Range.IsFlexible(version);
        ArrayBufferWriter<byte> frame = new();
        header.Write(frame);
        write(new KafkaWriter(frame, version, isFlexible));
        ReadOnlyMemory<byte>? body = node is { } other && other != view.Own.Node
            ? await ForwardAsync(other, frame.WrittenMemory)
            : await relay.ExecuteAsync(frame.WrittenMemory);
        KafkaReader from = new(body.GetValueOrDefault(), version, isFlexible);
        return body is not null && read(ref from) is var response && !from.IsBroken ? response : null;
    }

    private async Task<ReadOnlyMemory<byte>?> ForwardAsync(NodeId node, ReadOnlyMemory<byte> frame)
    {
        using NodeResponse response = await relay.ForwardAsync(node, clientHost: "", frame, Limits.EndWaitMax, CancellationToken.None);
        return response.Fate == NodeResponseStatus.Answered ? response.Payload.ToArray() : default(ReadOnlyMemory<byte>?);
    }
}
