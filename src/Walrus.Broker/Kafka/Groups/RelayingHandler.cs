using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Kafka.Groups;

/// <summary>Carries out requests about groups where they are coordinated.</summary>
/// <param name="here">Carries them out on this node; it refuses those of other coordinators.</param>
/// <param name="context">Has the relay to other nodes, and tells which node coordinates a group.</param>
/// <param name="departure">Tells when members are to leave this node.</param>
internal sealed class RelayingHandler(IKafkaHandler here, KafkaContext context, Departure departure) : IKafkaHandler
{
    /// <summary>Longer than a member may take to join again: its answer comes when all have.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => here.Keys;

    private NodeId Own => context.View.Own.Node;

    /// <inheritdoc/>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        if (!call.IsRelayed && departure.FindRefusal(call.Fields) is { } refusal)
        {
            return new ValueTask<KafkaReply>(new KafkaReply(refusal));
        }

        NodeId[] coordinators = call.IsRelayed ? [] : [.. GroupsOf(call.Fields).Select(CoordinatorOf).Distinct()];
        return coordinators switch
        {
            [var other] when other != Own => RelayAsync(other, call.Keep()),
            [_, _, ..] => SplitAsync(call),
            _ => HandleHereAsync(call),
        };
    }

    private NodeId CoordinatorOf(string group) => GroupHost.LeaderOf(context.View, group)?.Node ?? Own;

    private bool IsLoading(KafkaCall call) => GroupsOf(call.Fields).Any(context.Data.KafkaGroups.IsLoading);

    /// <summary>Only JoinGroup and SyncGroup have fields that lie in the memory of the connection.</summary>
    private ValueTask<KafkaReply> HandleHereAsync(KafkaCall call) =>
        IsLoading(call) ? HandleWhenLoadedAsync(call is { IsRelayed: false, Fields: JoinGroupRequest or SyncGroupRequest } ? call.Keep() : call) : here.HandleAsync(call);

    /// <summary>A coordinator loads its groups in milliseconds. Told that it is loading, kafkajs would give up its place in the group.</summary>
    private async ValueTask<KafkaReply> HandleWhenLoadedAsync(KafkaCall call)
    {
        for (long began = context.Time.GetTimestamp(); IsLoading(call) && !call.Hurry.IsCancellationRequested && context.Time.GetElapsedTime(began) < Limits.EndWaitMax;)
        {
            await Task.Delay(Limits.RoutePauseMin, context.Time, CancellationToken.None);
        }

        return await here.HandleAsync(call);
    }

    private async ValueTask<KafkaReply> RelayAsync(NodeId node, KafkaCall call)
    {
        TimeSpan timeout = (call.Fields as JoinGroupRequest)?.RebalanceTimeout ?? Limits.RouteWaitMax;
        return await context.Data.KafkaRelay.AskAsync(node, call, TimeSpan.FromTicks(Math.Clamp(timeout.Ticks, 0, TimeSpan.TicksPerHour)) + Margin) is { } answer ? new KafkaReply(answer) : await here.HandleAsync(call);
    }

    /// <summary>A request about groups of several coordinators: each is asked about its own.</summary>
    private async ValueTask<KafkaReply> SplitAsync(KafkaCall call) => new(call.Fields switch
    {
        DescribeGroupsRequest describe => new DescribeGroupsAnswer(await AskEachAsync(
            call, describe.Groups, static group => group, groups => describe with { Groups = groups }, DescribeGroupsAnswer.Read, static answer => answer.Groups)),
        DeleteGroupsRequest delete => new DeleteGroupsAnswer(await AskEachAsync(
            call, delete.Groups, static group => group, static groups => new DeleteGroupsRequest(groups), DeleteGroupsAnswer.Read, static answer => answer.Groups)),
        OffsetFetchRequest fetch => new OffsetFetchAnswer(await AskEachAsync(
            call, fetch.Groups, static query => query.Group, static queries => new OffsetFetchRequest(queries), OffsetFetchAnswer.Read, static answer => answer.Groups)),
        _ => throw new InvalidOperationException($"{call.Fields} is about one group."),
    });

    /// <summary>What the coordinators say of the items, in the order of the items.</summary>
    private async Task<TSaid[]> AskEachAsync<TItem, TAnswer, TSaid>(
        KafkaCall call, IReadOnlyList<TItem> items, Func<TItem, string> groupOf, Func<TItem[], IKafkaRequest> requestOf, ReadItem<TAnswer> read, Func<TAnswer, IReadOnlyList<TSaid>> partsOf)
        where TAnswer : class
    {
        TSaid[] said = new TSaid[items.Count];
        await Task.WhenAll(Enumerable.Range(0, items.Count).GroupBy(index => CoordinatorOf(groupOf(items[index]))).Select(async indexes =>
        {
            IKafkaRequest request = requestOf([.. indexes.Select(index => items[index])]);
            KafkaCall part = call with { Fields = request };
            TAnswer? relayed = indexes.Key == Own ? null : await context.Data.KafkaRelay.AskAsync(indexes.Key, part, request, read);
            foreach ((int index, TSaid one) in indexes.Zip(partsOf(relayed ?? (TAnswer)(await HandleHereAsync(part)).Answer!)))
            {
                said[index] = one;
            }
        }));
        return said;
    }

    /// <summary>Lists are of one node's own groups: tools ask all nodes for them.</summary>
    private static IReadOnlyList<string> GroupsOf(object request) => request switch
    {
        JoinGroupRequest join => [join.Group],
        SyncGroupRequest sync => [sync.Group],
        HeartbeatRequest heartbeat => [heartbeat.Group],
        LeaveGroupRequest leave => [leave.Group],
        OffsetCommitRequest commit => [commit.Group],
        OffsetDeleteRequest delete => [delete.Group],
        OffsetFetchRequest fetch => [.. fetch.Groups.Select(static query => query.Group)],
        DescribeGroupsRequest describe => describe.Groups,
        DeleteGroupsRequest delete => delete.Groups,
        _ => [],
    };
}
