using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>A request to register a schema. Only an import may choose the ID and the GUID.</summary>
internal sealed record SchemaRegistration(string Subject, SchemaContent Content)
{
    public bool Normalizes { get; init; }

    public int? Id { get; init; }

    public int? Version { get; init; }

    public Guid? Guid { get; init; }

    public bool IsDeleted { get; init; }
}

/// <summary>A version and its schema.</summary>
internal sealed record RegisteredSchema(SubjectVersion At, StoredSchema Schema);

/// <summary>The rules of the schema registry. Each pure function returns the changes that a request needs, or its error.</summary>
internal static class SchemaPlans
{
    private const int NumberMax = int.MaxValue - 1;

    /// <summary>
    /// Registers a schema. If the subject already has a version with this schema, returns that version without a compatibility check.
    /// </summary>
    public static Result<SchemaPlan<RegisteredSchema>> Register(SchemaTable table, SchemaRegistration request)
    {
        SchemaSettings settings = table.EffectiveSettings(request.Subject);
        if (settings.Mode == SchemaMode.Import && request.Id is not null)
        {
            return ContentToImport(table, request).Then(content => Import(table, request, content));
        }

        if (Existing(table.FindExact(request.Subject, request.Content, includesDeleted: false)) is { } exact)
        {
            return exact;
        }

        bool normalizes = request.Normalizes || settings.Normalizes == true;
        return SchemaCandidate.Of(table, request.Subject, request.Content, normalizes)
            .Then(candidate => candidate.FindVersion(includesDeleted: false).Then(match => Decide(candidate, match)));

        Result<SchemaPlan<RegisteredSchema>> Decide(SchemaCandidate candidate, SchemaMatch? match)
        {
            if (Existing(match?.Version) is not { } existing)
            {
                return AddNew(candidate);
            }

            // The client may have changed an option on purpose. If that cannot be a new version, it keeps the version that it always got.
            return match!.IsAmbiguous && AddNew(candidate) is { Error: null } added ? added : existing;
        }

        SchemaPlan<RegisteredSchema>? Existing(RegisteredSchema? found) =>
            found is not null && (request.Id is null || request.Id == found.Schema.Id) ? new(found) : null;

        Result<SchemaPlan<RegisteredSchema>> AddNew(SchemaCandidate candidate)
        {
            SchemaContent content = candidate.Content;
            return table.CheckWritable(request.Subject) ?? candidate.TooLarge ?? CheckNew(table, request, settings, candidate)
                ?? Add(table, request, table.Find(content).FirstOrDefault() ?? new StoredSchema(table.NextId, content.Hash, content));
        }
    }

    /// <summary>
    /// Imports a version from the copy of a registry, such as a backup. A schema with a GUID may have been stored by an earlier release, so
    /// neither this release's parser nor its limits may reject it. A text that its GUID was derived from is kept unchanged.
    /// </summary>
    public static Result<SchemaPlan<RegisteredSchema>> Restore(SchemaTable table, SchemaRegistration request)
    {
        if (SchemaCandidate.Validate(table, request.Subject, request.Content, includesDeleted: true) is { } invalid)
        {
            return invalid;
        }

        Result<SchemaContent> content = request.Guid == request.Content.Hash ? request.Content : ContentToImport(table, request);
        return content.Error is not null && request.Guid is not null
            ? Import(table, request, request.Content)
            : content.Then(canonical => Import(table, request, canonical));
    }

    /// <summary>Deletes all versions of a subject, and returns their numbers.</summary>
    public static Result<SchemaPlan<int[]>> DeleteSubject(SchemaTable table, string name, bool isPermanent)
    {
        SchemaSubject subject = table.Subject(name);
        bool isLive = subject.Numbers(includesDeleted: false).Any();
        return subject.Versions.IsEmpty ? SchemaQueries.UnknownSubject(name)
            : isPermanent && isLive
                ? BrokerError.Of(
                    RegistryError.SubjectNotSoftDeleted, $"subject '{name}' is not soft-deleted: delete it without 'permanent' first")
            : !isPermanent && !isLive
                ? BrokerError.Of(RegistryError.SubjectSoftDeleted, $"subject '{name}' is soft-deleted: use permanent=true to remove it")
            : Delete(table, name, [.. subject.Numbers(includesDeleted: isPermanent)], isPermanent);
    }

