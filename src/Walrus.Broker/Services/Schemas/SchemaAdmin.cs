using System.Text;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Protocol;
using static Walrus.Broker.Services.SchemaQueries;

namespace Walrus.Broker.Services;

/// <summary>Converts between the schema registry and the documents that the CLI, backups and the console use.</summary>
internal sealed class SchemaAdmin(SchemaService schemas, SchemaAccess access)
{
    public async ValueTask<Result<SubjectListDocument>> ListAsync(string? only) =>
        (await schemas.ReadAsync()).Map(table => new SubjectListDocument(
        table.NextId,
        DocumentOf(table.Defaults),
        [
            .. from subject in table.Subjects
               where (only ?? subject.Key) == subject.Key && access.Shows(subject.Key)
               let versions = subject.Value.Versions
               select new SubjectDocument(
                   subject.Key,
                   DocumentOf(subject.Value.Settings),
                   [.. versions.Select(static item => new SubjectVersionDocument(item.Key, item.Value.Id, item.Value.IsDeleted))],
                   versions.IsEmpty ? null : WordOf(table.Schemas[versions.Values.Last().Id].Content.Type)),
        ]));

    public async ValueTask<Result<FoundSchemaDocument>> FindAsync(SchemaRequest request) =>
        (await schemas.FindAsync(request.Id, request.Guid)).Then<FoundSchemaDocument>(found =>
            found.Schema is not { Content: var content } schema ? new FoundSchemaDocument(null)
            : access.AuthorizeRead(found.Table, schema.Id) is { } denied ? denied
            : new FoundSchemaDocument(new SchemaDocument(
                WordOf(content.Type),
                Encoding.UTF8.GetBytes(content.Text),
                [
                    .. content.References.Select(one =>
                        new SchemaReferenceDocument(one.Name, one.Target.Subject, one.Target.Version, found.Table.SchemaOf(one.Target).Id)),
                ],
                schema.Guid)));

    public async ValueTask<BrokerError?> ImportAsync(ImportSchemaRequest request)
    {
        Result<SchemaType?> type = Parse<SchemaType>(request.Schema.Type, RegistryError.InvalidSchema);
        if (type.Error is not null || request.Schema.References.Contains(null))
        {
            return ForNative(type.Error ?? BrokerError.Of(RegistryError.InvalidSchema, "a reference is null"));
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
        return ForNative((await schemas.UpdateAsync(table => SchemaPlans.Import(table, registration))).Error);
    }

    public async ValueTask<BrokerError?> ImportAsync(ImportSchemaSettingsRequest request)
    {
        Result<CompatibilityLevel?> level = Parse<CompatibilityLevel>(request.Settings.Compatibility, RegistryError.InvalidLevel);
        Result<SchemaMode?> mode = Parse<SchemaMode>(request.Settings.Mode, RegistryError.InvalidMode);
        return ForNative(level.Error ?? mode.Error ?? (await schemas.UpdateAsync(Plan)).Error);

        Result<SchemaPlan<SchemaSettings>> Plan(SchemaTable table) => SchemaPlans
            .Configure(table, request.Subject,
                own => new(level.Value ?? own.Level, mode.Value ?? own.Mode, request.Settings.Normalize ?? own.Normalizes))
            .Map(plan => request.NextId > table.NextId
                ? plan with { Changes = plan.Changes.Add(new ReserveSchemaIds(request.NextId.Value)) } : plan);
    }

    /// <summary>Clients of the native protocol classify an error by its first words.</summary>
    private static BrokerError? ForNative(BrokerError? error) =>
        error?.RegistryCode is null ? error : BrokerError.Invalid($"invalid request: {error.Message}");

    private static SchemaSettingsDocument DocumentOf(SchemaSettings settings) => new(
        settings.Level is { } level ? WordOf(level) : null, settings.Mode is { } mode ? WordOf(mode) : null, settings.Normalizes);
}
