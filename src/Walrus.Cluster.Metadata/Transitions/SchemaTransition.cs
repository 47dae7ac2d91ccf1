namespace Walrus.Cluster.Metadata;

/// <summary>
/// Applies <see cref="ChangeSchemas"/>. This class only keeps the schema table consistent. The proposer must check the registry's rules,
/// such as schema compatibility.
/// </summary>
internal static class SchemaTransition
{
    public static MetadataTransition Change(ClusterMetadata state, ChangeSchemas command)
    {
        SchemaTable before = state.Schemas;
        SchemaTable? after =
            command.Changes.Aggregate((SchemaTable?)before, static (table, change) => table is null ? null : Apply(table, change));
        if (ReferenceEquals(after, before))
        {
            return MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied));
        }

        return command.Expected != before.Revision ? MetadataTransition.Rejected(state, MetadataError.SchemasChanged)
            : after is null ? MetadataTransition.Rejected(state, MetadataError.InvalidValue)
            : after.Bytes > SchemaLimits.RegistryBytesMax || Math.Max(after.VersionCount, after.Subjects.Count) > SchemaLimits.VersionsMax
                ? MetadataTransition.Rejected(state, MetadataError.TooManySchemas)
            : MetadataTransition.Done(state with { Schemas = after with { Revision = before.Revision + 1 } }, new(MetadataOutcome.Done));
    }

    /// <summary>Returns the same table if the change is already in effect, and null if the change is invalid.</summary>
    private static SchemaTable? Apply(SchemaTable table, SchemaChange change) => change switch
    {
        AddSchemaVersion add => Add(table, add),
        DeleteSchemaVersions delete => Delete(table, delete),
        SetSchemaSettings { Subject: { } name } set => table.Subject(name).Settings == set.Settings
            ? table
            : table.With(name, table.Subject(name) with { Settings = set.Settings }),
        SetSchemaSettings set => table.Defaults == set.Settings ? table : table with { Defaults = set.Settings },
        ReserveSchemaIds reserve => reserve.NextId <= table.NextId ? table : table with { NextId = reserve.NextId },
        _ => null,
    };

    private static SchemaTable? Add(SchemaTable table, AddSchemaVersion add)
    {
        SchemaVersion version = new(add.Schema.Id, add.IsDeleted);
        StoredSchema? known = table.Schemas.GetValueOrDefault(add.Schema.Id);
        if (table.Find(add.At) is { } existing)
        {
            return existing == version && known == add.Schema ? table : null;
        }

        return known is not null ? (known == add.Schema ? table.With(add.At, version) : null)
            : add.Schema.Content.References.All(reference => table.Find(reference.Target) is not null)
                ? table.With(add.Schema).With(add.At, version)
            : null;
    }

    private static SchemaTable? Delete(SchemaTable table, DeleteSchemaVersions delete)
    {
        SubjectVersion[] versions =
        [
            .. table.Subject(delete.Subject).Numbers(includesDeleted: delete.IsPermanent)
                .Where(number => number >= delete.First && number <= delete.Last)
                .Select(number => new SubjectVersion(delete.Subject, number)),
        ];
        SchemaTable after = versions.Aggregate(
            table,
            (rest, at) => delete.IsPermanent ? rest.Without(at) : rest.With(at, new SchemaVersion(rest.SchemaOf(at).Id, IsDeleted: true)));
        return delete.IsPermanent && versions.Any(at => !after.ReferrersOf(at).IsEmpty) ? null : after;
    }
}