    /// <summary>Deletes a version, or the latest one if <paramref name="version"/> is null.</summary>
    public static Result<SchemaPlan<int[]>> DeleteVersion(SchemaTable table, string name, int? version, bool isPermanent) =>
        table.FindVersion(name, version, includesDeleted: isPermanent || version is not null)
            .Then(at => (table.Find(at)?.IsDeleted, isPermanent) switch
        {
            (false, true) => BrokerError.Of(
                RegistryError.VersionNotSoftDeleted,
                $"version {at.Version} of subject '{name}' is not soft-deleted: delete it without 'permanent' first"),
            (true, false) => BrokerError.Of(
                RegistryError.VersionSoftDeleted,
                $"version {at.Version} of subject '{name}' is soft-deleted: use permanent=true to remove it"),
            _ => Delete(table, name, [at.Version], isPermanent),
        });

    /// <summary>
    /// Changes a subject's settings, or the defaults if <paramref name="subject"/> is null. The plan's result is the previous settings.
    /// </summary>
    public static Result<SchemaPlan<SchemaSettings>> Configure(
        SchemaTable table, string? subject, Func<SchemaSettings, SchemaSettings> change)
    {
        SchemaSettings before = table.OwnSettings(subject);
        return subject is not null && SchemaQueries.CheckName(subject) is { } error
            ? error
            : new SchemaPlan<SchemaSettings>(before, change(before) == before ? [] : [new SetSchemaSettings(subject, change(before))]);
    }

    /// <summary>
    /// Sets the mode of a subject or of the registry. If schemas are already registered, switching to IMPORT requires
    /// <paramref name="forces"/>, because imported IDs could collide with theirs.
    /// </summary>
    public static Result<SchemaPlan<SchemaSettings>> SetMode(SchemaTable table, string? subject, SchemaMode mode, bool forces) =>
        mode == SchemaMode.Import && !forces && table.EffectiveSettings(subject).Mode != mode
            && (subject is null ? table.Subjects.Values : [table.Subject(subject)])
                .Any(static one => one.Numbers(includesDeleted: false).Any())
            ? NotPermitted("schemas are already registered: use force=true to switch to IMPORT mode anyway")
            : Configure(table, subject, settings => settings with { Mode = mode });

    /// <summary>Returns the stored content if the ID already has an equal schema, and otherwise the canonical content.</summary>
    private static Result<SchemaContent> ContentToImport(SchemaTable table, SchemaRegistration request) =>
        SchemaCandidate.Of(table, request.Subject, request.Content, request.Normalizes, includesDeleted: true).Then(candidate =>
            candidate
                .FindEqual(table.UsesOf(request.Id.GetValueOrDefault()).Take(1).Select(at => new RegisteredSchema(at, table.SchemaOf(at))))
                .Then<SchemaContent>(match =>
                    match is not null ? match.Version.Schema.Content
                    : candidate.TooLarge is { } tooLarge ? tooLarge
                    : candidate.Content));

    /// <summary>Adds a version with the ID that it has in another registry. Defects and compatibility are not checked.</summary>
    private static Result<SchemaPlan<RegisteredSchema>> Import(SchemaTable table, SchemaRegistration request, SchemaContent content)
    {
        int id = request.Id.GetValueOrDefault();
        StoredSchema schema = table.Schemas.GetValueOrDefault(id) ?? new StoredSchema(id, request.Guid ?? content.Hash, content);
        SubjectVersion? existing = request.Version is { } version
            ? new(request.Subject, version)
            : table.FindExact(request.Subject, content, includesDeleted: false)?.At;
        int? existingId = existing is { } at ? table.Find(at)?.Id : null;
        return schema.Content != content ? NotPermitted($"schema ID {id} belongs to another schema in this registry")
            : table.Find(schema.Guid) is { } other && other.Content != content
                ? NotPermitted($"the GUID {schema.Guid} belongs to another schema in this registry")
            : existingId == id ? Merge(existing!.Value)
            : existingId is not null && request.Version is not null
                ? NotPermitted(
                    $"version {request.Version} of subject '{request.Subject}' has schema ID {existingId} in this registry, not {id}")
            : Add(table, request, schema);

        // The version was imported before. Apply its soft deletion if the import has one, but never undo an existing deletion.
        Result<SchemaPlan<RegisteredSchema>> Merge(SubjectVersion same) => new SchemaPlan<RegisteredSchema>(
            new(same, schema),
            request.IsDeleted ? [new DeleteSchemaVersions(same.Subject, same.Version, same.Version, IsPermanent: false)] : []);
    }

