using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>
/// Routes the requests under <c>/api/v1/</c>. The overview routes read this node's local metadata, so they keep working while the cluster
/// has no majority.
/// </summary>
internal sealed class ApiHandler(
    ClusterNode runtime, SecurityContext security, BrokerServices services, ClusterMonitor monitor, NodeOptions options, TimeProvider time)
{
    private readonly EntryReader _entries = new(services.Log.Fetch, monitor, time);
    private readonly ApiMutations _mutations = new(services, runtime.View, security.Authorizer, security.Audit, time);
    private int _changeCount;

    /// <summary>The number of completed requests that may have changed something.</summary>
    public int ChangeCount => Volatile.Read(ref _changeCount);

    public int TopicCount => runtime.View.State.Topics.Count;

    /// <summary>Handles a request. Failures are returned as error responses.</summary>
    /// <exception cref="OperationCanceledException">The client disconnected.</exception>
    public async Task<ApiResponse> HandleAsync(ApiCall call)
    {
        try
        {
            bool isQuery = call.Method is "GET" or "HEAD";
            return !isQuery && options.Console == ConsoleMode.ReadOnly
                ? ApiResponse.Error(403, "this console is read-only: the node runs with --console read-only")
                : await (isQuery ? RespondAsync(call) : ChangeAsync(call))
                    ?? ApiResponse.Error(404, "unknown API route: see the HTTP API reference");
        }
        catch (ApiException rejected)
        {
            return ApiResponse.Error(rejected.Status, rejected.Message);
        }
    }

    private async Task<ApiResponse?> ChangeAsync(ApiCall call)
    {
        ApiResponse? response = await _mutations.HandleAsync(call);
        _ = Interlocked.Increment(ref _changeCount);
        return response;
    }

    private async Task<ApiResponse?> RespondAsync(ApiCall call)
    {
        switch (call.Path)
        {
            case ["session"]:
                return ApiResponse.Of(DescribeSession(call), ApiJson.Plain.SessionDocument);
            case ["cluster"]:
                Check(call, RequestKind.Cluster);
                return ApiResponse.Of(await DescribeClusterAsync(), ApiJson.Plain.ApiCluster);
            case ["events"]:
                Check(call, RequestKind.Cluster);
                return ApiResponse.Of(EventFormatter.Of(runtime.Timeline.Events, runtime.View.State), ApiJson.Plain.ApiEvents);
            case ["topics"]:
                Check(call, RequestKind.Topics);
                ApiTopics page = (await FormatterAsync(call)).Page(call, topic => security.Authorizer.Shows(call.Session, topic));
                return ApiResponse.Of(page with { Complete = runtime.View.HasMajority }, ApiJson.Plain.ApiTopics);
            case ["topics", var name]:
                TopicMetadata one = await FindAsync(call, name, RequestKind.Describe);
                TopicFormatter formatter = await FormatterAsync(call);
                ApiTopic described = formatter.One(runtime.View.State.FindTopic(one.Id) ?? one, options.BatchBytesMax);
                return ApiResponse.Of(described with { Schedule = await services.Schedules.DescribeAsync(one) }, ApiJson.Plain.ApiTopic);
            case ["topics", var name, "entries"]:
                TopicMetadata source = await FindAsync(call, name, RequestKind.Fetch);
                SchemaAccess access = new(security.Authorizer, call.Session);
                EntryDecoder decoder =
                    new(services.Schemas.Local, services.Schemas.Workspace, access, source.Name, EntryReader.FormOf(call));
                return ApiResponse.Of(await _entries.ReadAsync(call, source, decoder), ApiJson.Plain.ApiEntries);
            case ["groups"]:
                Check(call, RequestKind.Topics); // Requires only a login. The list omits groups that the client may not see.
                return ApiResponse.Of(ListGroups(call, await monitor.GetSampleAsync()), ApiJson.Plain.ApiGroups);
            case ["groups", var group]:
                TopicName only = call.Parameter("topic") is { } named ? Named(named) : default;
                return await _mutations.ExecuteAsync(call, new GroupDetailsRequest(group), only);
            case ["groups", var group, "configs"]:
                return await _mutations.ExecuteAsync(call, new GroupConfigsRequest(group), default);
            case ["topics", var name, "groups", var group]:
                return await _mutations.ExecuteAsync(call, new QueueStatusRequest(name, group), Named(name));
            case ["topics", var name, "groups", var group, "letters"]:
                return await _mutations.ExecuteAsync(call, LetterQuery.Of(call, name, group), Named(name));
            case ["nodes", var id] when long.TryParse(id, System.Globalization.CultureInfo.InvariantCulture, out long node):
                return await _mutations.ExecuteAsync(call, new NodeReportRequest(node), default);
            case ["trends"]:
                Check(call, RequestKind.Cluster);
                return ApiResponse.Of(new ApiTrends(monitor.Trends.Points), ApiJson.Plain.ApiTrends);
            case ["tables", var name]:
                Check(call, RequestKind.Topics);
                return await new ApiTables(call, runtime.View.State, services, monitor, security.Authorizer).HandleAsync(name);
            case ["transactions"]:
                return await _mutations.ExecuteAsync(call, new TransactionListRequest(All: call.Parameter("all") == "true"), default);
            case ["subjects"]:
                return await _mutations.ExecuteAsync(call, new SubjectListRequest(call.Parameter("subject")), default);
            case ["schemas", var id] when int.TryParse(id, System.Globalization.CultureInfo.InvariantCulture, out int number):
                return await _mutations.ExecuteAsync(call, new SchemaRequest(number), default);
            case ["schema-diff"]:
                CompareSchemasRequest compare = new(call.Parameter("subject") ?? "", VersionOf(call, "from"), VersionOf(call, "to"));
                return await _mutations.ExecuteAsync(call, compare, default);
            case ["access"]:
                Check(call, RequestKind.Access);
                return ApiResponse.Of(services.Access.Describe(), ProtocolJson.Default.AccessDocument);
            default:
                return null;
        }
    }

    private async Task<TopicFormatter> FormatterAsync(ApiCall call)
    {
        ClusterSample sample = await monitor.GetSampleAsync();
        ILookup<TopicId, GroupSample> groups = Visible(call, sample).ToLookup(static group => group.Key.Topic);
        return new TopicFormatter(runtime.View.State, sample, runtime.Census, topic => groups[topic].Count());
    }

    private SessionDocument DescribeSession(ApiCall call)
    {
        ClientSession session = call.Session;
        ClusterMetadata state = runtime.View.State;
        bool needsLogin = security.Authorizer.NeedsLogin(session);
        string? wrongKind = session.FindWrongKind(state.Access);
        NodeId own = runtime.View.Own.Node;
        return new SessionDocument(
            own.Value,
            needsLogin ? "" : state.FindNode(own)?.Name ?? $"node-{own}",
            needsLogin ? "" : state.Cluster.ToString(),
            needsLogin ? "" : NodeVersion.Text,
            wrongKind is null ? session.User : null,
            needsLogin,
            options.Console != ConsoleMode.ReadOnly)
        {
            IsOpen = state.Access.Mode == AccessMode.Open,
            HasSignIn = options.ConsoleSignIn is not null,
            DisplayName = session.Terms.DisplayName,
            Groups = services.Access.Identify(session).Groups,
            Problem = needsLogin ? session.TokenFailure?.Reason ?? wrongKind : null,
            Rights = SessionRights.Of(call, security.Authorizer),
        };
    }

    private async Task<ApiCluster> DescribeClusterAsync()
    {
        ClusterSample sample = await monitor.GetSampleAsync();
        double[] rates = [.. sample.State.Topics.Keys.Select(sample.RateOf).OfType<double>()];
        return new ApiCluster(
            await monitor.DescribeAsync(sample),
            [
                .. sample.Nodes.OrderBy(static node => node.Key).Select(static node =>
                    new NodeStatsDocument(
                        node.Key.Value,
                        Rounded(node.Value.DiskFree),
                        node.Value.DiskSize,
                        node.Value.Uptime / 60_000 * 60_000,
                        node.Value.Version)),
            ],
            rates.Length == 0 ? null : Math.Round(rates.Sum(), 1),
            runtime.Isolation) { OfflinePartitions = runtime.OfflinePartitions };
    }

    /// <summary>
    /// Rounds a byte count down to a multiple of 16 MiB, so that small changes do not trigger live updates of the web console.
    /// </summary>
    private static long? Rounded(long? bytes) => bytes >> 24 << 24;

    private ApiGroups ListGroups(ApiCall call, ClusterSample sample) =>
        monitor.ReadHistory(history => new GroupFormatter(sample, history).Page(call, Visible(call, sample)));

    private IEnumerable<GroupSample> Visible(ApiCall call, ClusterSample sample) => sample.Groups.Where(group =>
        security.Authorizer.Shows(call.Session, sample.State.FindTopic(group.Key.Topic)!.Name)
            && security.Authorizer.ShowsGroup(call.Session, group.Key.Name));

    private void Check(ApiCall call, RequestKind kind, TopicName topic = default)
    {
        if (security.Authorizer.Authorize(call.Session, kind, topic) is { } rejected)
        {
            throw new ApiException(ApiResponse.StatusOf(rejected), rejected.Message);
        }
    }

    private static int? VersionOf(ApiCall call, string name) => call.Parameter(name) is null ? null : call.Number(name, 0, 0, int.MaxValue);

    private static TopicName Named(string name) =>
        TopicName.TryParse(name, out TopicName topic) ? topic : throw new ApiException(400, $"'{name}' is not a valid topic name");

    private async Task<TopicMetadata> FindAsync(ApiCall call, string name, RequestKind kind)
    {
        TopicName topic = Named(name);
        Check(call, kind, topic);
        TopicSearch search = await services.Log.Lookup.FindAsync(topic, TopicId.None, call.Number("partition", 0, 0, int.MaxValue));
        return search.Topic is { IsInternal: false } found
            ? found
            : throw new ApiException(ApiResponse.StatusOf(search.Error), search.Error.Message);
    }
}
