using Walrus.Broker.Access;
using Walrus.Broker.Clustering;
using Walrus.Broker.Commands;
using Walrus.Broker.Hosting;
using Walrus.Broker.Http.Watching;
using Walrus.Broker.Options;
using Walrus.Cluster;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Http.Api;

/// <summary>
/// Answers <c>/api/v1/…</c>, with the same grants as every other door. What it shows is known to this node, so it goes on when others are gone.
/// </summary>
internal sealed class ApiHandler(ClusterNode part, AccessDoor door, ApiCommands commands, ClusterWatch watch, NodeOptions options, TimeProvider time)
{
    private readonly EntryReader _entries = new(part, watch, time);
    private readonly TopicLookup _topics = new(part.View, part.CatchUpAsync, time);

    /// <summary>Answers a question; errors are answers, too.</summary>
    /// <exception cref="OperationCanceledException">The client has left.</exception>
    public async Task<ApiAnswer> HandleAsync(ApiCall call)
    {
        try
        {
            bool isQuestion = call.Method is "GET" or "HEAD";
            return !isQuestion && options.Console == ConsoleMode.ReadOnly ? ApiAnswer.Error(403, "this console only shows: the node runs with --console read-only")
                : await (isQuestion ? AnswerAsync(call) : ChangeAsync(call)) ?? ApiAnswer.Error(404, "there is no such page of the API: docs/console.md lists them");
        }
        catch (ApiException refused)
        {
            return ApiAnswer.Error(refused.Status, refused.Message);
        }
    }

    private async Task<ApiAnswer?> AnswerAsync(ApiCall call)
    {
        switch (call.Path)
        {
            case ["session"]:
                return ApiAnswer.Of(DescribeSession(call.Session), ApiJson.Plain.SessionDocument);
            case ["cluster"]:
                Check(call, new Request { Kind = RequestKind.Cluster });
                return ApiAnswer.Of(await DescribeClusterAsync(), ApiJson.Plain.ClusterAnswer);
            case ["events"]:
                Check(call, new Request { Kind = RequestKind.Cluster });
                return ApiAnswer.Of(EventShapes.Of(part.Timeline.Events, part.View.State), ApiJson.Plain.EventsAnswer);
            case ["topics"]:
                Check(call, new Request { Kind = RequestKind.Topics });
                ClusterSample sample = await watch.LookAsync();
                int limit = call.Number("limit", Limits.PageItemsDefault, 1, Limits.PageItemsMax);
                ILookup<TopicId, GroupSample> groups = Visible(call, sample).ToLookup(static group => group.Key.Topic);
                int partitions = call.Number("partitions", Limits.PagePartitionsMax, 0, Limits.PagePartitionsMax);
                TopicsAnswer page = TopicShapes.Page(
                    part.View.State, sample, topic => door.Gate.Shows(call.Session, topic), call.Word("find"), call.Word("after"),
                    limit, partitions, topic => groups[topic].Count());
                return ApiAnswer.Of(page with { Complete = part.View.HasMajority }, ApiJson.Plain.TopicsAnswer);
            case ["topics", var name]:
                TopicMetadata one = await FindAsync(call, name, RequestKind.Describe);
                ClusterSample now = await watch.LookAsync();
                return ApiAnswer.Of(TopicShapes.One(part.View.State, now, part.View.State.FindTopic(one.Id) ?? one, Visible(call, now).Count(group => group.Key.Topic == one.Id)), ApiJson.Plain.TopicAnswer);
            case ["topics", var name, "entries"]:
                return ApiAnswer.Of(await _entries.ReadAsync(call, await FindAsync(call, name, RequestKind.Fetch)), ApiJson.Plain.EntriesAnswer);
            case ["groups"]:
                Check(call, new Request { Kind = RequestKind.Topics }); // Needs only a login: the list is filtered.
                return ApiAnswer.Of(ListGroups(call, await watch.LookAsync()), ApiJson.Plain.GroupsAnswer);
            default:
                return null;
        }
    }

    private async Task<ApiAnswer?> ChangeAsync(ApiCall call)
    {
        switch ((call.Method, call.Path))
        {
            case ("POST", ["topics"]):
                NewTopic topic = call.Read(ApiJson.Plain.NewTopic);
                await commands.SayAsync(call, "REGISTER", topic.Name, $"{topic.Partitions}");
                return ApiAnswer.Done;
            case ("PATCH", ["topics", var name]):
                await commands.ConfigureAsync(call, Named(name));
                return ApiAnswer.Done;
            case ("DELETE", ["topics", var name]):
                await commands.SayAsync(call, "DELETE", name);
                return ApiAnswer.Done;
            case ("POST", ["topics", var name, "entries"]):
                return ApiAnswer.Of(await commands.PutAsync(call, Named(name), call.Read(ApiJson.Plain.NewEntry)), ApiJson.Plain.PlaceDocument);
            case ("POST", ["topics", var name, "groups", var group]):
                SeekDocument seek = call.Read(ApiJson.Plain.SeekDocument);
                await commands.SayAsync(call, ["SEEK", name, group, seek.Place, .. seek.Partition is { } partition ? new[] { $"{partition}" } : []]);
                return ApiAnswer.Done;
            case ("DELETE", ["topics", var name, "groups", var group]):
                await commands.SayAsync(call, "FORGET", name, group);
                return ApiAnswer.Done;
            case ("POST", ["nodes", var node]):
                await commands.SayAsync(call, call.Read(ApiJson.Plain.DrainDocument).Draining ? "DRAIN" : "UNDRAIN", node);
                return ApiAnswer.Done;
            default:
                return null;
        }
    }