    private static BrokerError NotPermitted(string message) => BrokerError.Of(RegistryError.NotPermitted, message);

    private static int NextVersion(SchemaTable table, string subject) => table.Subject(subject).Versions.Keys.LastOrDefault() + 1;

    private static BrokerError? CheckNew(
        SchemaTable table, SchemaRegistration request, SchemaSettings settings, SchemaCandidate candidate) =>
        settings.Mode == SchemaMode.Import ? NotPermitted($"subject '{request.Subject}' is in IMPORT mode: specify the schema's 'id'")
        : request.Id is not null ? NotPermitted($"subject '{request.Subject}' is not in IMPORT mode: omit 'id' from the request")
        : request.Version is { } version && version != NextVersion(table, request.Subject)
            ? BrokerError.Of(RegistryError.InvalidSchema, $"version {version} is not the next version of subject '{request.Subject}'")
        : candidate.Defect is { } defect ? BrokerError.Of(RegistryError.InvalidSchema, $"invalid schema: {defect}")
        : candidate.FindProblems() is { Count: > 0 } problems
            ? BrokerError.Of(
                RegistryError.Incompatible,
                $"Schema being registered is incompatible with an earlier schema for subject \"{request.Subject}\" under the level "
                    + $"{SchemaQueries.WordOf(settings.Level!.Value)}: {string.Join("; ", problems)}")
        : null;

    private static Result<SchemaPlan<RegisteredSchema>> Add(SchemaTable table, SchemaRegistration request, StoredSchema schema)
    {
        SubjectVersion at = new(request.Subject, request.Version ?? NextVersion(table, request.Subject));
        return schema.Id is < 1 or > NumberMax || at.Version is < 1 or > NumberMax
            ? NotPermitted($"schema IDs and versions range from 1 to {NumberMax}")
            : new SchemaPlan<RegisteredSchema>(new(at, schema), new AddSchemaVersion(at, schema, request.IsDeleted));
    }

    /// <summary>Deletes the given versions of a subject. Deleting the last version also deletes the subject's settings.</summary>
    private static Result<SchemaPlan<int[]>> Delete(SchemaTable table, string name, int[] versions, bool isPermanent)
    {
        // A referenced version cannot be deleted. For a permanent deletion, references from soft-deleted schemas count too, because those
        // schemas stay readable.
        BrokerError? error = table.CheckWritable(name) ?? (
            from version in versions
            from id in table.ReferrersOf(new SubjectVersion(name, version)).Order()
            where table.UsesOf(id).Any(at => Remains(at) && (isPermanent || table.Find(at) is { IsDeleted: false }))
            select BrokerError.Of(
                RegistryError.StillReferenced, $"schema {id} references version {version} of subject '{name}': delete that schema first"))
            .FirstOrDefault();
        DeleteSchemaVersions delete = new(name, versions[0], versions[^1], isPermanent);
        return error is not null ? error : new SchemaPlan<int[]>(
            versions,
            table.Subject(name).Numbers(includesDeleted: isPermanent).Count() > versions.Length
                ? [delete] : [delete, new SetSchemaSettings(name, default)]);

        bool Remains(SubjectVersion at) => at.Subject != name || at.Version < versions[0] || at.Version > versions[^1];
    }
}
