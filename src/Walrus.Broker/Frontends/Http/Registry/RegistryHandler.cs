using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Walrus.Broker.Frontends.Http.Api;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Security;
using static Walrus.Broker.Frontends.Http.Registry.RegistryDocuments;

namespace Walrus.Broker.Frontends.Http.Registry;

/// <summary>Handles one request to the schema registry's REST API, which is Confluent's.</summary>
internal sealed partial class RegistryHandler(SchemaService schemas, SecurityContext security, ApiCall call)
{
    private readonly SchemaAccess _access = new(security.Authorizer, call.Session);

    private bool IncludesDeleted => call.Flag("deleted");

    /// <summary>Whether a path belongs to the REST API.</summary>
    public static bool Serves(string path) => path.Split('/', 3) is
        ["", "subjects" or "schemas" or "config" or "mode" or "compatibility" or "associations" or "contexts" or "exporters", ..];

    public async Task<ApiResponse> HandleAsync()
    {
        try
        {
            string[] path = call.Path is [.. var before, ""] ? before : call.Path;
            path = await RedirectAsync(path);
            if (path is not [.., "schema"] || path.Length < 4)
            {
                return Encode(await RouteAsync(path));
            }

            if (call.Method != "GET")
            {
                return Encode(UnknownRoute());
            }

            Result<JsonNode> whole = await RouteAsync(path[..^1]);
            if (whole.Error is null && whole.Value is JsonObject document && document["schema"] is { } text)
            {
                return new ApiResponse(200, Encoding.UTF8.GetBytes(text.GetValue<string>()));
            }

            return Encode(whole.Error ?? UnknownRoute());
        }
        catch (ApiException invalid)
        {
            return Error(invalid.Status, invalid.Message);
        }
    }

