using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Schemas;

namespace Walrus.Broker.Services;

/// <summary>A valid schema that a client has sent for a subject, in canonical form.</summary>
internal sealed class SchemaCandidate(SchemaTable table, string subject, SchemaContent content, Schema schema, bool isNormalized)
{
    public SchemaContent Content => content;

    /// <inheritdoc cref="Schema.Defect"/>
    public string? Defect => schema.Defect;

    /// <summary>Validates and parses a schema. <paramref name="includesDeleted"/> allows references to soft-deleted versions.</summary>
    public static Result<SchemaCandidate> Of(
        SchemaTable table, string subject, SchemaContent sent, bool normalizes, bool includesDeleted = false)
    {
        ImmutableArray<SchemaReference> references = normalizes
            ? [.. sent.References.Distinct().OrderBy(static reference => reference.Name, StringComparer.Ordinal)]
            : sent.References;
        return SchemaQueries.CheckName(subject) ?? CheckSize(sent) ?? CheckReferences(table, sent, includesDeleted)
            ?? table.Parse(sent, normalizes).Then<SchemaCandidate>(parsed =>
            {
                SchemaContent canonical = new(sent.Type, parsed.Text, references);
                return CheckSize(canonical) is { } error ? error : new SchemaCandidate(table, subject, canonical, parsed, normalizes);
            });
    }

    /// <summary>Returns the subject's newest version with this schema, or null.</summary>
    public SubjectVersion? FindVersion(bool includesDeleted)
    {
        HashSet<int> ids = [.. table.Find(content).Select(static stored => stored.Id)];
        SubjectVersion?[] newestFirst =
            [.. table.Subject(subject).Numbers(includesDeleted).Reverse().Select(number => new SubjectVersion(subject, number))];
        return newestFirst.FirstOrDefault(at => ids.Contains(table.SchemaOf(at!.Value).Id))
            ?? (isNormalized ? newestFirst.FirstOrDefault(at => NormalizesToThis(table.SchemaOf(at!.Value).Content)) : null);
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
        return versions.Select(Check).FirstOrDefault(static problems => problems.Count > 0) ?? [];

        IReadOnlyList<string> Check(int version)
        {
            Result<Schema> old = table.Parse(table.SchemaOf(new SubjectVersion(subject, version)).Content);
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
        content.Bytes > Limits.SchemaBytesMax || content.References.Length > Limits.SchemaReferencesMax
            ? BrokerError.Of(
                RegistryError.TooLarge,
                $"the schema exceeds {Limits.SchemaBytesMax} bytes or {Limits.SchemaReferencesMax} references: split it into several "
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

    private bool NormalizesToThis(SchemaContent other) => other.Type == content.Type
        && other.References.ToHashSet().SetEquals(content.References)
        && table.Parse(other, normalizes: true) is { Error: null } parsed
        && parsed.Value.Text == content.Text;
}
