using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Schemas;

namespace Walrus.Broker.Services;

/// <summary>A stored version that equals a client's schema.</summary>
/// <param name="Version">The version.</param>
/// <param name="IsAmbiguous">Whether the version is equal only if an earlier release has altered its text.</param>
internal sealed record SchemaMatch(RegisteredSchema Version, bool IsAmbiguous = false);

/// <summary>A valid schema that a client has sent for a subject, in canonical form.</summary>
internal sealed class SchemaCandidate(SchemaTable table, string subject, SchemaContent content, Schema schema, bool isNormalized)
{
    public SchemaContent Content => content;

    /// <summary>The error of a schema above the parsing limit. Such a schema can be looked up, but not added.</summary>
    public BrokerError? TooLarge { get; private init; }

    /// <inheritdoc cref="Schema.Defect"/>
    public string? Defect => schema.Defect;

    /// <summary>Validates and parses a schema. <paramref name="includesDeleted"/> allows references to soft-deleted versions.</summary>
    public static Result<SchemaCandidate> Of(
        SchemaTable table, string subject, SchemaContent sent, bool normalizes, bool includesDeleted = false)
    {
        if (Validate(table, subject, sent, includesDeleted) is { } invalid)
        {
            return invalid;
        }

        SchemaBudget budget = new();
        Result<Schema> result = table.Parse(sent, normalizes, budget);
        BrokerError? tooLarge = budget.IsExhausted ? result.Error : null;
        if (tooLarge is not null)
        {
            result = FindLargerBudget(table, subject, sent)
                .Then(larger => larger is null ? tooLarge : table.Parse(sent, normalizes, larger));
        }

        ImmutableArray<SchemaReference> references = normalizes
            ? [.. sent.References.Distinct().OrderBy(static reference => reference.Name, StringComparer.Ordinal)]
            : sent.References;
        return result.Then<SchemaCandidate>(parsed =>
        {
            SchemaContent canonical = new(sent.Type, parsed.Text, references);
            return CheckSize(canonical) is { } error
                ? error
                : new SchemaCandidate(table, subject, canonical, parsed, normalizes) { TooLarge = tooLarge };
        });
    }

    /// <summary>Checks the subject's name, and the schema's size and references, without parsing the text.</summary>
    public static BrokerError? Validate(SchemaTable table, string subject, SchemaContent sent, bool includesDeleted) =>
        SchemaQueries.CheckName(subject) ?? CheckSize(sent) ?? CheckReferences(table, sent, includesDeleted);

    /// <summary>Returns the subject's newest version with this canonical text, or else an equal version, or else null.</summary>
    public Result<SchemaMatch?> FindVersion(bool includesDeleted) => table.FindExact(subject, content, includesDeleted) is { } exact
        ? new SchemaMatch(exact)
        : FindEqual(table.NewestFirst(subject, includesDeleted));

    /// <summary>Returns the first version with this schema's identity, or else with its legacy identity, or else null.</summary>
    public Result<SchemaMatch?> FindEqual(IEnumerable<RegisteredSchema> versions)
    {
        RegisteredSchema[] comparable = [.. versions.Where(version => CanEqual(content, version.Schema.Content))];
        if (comparable.Length == 0)
        {
            return (SchemaMatch?)null;
        }

        Result<SchemaMatch?> equal = Find(schema.Identity, isAmbiguous: false);
        return equal.Error is null && equal.Value is null && schema.FindLegacyIdentity() is { } legacy
            ? Find(legacy.Identity, legacy.IsAmbiguous)
            : equal;

        Result<SchemaMatch?> Find(string identity, bool isAmbiguous)
        {
            UInt128 hash = StoredSchemaParser.HashOf(identity);
            StoredSchemaParser parser = new(table);
            foreach (RegisteredSchema version in comparable)
            {
                Result<SchemaSummary> summary = parser.Summarize(version.Schema, isNormalized);
                if (summary.Error is not null || summary.Value.Identity == hash)
                {
                    return summary.Map<SchemaMatch?>(_ => new SchemaMatch(version, isAmbiguous));
                }
            }

            return (SchemaMatch?)null;
        }
    }

