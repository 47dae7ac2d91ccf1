using System.Text;
using System.Text.Unicode;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Schemas;
using Walrus.Security;
using static Walrus.Broker.Services.SchemaQueries;

namespace Walrus.Broker.Services;

/// <summary>Authorizes the subject commands of the CLI and the console, and runs them with the plans of the REST API.</summary>
internal sealed class SubjectAdmin(SchemaService schemas, SchemaAccess access)
{
    public async ValueTask<Result<RegisteredSchemaDocument>> RegisterAsync(RegisterSchemaRequest request)
    {
        if (access.Authorize(Operation.Write, request.Subject, "register in") is { } denied)
        {
            return denied;
        }

        return await schemas.ChangeAsync(table => ContentOf(table, request.Schema)
            .Then(content => SchemaPlans.Register(table, new SchemaRegistration(request.Subject, content)))
            .Map(static plan => new SchemaPlan<RegisteredSchemaDocument>(
                new(plan.Result.At.Version, plan.Result.Schema.Id, Created: !plan.Changes.IsEmpty), plan.Changes)));
    }

    public async ValueTask<Result<SchemaCheckDocument>> CheckAsync(CheckSchemaRequest request)
    {
        if (access.Authorize(Operation.Describe, request.Subject, "read") is { } denied)
        {
            return denied;
        }

        return await schemas.ParseAsync(table => Check(table, request));
    }

    public async ValueTask<Result<SchemaDiffDocument>> CompareAsync(CompareSchemasRequest request)
    {
        if (access.Authorize(Operation.Describe, request.Subject, "read") is { } denied)
        {
            return denied;
        }

        return await schemas.ParseAsync(table => table
            .FindVersion(request.Subject, request.To, includesDeleted: request.To is not null)
            .Then(to => Compare(table, request.From, to)));
    }

    public async ValueTask<BrokerError?> SetCompatibilityAsync(SetCompatibilityRequest request)
    {
        string? word = request.Compatibility.Equals("default", StringComparison.OrdinalIgnoreCase) ? null : request.Compatibility;
        Result<CompatibilityLevel?> level = Parse<CompatibilityLevel>(word, RegistryError.InvalidLevel);
        if (access.Authorize(Operation.AlterConfigs, request.Subject, "configure") is { } denied)
        {
            return denied;
        }

        if (level.Error is not null)
        {
            return level.Error;
        }

        Result<SchemaSettings> stored = await schemas.ChangeAsync(table => table.CheckWritable(request.Subject)
            ?? SchemaPlans.Configure(table, request.Subject, own => own with { Level = level.Value }));
        return stored.Error;
    }

    public async ValueTask<Result<DeletedVersionsDocument>> DeleteAsync(DeleteSubjectRequest request)
    {
        if (access.Authorize(Operation.Delete, request.Subject, "delete") is { } denied)
        {
            return denied;
        }

        Result<int[]> deleted = await schemas.ChangeAsync(table => request.Version is null
            ? SchemaPlans.DeleteSubject(table, request.Subject, request.Permanent)
            : SchemaPlans.DeleteVersion(table, request.Subject, request.Version, request.Permanent));
        return deleted.Error?.RegistryCode is RegistryError.SubjectSoftDeleted or RegistryError.VersionSoftDeleted
            ? new DeletedVersionsDocument([])
            : deleted.Map(static versions => new DeletedVersionsDocument(versions));
    }

    private static Result<SchemaDiffDocument> Compare(SchemaTable table, int? from, SubjectVersion to)
    {
        int previous = table.Subject(to.Subject).Numbers(includesDeleted: false).LastOrDefault(number => number < to.Version);
        return from is null && previous == 0
            ? BrokerError.Of(RegistryError.VersionNotFound, $"subject '{to.Subject}' has no version before {to.Version} to compare with")
            : table.FindVersion(to.Subject, from ?? previous, includesDeleted: true)
                .Map(old => new SchemaDiffDocument(old.Version, to.Version, SchemaDiff.Compare(LinesOf(old), LinesOf(to))));

        string[] LinesOf(SubjectVersion at)
        {
            SchemaContent content = table.SchemaOf(at).Content;
            return
            [
                .. content.References.Select(static one => $"// reference {one.Name}={one.Target.Subject}:{one.Target.Version}"),
                .. SchemaDiff.LinesOf(content.Type, content.Text),
            ];
        }
    }

    private Result<SchemaCheckDocument> Check(SchemaTable table, CheckSchemaRequest request)
    {
        string subject = request.Subject;
        SchemaSettings settings = table.EffectiveSettings(subject);
        SubjectVersion? only = request.Version is { } version ? new(subject, version) : null;
        if (only is not null && table.FindVersion(subject, request.Version, includesDeleted: false).Error is { } unknown)
        {
            return unknown;
        }

        return ContentOf(table, request.Schema)
            .Then(content => SchemaCandidate.Of(table, subject, content, settings.Normalizes == true))
            .Map(candidate => new SchemaCheckDocument(
                WordOf(settings.Level!.Value),
                table.Subject(subject).Numbers(includesDeleted: false).Count(),
                candidate.Defect is { } defect ? [defect] : candidate.FindProblems(only)));
    }

    private Result<SchemaContent> ContentOf(SchemaTable table, SchemaDocument schema) => Utf8.IsValid(schema.Text.Span)
        ? access.Resolve(
            table,
            schema.Type,
            Encoding.UTF8.GetString(schema.Text.Span),
            schema.References.Select(static sent => (sent?.Name, sent?.Subject, sent?.Version)))
        : BrokerError.Of(RegistryError.InvalidSchema, "the schema is not valid UTF-8");
}