    private static int IdOf(string word) => int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out int id) ? id : 0;

    private static BrokerError UnknownRoute() => BrokerError.Of(RegistryError.UnknownRoute, "unknown route or method: see docs/schemas.md");

    /// <summary>
    /// A serializer names its subject after the schedule topic that it writes to, but the records are the target's. Its requests therefore
    /// use the target's subject, unless its own exists or the client lacks the grant.
    /// </summary>
    private async ValueTask<string[]> RedirectAsync(string[] path)
    {
        (int index, Operation operation) = (call.Method, path) switch
        {
            ("POST", ["subjects", _, "versions"]) => (1, Operation.Write),
            ("GET" or "POST", ["subjects", _, ..]) => (1, Operation.Describe),
            ("POST", ["compatibility", "subjects", _, ..]) => (2, Operation.Describe),
            _ => (0, default),
        };
        if (index == 0 || schemas.FindTargetSubject(path[index]) is not { } ofTarget || !_access.May(operation, ofTarget))
        {
            return path;
        }

        Result<SchemaTable> table = await schemas.ReadAsync();
        if (table.Error is not null || table.Value.Subject(path[index]).Numbers(IncludesDeleted).Any()
            || table.Value.EffectiveSettings(path[index]).Mode == SchemaMode.Import)
        {
            return path;
        }

        return [.. path[..index], ofTarget, .. path[(index + 1)..]];
    }

    private async ValueTask<Result<JsonNode>> RouteAsync(string[] path) => (call.Method, path) switch
    {
        ("GET", ["associations", ..] or ["exporters"]) => new JsonArray(),
        ("GET", ["contexts"]) => List(["."]),
        (_, ["associations" or "contexts" or "exporters", ..]) =>
            BrokerError.Of(RegistryError.NotPermitted, $"{path[0]} are not supported by this registry"),
        ("GET", ["schemas", "types"]) => List(Enum.GetValues<SchemaType>().Select(SchemaQueries.WordOf)),
        ("GET", ["schemas"]) => await ReadAsync(ListSchemas),
        ("GET", ["schemas", "ids", var word, ..]) when IdOf(word) == 0 => UnknownSchema(word),
        ("GET", ["schemas", "ids", var id]) => await GetSchemaAsync(IdOf(id), null),
        ("GET", ["schemas", "guids", var word]) => await GetSchemaAsync(null, Guid.TryParse(word, out Guid guid) ? guid : Guid.Empty),
        ("GET", ["schemas", "ids", var id, "versions" or "subjects"]) => await ReadAsync(table => ListUses(table, IdOf(id), path[3])),
        ("GET", ["subjects"]) => await ReadAsync(ListSubjects),
        ("GET", ["subjects", var subject, "versions"]) => await ReadSubjectAsync(subject, table => ListVersions(table, subject)),
        ("GET", ["subjects", var subject, "versions", var version]) => await GetVersionAsync(subject, version),
        ("GET", ["subjects", var subject, "versions", var version, "referencedby"]) =>
            await ReadAsync(table => FindVersion(table, subject, version).Map(at => ListReferrers(table, at))),
        ("POST", ["subjects", var subject]) => await ParseForSubjectAsync(subject, table => Lookup(table, subject)),
        ("POST", ["subjects", var subject, "versions"]) => await RegisterAsync(subject),
        ("POST", ["compatibility", "subjects", var subject, "versions", .. { Length: <= 1 } version]) =>
            await ParseForSubjectAsync(subject, table => Check(table, subject, version.FirstOrDefault())),
        ("DELETE", ["subjects", var subject]) => await DeleteSubjectAsync(subject),
        ("DELETE", ["subjects", var subject, "versions", var version]) => await DeleteVersionAsync(subject, version),
        (_, ["config", .. { Length: <= 1 } subject]) => await ConfigAsync(subject.FirstOrDefault()),
        (_, ["mode", .. { Length: <= 1 } subject]) => await ModeAsync(subject.FirstOrDefault()),
        _ => UnknownRoute(),
    };

    private BrokerError? MayDescribe(string? subject) => subject is null ? null : _access.Authorize(Operation.Describe, subject, "read");

    private BrokerError? MayDelete(string subject) => _access.Authorize(Operation.Delete, subject, "delete");

    private async ValueTask<Result<JsonNode>> ReadAsync(Func<SchemaTable, Result<JsonNode>> read) => (await schemas.ReadAsync()).Then(read);

    private async ValueTask<Result<JsonNode>> ReadSubjectAsync(string? subject, Func<SchemaTable, Result<JsonNode>> read)
    {
        if (MayDescribe(subject) is { } denied)
        {
            return denied;
        }

        return await ReadAsync(read);
    }

    private async ValueTask<Result<JsonNode>> ParseForSubjectAsync(string subject, Func<SchemaTable, Result<JsonNode>> parse)
    {
        if (MayDescribe(subject) is { } denied)
        {
            return denied;
        }

        return await schemas.ParseAsync(parse);
    }

    private async ValueTask<Result<T>> UpdateAsync<T>(Func<SchemaTable, Result<SchemaPlan<T>>> plan)
    {
        using AuditScope scope = security.Audit.Begin(call.Session);
        return await schemas.ChangeAsync(plan);
    }

    private async ValueTask<Result<JsonNode>> RegisterAsync(string subject)
    {
        if (_access.Authorize(Operation.Write, subject, "register in") is { } denied)
        {
            return denied;
        }

        // The plan reads the body, so that a request which waits for its turn holds only the bytes that flow control has admitted.
        Result<RegisteredSchema> result = await UpdateAsync(table => call.ReadBody().Then(body => Plan(table, body)));
        return result.Map(static registered => Of(registered.Schema, registered.At));

        Result<SchemaPlan<RegisteredSchema>> Plan(SchemaTable table, RegistryBody body) =>
            body.ContentIn(table, _access).Then(content => SchemaPlans.Register(table, new SchemaRegistration(subject, content)
            {
                Normalizes = call.Flag("normalize"),
                Id = body.Id > 0 ? body.Id : null,
                Version = body.Version > 0 ? body.Version : null,
                Guid = body.Guid == Guid.Empty ? null : body.Guid,
            }));
    }

    private async ValueTask<Result<JsonNode>> DeleteSubjectAsync(string subject)
    {
        if (MayDelete(subject) is { } denied)
        {
            return denied;
        }

        Result<int[]> deleted = await UpdateAsync(table => SchemaPlans.DeleteSubject(table, subject, call.Flag("permanent")));
        return deleted.Map(static versions => List(versions));
    }

    private async ValueTask<Result<JsonNode>> DeleteVersionAsync(string subject, string word)
    {
        if (MayDelete(subject) is { } denied)
        {
            return denied;
        }

        Result<int?> version = RegistryCall.VersionOf(word);
        if (version.Error is not null)
        {
            return version.Error;
        }

        Result<int[]> deleted =
            await UpdateAsync(table => SchemaPlans.DeleteVersion(table, subject, version.Value, call.Flag("permanent")));
        return deleted.Map<JsonNode>(static versions => versions[0]);
    }

    private Result<SchemaContent> ReadContent(SchemaTable table) => call.ReadBody().Then(body => body.ContentIn(table, _access));

    private Result<SchemaCandidate> CandidateOf(SchemaTable table, string subject, SchemaContent content)
    {
        bool normalizes = call.Flag("normalize") || table.EffectiveSettings(subject).Normalizes == true;
        return SchemaCandidate.Of(table, subject, content, normalizes, IncludesDeleted);
    }

    private Result<JsonNode> Lookup(SchemaTable table, string subject) => table.FindVersion(subject, version: null, IncludesDeleted)
        .Then(_ => ReadContent(table))
        .Then(content => table.FindExact(subject, content, IncludesDeleted)
            ?? CandidateOf(table, subject, content)
                .Then(candidate => candidate.FindVersion(IncludesDeleted))
                .Map(static match => match?.Version))
        .Then(found => found is not null
            ? Describe(table, found.Schema, found.At)
            : BrokerError.Of(RegistryError.SchemaNotFound, $"Schema not found in subject '{subject}'."));

    /// <summary>
    /// Checks a schema's compatibility with the version in <paramref name="word"/>. If that is null, checks against the same versions as a
    /// registration would.
    /// </summary>
    private Result<JsonNode> Check(SchemaTable table, string subject, string? word)
    {
        Result<int?> version = RegistryCall.VersionOf(word ?? "latest");
        if (version.Error is not null)
        {
            return version.Error;
        }

        Result<SubjectVersion> at = table.FindVersion(subject, version.Value, includesDeleted: false);
        if (version.Value is not null && at.Error is not null)
        {
            return BrokerError.Of(RegistryError.VersionNotFound, $"Version {word} not found.");
        }

        // If the subject has no versions, "latest" is not an error, and any valid schema is compatible.
        SubjectVersion? only = word is null || at.Error is not null ? null : at.Value;
        return ReadContent(table)
            .Then(content => CandidateOf(table, subject, content))
            .Map(candidate => candidate.Defect is { } defect ? [defect] : candidate.FindProblems(only))
            .Map<JsonNode>(problems => call.Flag("verbose")
                ? new JsonObject { ["is_compatible"] = problems.Count == 0, ["messages"] = List(problems) }
                : new JsonObject { ["is_compatible"] = problems.Count == 0 });
    }
}
