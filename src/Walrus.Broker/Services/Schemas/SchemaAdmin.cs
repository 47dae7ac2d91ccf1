using System.Text;
using Walrus.Broker.Results;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;
using static Walrus.Broker.Services.SchemaQueries;

namespace Walrus.Broker.Services;

/// <summary>Converts between the schema registry and the documents that the CLI, backups and the console use.</summary>
internal sealed class SchemaAdmin(SchemaService schemas, SchemaAccess access)
{
    /// <summary>Returns the whole registry, without regard to grants.</summary>
    public static RegistryCopy CopyOf(SchemaTable table) =>
        new(ListOf(table, static _ => true), table.Schemas.ToDictionary(static item => item.Key, item => DocumentOf(table, item.Value)));

    public async ValueTask<Result<SubjectListDocument>> ListAsync(string? only) =>
        (await schemas.ReadAsync()).Map(table => ListOf(table, subject => (only ?? subject) == subject && access.Shows(subject)));

    public async ValueTask<Result<FoundSchemaDocument>> FindAsync(SchemaRequest request) =>
        (await schemas.FindAsync(request.Id, request.Guid)).Then<FoundSchemaDocument>(found =>
            found.Schema is not { } schema ? new FoundSchemaDocument(null)
            : access.AuthorizeRead(found.Table, schema.Id) is { } denied ? denied
            : new FoundSchemaDocument(DocumentOf(found.Table, schema)));

    public async ValueTask<BrokerError?> ImportAsync(ImportSchemaRequest request)
    {
        Result<SchemaType?> type = Parse<SchemaType>(request.Schema.Type, RegistryError.InvalidSchema);
        if (type.Error is not null || request.Schema.References.Contains(null))
        {
            return type.Error ?? BrokerError.Of(RegistryError.InvalidSchema, "a reference is null");
        }

        SchemaContent content = new(
            type.Value.GetValueOrDefault(),
            Encoding.UTF8.GetString(request.Schema.Text.Span),
            [.. request.Schema.References.Select(
                static one => new SchemaReference(one.Name, new SubjectVersion(one.Subject, one.Version)))]);
        SchemaRegistration registration = new(request.Subject, content)
        {
            Id = request.Version.Id,
            Version = request.Version.Version,
            IsDeleted = request.Version.Deleted,
            Guid = request.Schema.Guid,
        };
        return (await schemas.UpdateAsync(table => SchemaPlans.Restore(table, registration))).Error;
    }

    public async ValueTask<BrokerError?> ImportAsync(ImportSchemaSettingsRequest request)
    {
        Result<CompatibilityLevel?> level = Parse<CompatibilityLevel>(request.Settings.Compatibility, RegistryError.InvalidLevel);
        Result<SchemaMode?> mode = Parse<SchemaMode>(request.Settings.Mode, RegistryError.InvalidMode);
        return level.Error ?? mode.Error ?? (await schemas.UpdateAsync(Plan)).Error;

        Result<SchemaPlan<SchemaSettings>> Plan(SchemaTable table) => SchemaPlans
            .Configure(table, request.Subject,
                own => new(level.Value ?? own.Level, mode.Value ?? own.Mode, request.Settings.Normalize ?? own.Normalizes))
            .Map(plan => request.NextId > table.NextId
                ? plan with { Changes = plan.Changes.Add(new ReserveSchemaIds(request.NextId.Value)) } : plan);
    }

    private static SubjectListDocument ListOf(SchemaTable table, Func<string, bool> shows) => new(
        table.NextId,
        DocumentOf(table.Defaults),
        [
            .. from subject in table.Subjects
               where shows(subject.Key)
               let versions = subject.Value.Versions
               select new SubjectDocument(
                   subject.Key,
                   DocumentOf(subject.Value.Settings),
                   [.. versions.Select(static item => new SubjectVersionDocument(item.Key, item.Value.Id, item.Value.IsDeleted))],
                   versions.IsEmpty ? null : WordOf(table.Schemas[versions.Values.Last().Id].Content.Type)),
        ]);

    private static SchemaDocument DocumentOf(SchemaTable table, StoredSchema schema) => new(
        WordOf(schema.Content.Type),
        Encoding.UTF8.GetBytes(schema.Content.Text),
        [
            .. schema.Content.References.Select(one =>
                new SchemaReferenceDocument(one.Name, one.Target.Subject, one.Target.Version, table.SchemaOf(one.Target).Id)),
        ],
        schema.Guid);

    private static SchemaSettingsDocument DocumentOf(SchemaSettings settings) => new(
        settings.Level is { } level ? WordOf(level) : null, settings.Mode is { } mode ? WordOf(mode) : null, settings.Normalizes);
}
