using System.Text.Json;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Schemas;

namespace Walrus.Broker.Services;

/// <summary>Looks up versions and effective settings in the schema registry's table.</summary>
internal static class SchemaQueries
{
    /// <summary>Returns the REST API's name for a schema type, compatibility level or mode, such as <c>FULL_TRANSITIVE</c>.</summary>
    public static string WordOf<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.SnakeCaseUpper.ConvertName(value.ToString());

    /// <summary>Parses a schema type, compatibility level or mode. Returns a null value for null input.</summary>
    public static Result<T?> Parse<T>(string? word, RegistryError otherwise)
        where T : struct, Enum =>
        Enum.GetValues<T>().Cast<T?>().FirstOrDefault(value => WordOf(value!.Value).Equals(word, StringComparison.OrdinalIgnoreCase))
            is var found && (found is not null || word is null)
            ? found
            : BrokerError.Of(otherwise, $"'{word}' is not one of {string.Join(", ", Enum.GetValues<T>().Select(WordOf))}");

    public static BrokerError? CheckName(string subject) =>
        subject.StartsWith(":.", StringComparison.Ordinal)
            ? BrokerError.Of(RegistryError.InvalidSubject,
                $"subject '{subject}' has a schema context prefix, and this registry does not support contexts")
        : SchemaSubject.IsValidName(subject) ? null
        : BrokerError.Of(RegistryError.InvalidSubject,
            $"a subject name must have 1 to {SchemaLimits.SubjectBytesMax} bytes and no control characters");

    public static BrokerError UnknownSubject(string subject) =>
        BrokerError.Of(RegistryError.SubjectNotFound, $"Subject '{subject}' not found.");

    /// <summary>Returns a subject's settings with the defaults filled in, or the defaults if <paramref name="subject"/> is null.</summary>
    public static SchemaSettings EffectiveSettings(this SchemaTable table, string? subject)
    {
        (SchemaSettings own, SchemaSettings defaults) = (subject is null ? default : table.Subject(subject).Settings, table.Defaults);
        return new SchemaSettings(
            own.Level ?? defaults.Level ?? CompatibilityLevel.Backward,
            defaults.Mode == SchemaMode.ReadonlyOverride ? defaults.Mode : own.Mode ?? defaults.Mode ?? SchemaMode.Readwrite,
            own.Normalizes ?? defaults.Normalizes);
    }

    public static SchemaSettings OwnSettings(this SchemaTable table, string? subject) =>
        subject is null ? table.Defaults : table.Subject(subject).Settings;

    public static BrokerError? CheckWritable(this SchemaTable table, string? subject) =>
        table.EffectiveSettings(subject).Mode is SchemaMode.Readonly or SchemaMode.ReadonlyOverride
            ? BrokerError.Of(
                RegistryError.NotPermitted,
                $"{(subject is null ? "the registry" : $"subject '{subject}'")} is read-only: set its mode to READWRITE")
            : null;

    /// <summary>Finds a version of a subject, or its latest one if <paramref name="version"/> is null.</summary>
    public static Result<SubjectVersion> FindVersion(this SchemaTable table, string subject, int? version, bool includesDeleted)
    {
        int latest = table.Subject(subject).Numbers(includesDeleted).LastOrDefault();
        SubjectVersion at = new(subject, version ?? latest);
        return latest == 0 ? UnknownSubject(subject)
            : table.Find(at) is { } found && (includesDeleted || !found.IsDeleted) ? at
            : BrokerError.Of(RegistryError.VersionNotFound, $"Version {version} not found.");
    }

    /// <summary>Whether a version that is not soft-deleted uses the schema.</summary>
    public static bool IsLive(this SchemaTable table, int id) => table.UsesOf(id).Any(at => table.Find(at) is { IsDeleted: false });

    /// <summary>Returns a subject's versions, newest first.</summary>
    public static IEnumerable<RegisteredSchema> NewestFirst(this SchemaTable table, string subject, bool includesDeleted) =>
        from number in table.Subject(subject).Numbers(includesDeleted).Reverse()
        let at = new SubjectVersion(subject, number)
        select new RegisteredSchema(at, table.SchemaOf(at));

    /// <summary>Returns the subject's newest version with exactly this content, or null. Nothing is parsed.</summary>
    public static RegisteredSchema? FindExact(this SchemaTable table, string subject, SchemaContent content, bool includesDeleted) =>
        table.NewestFirst(subject, includesDeleted)
            .FirstOrDefault(version => version.Schema.Content.Hash == content.Hash && version.Schema.Content == content);

    public static BrokerError InvalidSchema(SchemaType type, string? problem) =>
        BrokerError.Of(RegistryError.InvalidSchema, $"invalid {WordOf(type)} schema: {problem}");

    /// <summary>Parses a schema whose references exist in the table.</summary>
    public static Result<Schema> Parse(this SchemaTable table, SchemaContent content, bool normalizes, SchemaBudget budget) =>
        SchemaParser.TryParse(table.SourceOf(content), normalizes, budget, out Schema? schema, out string? problem)
            ? schema
            : InvalidSchema(content.Type, problem);

    /// <summary>Returns the text of a schema with the texts of its references, which must exist in the table.</summary>
    public static SchemaSource SourceOf(this SchemaTable table, SchemaContent content)
    {
        Dictionary<int, SchemaSource> known = [];
        return SourceOf(content, depth: 0);

        // Stop following references beyond the depth limit. The parser then rejects the schema.
        SchemaSource SourceOf(SchemaContent of, int depth) => new(of.Type, of.Text, depth > SchemaLimits.DepthMax ? [] :
        [
            .. from reference in of.References
               let target = table.SchemaOf(reference.Target)
               select KeyValuePair.Create(
                   reference.Name, known.GetValueOrDefault(target.Id) ?? (known[target.Id] = SourceOf(target.Content, depth + 1))),
        ]);
    }
}
