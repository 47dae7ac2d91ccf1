using System.Collections.Immutable;
using System.Text;
using System.Text.Unicode;

namespace Walrus.Cluster.Metadata;

/// <summary>Encodes the schema registry's command and state (docs/internals/formats/metadata.md).</summary>
internal static class SchemaCodec
{
    /// <summary>Maximum direct references of one schema.</summary>
    public const int ReferencesMax = 100;

    private const int ChangesMax = 8;

    /// <summary>The greatest schema ID or version number. This value plus one still fits an <c>int</c>.</summary>
    private const int NumberMax = int.MaxValue - 1;

    private enum ChangeKind : byte
    {
        AddVersion = 1,
        DeleteVersions = 2,
        SetSettings = 3,
        ReserveIds = 4,
    }

    public static MetadataWriter Write(this MetadataWriter into, ChangeSchemas command) =>
        into.Number(command.Expected).List(command.Changes, static (into, change) => change switch
        {
            AddSchemaVersion add => Write(Write(into.Byte((byte)ChangeKind.AddVersion), add.At), add.Schema).Flag(add.IsDeleted),
            DeleteSchemaVersions delete => into.Byte((byte)ChangeKind.DeleteVersions)
                .Name(delete.Subject).Number(delete.First).Number(delete.Last).Flag(delete.IsPermanent),
            SetSchemaSettings set => Write(into.Byte((byte)ChangeKind.SetSettings).Name(set.Subject ?? ""), set.Settings),
            _ => into.Byte((byte)ChangeKind.ReserveIds).Number(((ReserveSchemaIds)change).NextId),
        });

    public static ChangeSchemas ReadChangeSchemas(this ref MetadataReader from) => new(from.Number(), from.List(ChangesMax, ReadChange));

    public static MetadataWriter Write(this MetadataWriter into, SchemaTable table) => table.Revision == 0
        ? into.Number(0)
        : Write(into.Number(table.Revision).Number(table.NextId), table.Defaults)
            .List(table.Schemas.Values, Write)
            .List(table.Subjects, static (into, subject) => Write(into.Name(subject.Key), subject.Value.Settings).List(
                subject.Value.Versions,
                static (into, version) => into.Number(version.Key).Number(version.Value.Id).Flag(version.Value.IsDeleted)));

    public static SchemaTable ReadSchemas(this ref MetadataReader from)
    {
        if (from.Number() is not (> 0 and var revision))
        {
            return SchemaTable.Empty;
        }

        SchemaTable table =
            SchemaTable.Empty with { Revision = revision, NextId = from.Number(int.MaxValue), Defaults = ReadSettings(ref from) };
        ImmutableArray<StoredSchema> schemas = from.List(SchemaLimits.VersionsMax, ReadSchema);
        from.Require(table.NextId > (schemas.LastOrDefault()?.Id ?? 0) && schemas.AscendBy(static schema => schema.Id));
        table = from.IsBroken ? table : schemas.Aggregate(table, static (all, schema) => all.With(schema));
        string previous = "";
        for (int subjects = from.Count(SchemaLimits.VersionsMax); subjects > 0 && !from.IsBroken; subjects--)
        {
            string name = ReadName(ref from);
            table = table.With(name, SchemaSubject.Empty with { Settings = ReadSettings(ref from) });
            ImmutableArray<(int Number, SchemaVersion Version)> versions = from.List(
                SchemaLimits.VersionsMax,
                static (ref from) => (ReadPositive(ref from), new SchemaVersion(ReadPositive(ref from), from.Flag())));
            table = versions.Aggregate(table, (all, item) => all.With(new SubjectVersion(name, item.Number), item.Version));
            from.Require(string.CompareOrdinal(previous, name) < 0 && table.Subjects.ContainsKey(name));
            from.Require(versions.AscendBy(static item => item.Number) && versions.All(item => table.Schemas.ContainsKey(item.Version.Id)));
            previous = name;
        }

        return from.Checked(table, schemas.All(
            schema =>
                !table.UsesOf(schema.Id).IsEmpty && schema.Content.References.All(reference => table.Find(reference.Target) is not null)));
    }

    private static MetadataWriter Write(MetadataWriter into, SubjectVersion at) => into.Name(at.Subject).Number(at.Version);

    private static MetadataWriter Write(MetadataWriter into, StoredSchema schema) => into.Number(schema.Id)
        .Guid(schema.Guid)
        .Byte((byte)schema.Content.Type)
        .Name(schema.Content.Text)
        .List(schema.Content.References, static (into, reference) => Write(into.Name(reference.Name), reference.Target));

    private static MetadataWriter Write(MetadataWriter into, SchemaSettings settings) => into.Byte((byte)settings.Level.GetValueOrDefault())
        .Byte((byte)settings.Mode.GetValueOrDefault())
        .Byte(settings.Normalizes switch { null => 0, false => 1, true => 2 });

    private static SchemaChange ReadChange(ref MetadataReader from) => (ChangeKind)from.Byte() switch
    {
        ChangeKind.AddVersion => new AddSchemaVersion(ReadVersion(ref from), ReadSchema(ref from), from.Flag()),
        ChangeKind.DeleteVersions =>
            new DeleteSchemaVersions(ReadName(ref from), ReadPositive(ref from), ReadPositive(ref from), from.Flag()),
        ChangeKind.SetSettings =>
            new SetSchemaSettings(ReadName(ref from, isOptional: true) is { Length: > 0 } name ? name : null, ReadSettings(ref from)),
        var kind => from.Checked(new ReserveSchemaIds(from.Number(int.MaxValue)), kind == ChangeKind.ReserveIds),
    };

    private static SubjectVersion ReadVersion(ref MetadataReader from) => new(ReadName(ref from), ReadPositive(ref from));

    private static StoredSchema ReadSchema(ref MetadataReader from) => new(
        ReadPositive(ref from),
        from.Guid(),
        new SchemaContent(
            (SchemaType)from.Byte((byte)SchemaType.Json),
            ReadText(ref from, SchemaLimits.BytesMax),
            from.List(ReferencesMax, static (ref from) => new SchemaReference(ReadName(ref from), ReadVersion(ref from)))));

    private static SchemaSettings ReadSettings(ref MetadataReader from) => new(
        from.Byte((byte)CompatibilityLevel.FullTransitive) is > 0 and var level ? (CompatibilityLevel)level : null,
        from.Byte((byte)SchemaMode.Import) is > 0 and var mode ? (SchemaMode)mode : null,
        from.Byte(2) is > 0 and var normalizes ? normalizes == 2 : null);

    private static int ReadPositive(ref MetadataReader from)
    {
        int number = from.Number(NumberMax);
        return from.Checked(number, number > 0);
    }

    private static string ReadName(ref MetadataReader from, bool isOptional = false)
    {
        string name = ReadText(ref from, SchemaLimits.SubjectBytesMax);
        return from.Checked(name, SchemaSubject.IsValidName(name) || (isOptional && name.Length == 0));
    }

    private static string ReadText(ref MetadataReader from, int bytesMax)
    {
        ReadOnlySpan<byte> text = from.Blob(bytesMax);
        return from.Checked(Encoding.UTF8.GetString(text), Utf8.IsValid(text));
    }
}
