using System.Text.Json.Serialization.Metadata;
using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>One page of a table, and the number of all matching rows.</summary>
internal sealed record ApiTable<T>(IReadOnlyList<T> Rows, int Total);

/// <summary>A topic that a mirror has created. <c>End</c> is the sum of its end offsets.</summary>
internal sealed record ApiMirror(string Topic, string Source, int Partitions, long End, double? Rate, bool IsPromoted);

internal sealed record ApiSchedule(string Topic, ScheduleDocument Schedule);

/// <summary>Handles <c>GET tables/NAME</c> for a client that has logged in, if that is required.</summary>
internal sealed class ApiTables(ApiCall call, ClusterMetadata state, BrokerServices services, ClusterMonitor monitor, Authorizer authorizer)
{
    private static readonly TimeSpan OverdueAfter = TimeSpan.FromSeconds(30);

    public async Task<ApiResponse?> HandleAsync(string name) => name switch
    {
        "users" or "grants" when authorizer.Authorize(call.Session, RequestKind.Access) is { } denied => ApiResponse.Of(denied),
        "users" => Encode(Users(), ApiJson.Plain.ApiTableUserDocument),
        "grants" => Encode(Grants(), ApiJson.Plain.ApiTableGrantDocument),
        "mirrors" => Encode(Mirrors(await monitor.GetSampleAsync()), ApiJson.Plain.ApiTableApiMirror),
        "schedules" => Encode(await SchedulesAsync(), ApiJson.Plain.ApiTableApiSchedule),
        "subjects" => Encode(await SubjectsAsync(), ApiJson.Plain.ApiTableSubjectDocument),
        "transactions" => Encode(await TransactionsAsync(), ApiJson.Plain.ApiTableTransactionDocument),
        _ => null,
    };

    private ApiResponse Encode<T>(Result<T[]> rows, JsonTypeInfo<ApiTable<T>> type) =>
        rows.Error is { } error ? ApiResponse.Of(error) : ApiResponse.Of(new ApiTable<T>(rows.Value.Page(call), rows.Value.Length), type);

    private bool Shows(TopicName topic) => authorizer.Shows(call.Session, topic);

    private UserDocument[] Users() => state.Access.Users.Values.Select(services.Access.Describe)
        .Find(call, static user => user.Name)
        .Sort(call, ("name", static user => user.Name), ("role", static user => user.IsAdministrator));

    private GrantDocument[] Grants() =>
        (call.Parameter("topic") is { } topic ? state.Access.Rules.About(ResourceKind.Topic, topic) : state.Access.Grants)
        .Select(AccessMapper.Of)
        .Find(call, static grant => grant.User, static grant => grant.Name)
        .Sort(
            call,
            ("user", static grant => grant.User),
            ("operation", static grant => grant.Operation),
            ("resource", static grant => $"{grant.Resource} {grant.Name}"));

    private ApiMirror[] Mirrors(ClusterSample sample) => state.Topics.Values
        .Select(topic => topic.Configuration.Extra.Mirror is { } mirror && Shows(topic.Name)
            ? new ApiMirror(
                topic.Name.Value, mirror.Source, topic.Partitions.Length, sample.SumOf(topic.Id), sample.RateOf(topic.Id), !topic.IsMirror)
            : null)
        .OfType<ApiMirror>()
        .Find(call, static mirror => mirror.Topic, static mirror => mirror.Source)
        .Sort(call, ("name", static one => one.Topic), ("state", static one => one.IsPromoted), ("rate", static one => one.Rate));

    private async Task<ApiSchedule[]> SchedulesAsync()
    {
        ApiSchedule[] all = await Task.WhenAll(state.Topics.Values.Where(topic => topic.IsSchedule && !topic.IsMirror && Shows(topic.Name))
            .Find(call, static topic => topic.Name.Value)
            .Select(async topic => new ApiSchedule(topic.Name.Value, (await services.Schedules.DescribeAsync(topic))!)));
        return all.Only(call, ("overdue", static one => one.Schedule.OverdueMs > OverdueAfter.TotalMilliseconds))
            .Sort(call, ("name", static one => one.Topic));
    }

    private async Task<Result<SubjectDocument[]>> SubjectsAsync() =>
        (await new SchemaAdmin(services.Schemas, new SchemaAccess(authorizer, call.Session)).ListAsync(null)).Map(list => list.Subjects
            .Where(static subject => subject.Versions.Any(static version => !version.Deleted))
            .Find(call, static subject => subject.Subject)
            .Sort(call, ("name", static subject => subject.Subject), ("type", static subject => subject.Type ?? "")));

    private async Task<Result<TransactionDocument[]>> TransactionsAsync()
    {
        TransactionListRequest request = new(All: call.Parameter("all") == "true");
        return (await services.Transactions.ListAsync(request, id => authorizer.ShowsTransaction(call.Session, id), Shows))
            .Map(list => list.Transactions
                .Where(one => call.Parameter("id") is not { } id || one.TransactionalId == id)
                .Find(call, static one => one.TransactionalId)
                .Sort(
                    call, ("age", static one => one.AgeMs), ("id", static one => one.TransactionalId), ("state", static one => one.State)));
    }
}
