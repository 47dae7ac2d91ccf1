using System.Text.Json.Nodes;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using static Walrus.Broker.Frontends.Http.Registry.RegistryDocuments;

namespace Walrus.Broker.Frontends.Http.Registry;

/// <content>Reading schemas, subjects and versions.</content>
internal sealed partial class RegistryHandler
{
    private static BrokerError UnknownSchema(object? name) => BrokerError.Of(RegistryError.SchemaNotFound, $"Schema {name} not found.");

    private async ValueTask<Result<JsonNode>> GetSchemaAsync(int? id, Guid? guid)
    {
        Result<(SchemaTable Table, StoredSchema? Schema)> found = await schemas.FindAsync(id, guid);
        return found.Error ?? (found.Value is (var table, { } schema)
            ? _access.AuthorizeRead(table, schema.Id) ?? await DescribeAsync(table, schema, at: null)
            : UnknownSchema((object?)id ?? guid));
    }

    private async ValueTask<Result<JsonNode>> GetVersionAsync(string subject, string word)
    {
        Result<SchemaTable> read = await schemas.ReadAsync();
        Result<SubjectVersion> at = read.Then(table => FindVersion(table, subject, word));
        return at.Error ?? await DescribeAsync(read.Value, read.Value.SchemaOf(at.Value), at.Value);
    }

    /// <summary>Whether the parameter <c>format</c> selects another text than the stored one.</summary>
    private bool Converts(StoredSchema schema) => (schema.Content, call.Parameter("format")?.ToLowerInvariant())
        is ({ Type: SchemaType.Protobuf }, "serialized") or ({ Type: SchemaType.Avro, References.IsEmpty: false }, "resolved");

    private async ValueTask<Result<JsonNode>> DescribeAsync(SchemaTable table, StoredSchema schema, SubjectVersion? at) =>
        Converts(schema) ? await schemas.RunAsync(() => Describe(table, schema, at)) : Of(schema, at);

    private Result<JsonNode> Describe(SchemaTable table, StoredSchema schema, SubjectVersion? at)
    {
        if (!Converts(schema))
        {
            return Of(schema, at);
        }

        return schemas.Workspace.Parse(table, schema).Then<JsonNode>(parsed =>
            schema.Content.Type == SchemaType.Protobuf ? Of(schema, at, parsed.Serialize())
            : parsed.Resolve() is { } resolved ? Of(schema, at, resolved)
            : BrokerError.Of(
                RegistryError.TooLarge,
                $"schema {schema.Id} has more than {SchemaLimits.DepthMax} levels with its references inline: omit format=resolved"));
    }

    /// <summary>
    /// Finds a version of a subject. Authorization comes first, so that the error does not reveal whether a forbidden subject exists.
    /// </summary>
    private Result<SubjectVersion> FindVersion(SchemaTable table, string subject, string word) =>
        RegistryCall.VersionOf(word).Then(version => _access.AuthorizeRead(table, new SubjectVersion(subject, version ?? 0))
            ?? table.FindVersion(subject, version, IncludesDeleted));

    private IEnumerable<string> Subjects(SchemaTable table, bool includesDeleted)
    {
        string prefix = call.Parameter("subjectPrefix") switch
        {
            [':', '*' or '.', ':', .. var inAnyContext] => inAnyContext,
            var plain => plain ?? "",
        };
        return from subject in table.Subjects
               where subject.Key.StartsWith(prefix, StringComparison.Ordinal) && subject.Value.Numbers(includesDeleted).Any()
                   && _access.Shows(subject.Key)
               select subject.Key;
    }

    private Result<JsonNode> ListSubjects(SchemaTable table) => List(call.Page(call.Flag("deletedOnly")
        ? Subjects(table, includesDeleted: true).Except(Subjects(table, includesDeleted: false), StringComparer.Ordinal)
        : Subjects(table, IncludesDeleted)));

    private JsonNode ListReferrers(SchemaTable table, SubjectVersion at) =>
        List(call.Page(table.ReferrersOf(at).Where(id => table.IsLive(id) && _access.Shows(table, id)).Order()));

    private Result<JsonNode> ListVersions(SchemaTable table, string name)
    {
        (SchemaSubject subject, bool onlyDeleted) = (table.Subject(name), call.Flag("deletedOnly"));
        return table.FindVersion(name, version: null, IncludesDeleted || onlyDeleted).Map(_ =>
            List(call.Page(
                subject.Numbers(IncludesDeleted || onlyDeleted).Where(number => !onlyDeleted || subject.Versions[number].IsDeleted))));
    }

    private Result<JsonNode> ListSchemas(SchemaTable table)
    {
        SubjectVersion[] page =
        [
            .. call.Page(
                from subject in Subjects(table, IncludesDeleted)
                from version in table.Subject(subject).Numbers(IncludesDeleted).TakeLast(call.Flag("latestOnly") ? 1 : int.MaxValue)
                select new SubjectVersion(subject, version)),
        ];
        return page.Sum(at => (long)table.SchemaOf(at).Content.Bytes) > FrameLimits.BytesMax
            ? BrokerError.Of(RegistryError.TooLarge,
                $"the schemas exceed {FrameLimits.BytesMax} bytes: page through them with the parameters 'offset' and 'limit'")
            : List(page.Select(at => Of(table.SchemaOf(at), at)));
    }

    private Result<JsonNode> ListUses(SchemaTable table, int id, string list)
    {
        IEnumerable<SubjectVersion> uses = table.UsesOf(id)
            .Where(at => (IncludesDeleted || table.Find(at) is { IsDeleted: false }) && _access.Shows(at.Subject))
            .OrderBy(static at => at.Subject, StringComparer.Ordinal).ThenBy(static at => at.Version);
        return !table.Schemas.ContainsKey(id) ? UnknownSchema(id)
            : list == "versions" ? List(call.Page(uses).Select(Of))
            : List(call.Page(uses.Select(static at => at.Subject).Distinct(StringComparer.Ordinal)));
    }
}