    /// <summary>
    /// Lists the schema's violations of the subject's compatibility level. Compares with <paramref name="only"/> if it is set, and
    /// otherwise with the versions that the level requires.
    /// </summary>
    public IReadOnlyList<string> FindProblems(SubjectVersion? only = null)
    {
        CompatibilityLevel? level = table.EffectiveSettings(subject).Level;
        bool isBackward = level is not (CompatibilityLevel.Forward or CompatibilityLevel.ForwardTransitive);
        bool isForward = level is not (CompatibilityLevel.Backward or CompatibilityLevel.BackwardTransitive);
        bool isTransitive =
            level is CompatibilityLevel.BackwardTransitive or CompatibilityLevel.ForwardTransitive or CompatibilityLevel.FullTransitive;
        IEnumerable<int> versions = level == CompatibilityLevel.None ? []
            : only is { } one ? [one.Version]
            : table.Subject(subject).Numbers(includesDeleted: false).Reverse().Take(isTransitive ? int.MaxValue : 1);
        SchemaBudget budget = new();
        StoredSchemaParser parser = new(table);
        return versions.Select(Check).FirstOrDefault(static problems => problems.Count > 0) ?? [];

        IReadOnlyList<string> Check(int version)
        {
            Result<Schema> old = parser.Parse(table.SchemaOf(new SubjectVersion(subject, version)));
            return old.Error is { } error ? [$"version {version} cannot be parsed: {error.Message}"] :
            [
                .. (isBackward ? schema.FindProblemsReading(old.Value, budget) : [])
                    .Select(problem => $"the new schema (reader) cannot read data of version {version} (writer): {problem}"),
                .. (isForward ? old.Value.FindProblemsReading(schema, budget) : [])
                    .Select(problem => $"version {version} (reader) cannot read data of the new schema (writer): {problem}"),
            ];
        }
    }

    private static BrokerError? CheckSize(SchemaContent content) =>
        content.Bytes > SchemaLimits.BytesMax || content.References.Length > SchemaCodec.ReferencesMax
            ? BrokerError.Of(
                RegistryError.TooLarge,
                $"the schema exceeds {SchemaLimits.BytesMax} bytes or {SchemaCodec.ReferencesMax} references: split it into several "
                    + "schemas")
            : null;

    private static BrokerError? CheckReferences(SchemaTable table, SchemaContent content, bool includesDeleted) =>
        content.References.FirstOrDefault(reference =>
            !SchemaSubject.IsValidName(reference.Name) || table.Find(reference.Target) is not { } found
                || (found.IsDeleted && !includesDeleted))
            is { Target: var (name, version) } invalid
            ? BrokerError.Of(
                RegistryError.InvalidSchema,
                $"invalid reference '{invalid.Name}': a reference needs a valid name, and version {version} of subject '{name}' must be "
                    + $"registered first")
            : null;

    /// <summary>The references must be the same, except that a generated Avro class has all its referenced types inline.</summary>
    private static bool CanEqual(SchemaContent sent, SchemaContent stored) => sent.Type == stored.Type
        && (sent is { Type: SchemaType.Avro, References.IsEmpty: true } || stored.References.ToHashSet().SetEquals(sent.References));

    /// <summary>
    /// Returns a budget for looking up a version that was stored above the limit, or null if the subject has none. It has a margin for the
    /// white space and comments in the client's text.
    /// </summary>
    private static Result<SchemaBudget?> FindLargerBudget(SchemaTable table, string subject, SchemaContent sent)
    {
        StoredSchemaParser parser = new(table);
        (long bytes, long steps) = (0, 0);
        foreach (RegisteredSchema version in
            table.NewestFirst(subject, includesDeleted: true).Where(version => CanEqual(sent, version.Schema.Content)))
        {
            Result<SchemaSummary> summary = parser.Summarize(version.Schema, normalizes: false);
            if (summary.Error is { } error)
            {
                return error;
            }

            (bytes, steps) = (Math.Max(bytes, summary.Value.Bytes), Math.Max(steps, summary.Value.Steps));
        }

        bytes += SchemaBudget.DefaultBytes / 8;
        return bytes > SchemaBudget.DefaultBytes || steps > SchemaBudget.StepsMax
            ? new SchemaBudget(bytes, steps + SchemaBudget.StepsMax)
            : null;
    }
}
