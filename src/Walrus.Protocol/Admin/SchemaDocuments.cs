namespace Walrus.Protocol;

/// <summary><c>LIST-SUBJECTS</c>: lists the schema registry's subjects with their versions.</summary>
/// <param name="Subject">If set, only this subject.</param>
internal sealed record SubjectListRequest(string? Subject = null) : AdminRequest;

/// <summary><c>GET-SCHEMA</c>: returns a schema by its ID or its GUID.</summary>
/// <param name="Id">The ID.</param>
/// <param name="Guid">The GUID, which is used if there is no ID.</param>
internal sealed record SchemaRequest(int? Id = null, Guid? Guid = null) : AdminRequest;

/// <summary>
/// <c>IMPORT-SCHEMA</c>: adds a version to a subject with a given schema ID, ignoring the subject's mode and compatibility level. The
/// request is idempotent.
/// </summary>
/// <param name="Subject">The subject.</param>
/// <param name="Version">The version and its schema's ID.</param>
/// <param name="Schema">The schema.</param>
internal sealed record ImportSchemaRequest(string Subject, SubjectVersionDocument Version, SchemaDocument Schema) : AdminRequest;

/// <summary><c>IMPORT-SCHEMA-SETTINGS</c>: sets the given settings, and leaves the others unchanged.</summary>
/// <param name="Settings">The settings.</param>
/// <param name="Subject">The subject, or null for the defaults.</param>
/// <param name="NextId">If set, the registry never assigns a schema ID below this value.</param>
internal sealed record ImportSchemaSettingsRequest(SchemaSettingsDocument Settings, string? Subject = null, int? NextId = null)
    : AdminRequest;

/// <summary>The response to <see cref="SubjectListRequest"/>.</summary>
/// <param name="NextId">The ID of the next new schema.</param>
/// <param name="Defaults">The registry-wide settings that were set explicitly.</param>
/// <param name="Subjects">The subjects that the client may describe, in ordinal order.</param>
internal sealed record SubjectListDocument(int NextId, SchemaSettingsDocument Defaults, IReadOnlyList<SubjectDocument> Subjects);

/// <summary>A subject of the schema registry.</summary>
/// <param name="Subject">The name.</param>
/// <param name="Settings">The settings that differ from the defaults.</param>
/// <param name="Versions">The versions in ascending order, including soft-deleted ones.</param>
/// <param name="Type">The type of the last version, or null if there is none.</param>
internal sealed record SubjectDocument(
    string Subject, SchemaSettingsDocument Settings, IReadOnlyList<SubjectVersionDocument> Versions, string? Type = null);

/// <summary>A version of a subject.</summary>
/// <param name="Version">The number.</param>
/// <param name="Id">The ID of its schema.</param>
/// <param name="Deleted">Whether it is soft-deleted.</param>
internal sealed record SubjectVersionDocument(int Version, int Id, bool Deleted = false);

/// <summary>Schema registry settings, with the same values as in the REST API. Null means not set.</summary>
/// <param name="Compatibility">A level such as <c>BACKWARD</c>.</param>
/// <param name="Mode">A mode such as <c>READONLY</c>.</param>
/// <param name="Normalize">Whether all schemas are normalized.</param>
internal sealed record SchemaSettingsDocument(string? Compatibility = null, string? Mode = null, bool? Normalize = null);

/// <summary>The response to <see cref="SchemaRequest"/>.</summary>
/// <param name="Schema">The schema, or null if the registry does not have it.</param>
internal sealed record FoundSchemaDocument(SchemaDocument? Schema);

/// <summary>A schema.</summary>
/// <param name="Type"><c>AVRO</c>, <c>PROTOBUF</c> or <c>JSON</c>.</param>
/// <param name="Text">The UTF-8 text. It is base64 in JSON, because string escaping could make it exceed the frame size limit.</param>
/// <param name="References">The direct references.</param>
/// <param name="Guid">The GUID. An import without one derives it from the content.</param>
internal sealed record SchemaDocument(
    string Type, ReadOnlyMemory<byte> Text, IReadOnlyList<SchemaReferenceDocument> References, Guid? Guid = null);

/// <summary>A schema's dependency.</summary>
/// <param name="Name">The type name, import path or URI that the schema's text uses.</param>
/// <param name="Subject">The referenced subject.</param>
/// <param name="Version">The referenced version.</param>
/// <param name="Id">The ID of the referenced schema. Ignored in an import.</param>
internal sealed record SchemaReferenceDocument(string Name, string Subject, int Version, int Id = 0);