    private SessionDocument DescribeSession(ClientSession session)
    {
        ClusterMetadata state = part.View.State;
        bool needsLogin = door.Gate.NeedsLogin(session);
        NodeId own = part.View.Own.Node;
        return new SessionDocument(
            own.Value, needsLogin ? "" : state.FindNode(own)?.Name ?? $"node-{own}", needsLogin ? "" : state.Cluster.ToString(), needsLogin ? "" : NodeVersion.Text, session.User, needsLogin, options.Console != ConsoleMode.ReadOnly);
    }

    private async Task<ClusterAnswer> DescribeClusterAsync()
    {
        ClusterSample sample = await watch.LookAsync();
        double[] rates = [.. sample.State.Topics.Keys.Select(sample.RateOf).OfType<double>()];
        return new ClusterAnswer(
            await watch.DescribeAsync(sample),
            [.. sample.Nodes.OrderBy(static node => node.Key).Select(static node => new FiguresDocument(node.Key.Value, Rounded(node.Value.DiskFree), node.Value.DiskSize, node.Value.Uptime / 60_000 * 60_000, node.Value.Version))],
            rates.Length == 0 ? null : Math.Round(rates.Sum(), 1),
            part.Isolation);
    }

    /// <summary>To 16 MiB: pages are told again only when something has changed that people see.</summary>
    private static long? Rounded(long? bytes) => bytes >> 24 << 24;

    private GroupsAnswer ListGroups(ApiCall call, ClusterSample sample)
    {
        string? topic = call.Word("topic");
        string? find = call.Word("find");
        int points = call.Number("points", 0, 0, Limits.LagPointsMax);
        GroupSample[] all =
        [
            .. Visible(call, sample).Where(group => (topic is null || NameOf(group) == topic)
                && (find is null || group.Key.Name.Contains(find, StringComparison.OrdinalIgnoreCase) || NameOf(group).Contains(find, StringComparison.OrdinalIgnoreCase))),
        ];
        return watch.ReadHistory(history => new GroupsAnswer(
            [.. all.Take(call.Number("limit", Limits.PageItemsDefault, 1, Limits.PageItemsMax)).Select(group => new GroupAnswer(
                NameOf(group),
                group.Key.Name,
                group.Key.IsKafka,
                group.Members,
                group.Lag,
                history.BehindOf(group, sample) is { } behind ? (long)behind.TotalMilliseconds : null,
                group.Partitions.Sum(static partition => partition.InFlight),
                points == 0 ? [] : history.Of(group.Key, points),
                [.. group.Partitions.Select(static at => new GroupPartitionDocument(at.Partition, at.Position, at.End, at.Lag, at.InFlight, at.End - at.Position - at.Lag))]))],
            all.Length,
            points == 0 ? [] : history.Times(points),
            sample.HasAllGroups));

        string NameOf(GroupSample group) => sample.State.FindTopic(group.Key.Topic)!.Name.Value;
    }

    private IEnumerable<GroupSample> Visible(ApiCall call, ClusterSample sample) => sample.Groups.Where(group =>
        door.Gate.Shows(call.Session, sample.State.FindTopic(group.Key.Topic)!.Name) && door.Gate.ShowsGroup(call.Session, group.Key.Name));

    private void Check(ApiCall call, in Request request)
    {
        if (door.Gate.Refuse(call.Session, request) is { } refused)
        {
            throw new ApiException(ApiCommands.StatusOf(refused), refused);
        }
    }

    private static TopicName Named(string name) => TopicName.TryParse(name, out TopicName topic) ? topic : throw new ApiException(400, $"'{name}' is not a topic name");

    private async Task<TopicMetadata> FindAsync(ApiCall call, string name, RequestKind kind)
    {
        TopicName topic = Named(name);
        Check(call, new Request { Kind = kind, Topic = topic });
        TopicSearch search = await _topics.FindAsync(topic, TopicId.None, call.Number("partition", 0, 0, int.MaxValue));
        return search.Topic is { IsInternal: false } found ? found : throw new ApiException(search.IsCertain ? 404 : 503, search.Error);
    }
}
