namespace Walrus.Protocol;

/// <summary><c>REGISTER-SCHEMA</c>: adds a version to a subject, unless the subject has an equal one.</summary>
/// <param name="Subject">The subject.</param>
/// <param name="Schema">The schema. A reference with version -1 means the latest version.</param>
internal sealed record RegisterSchemaRequest(string Subject, SchemaDocument Schema) : AdminRequest;

/// <summary>The response to <see cref="RegisterSchemaRequest"/>.</summary>
/// <param name="Version">The version.</param>
/// <param name="Id">The schema's ID.</param>
/// <param name="Created">False if the subject already had this version.</param>
internal sealed record RegisteredSchemaDocument(int Version, int Id, bool Created);

/// <summary><c>CHECK-SCHEMA</c>: checks a schema against a subject's compatibility level, without registering it.</summary>
/// <param name="Subject">The subject.</param>
/// <param name="Schema">The schema.</param>
/// <param name="Version">The version to check against. Null selects the same versions as a registration.</param>
internal sealed record CheckSchemaRequest(string Subject, SchemaDocument Schema, int? Version = null) : AdminRequest;

/// <summary>The response to <see cref="CheckSchemaRequest"/>.</summary>
/// <param name="Compatibility">The subject's effective level.</param>
/// <param name="Versions">The number of versions that the subject has.</param>
/// <param name="Problems">The incompatibilities. Empty if the schema is compatible.</param>
internal sealed record SchemaCheckDocument(string Compatibility, int Versions, IReadOnlyList<string> Problems);

/// <summary><c>COMPARE-SCHEMAS</c>: compares two versions of a subject.</summary>
/// <param name="Subject">The subject.</param>
/// <param name="From">The old version. Null selects the one before <paramref name="To"/>.</param>
/// <param name="To">The new version. Null selects the latest.</param>
internal sealed record CompareSchemasRequest(string Subject, int? From = null, int? To = null) : AdminRequest;

/// <summary>The response to <see cref="CompareSchemasRequest"/>.</summary>
/// <param name="From">The old version.</param>
/// <param name="To">The new version.</param>
/// <param name="Lines">The lines of both schemas. Each begins with a space, <c>-</c> or <c>+</c>.</param>
internal sealed record SchemaDiffDocument(int From, int To, IReadOnlyList<string> Lines);

/// <summary><c>SET-COMPATIBILITY</c>: sets a compatibility level.</summary>
/// <param name="Compatibility">A level such as <c>FULL</c>, or <c>DEFAULT</c> to remove the setting.</param>
/// <param name="Subject">The subject, or null for the registry's default.</param>
internal sealed record SetCompatibilityRequest(string Compatibility, string? Subject = null) : AdminRequest;

/// <summary><c>DELETE-SUBJECT</c>: deletes a subject or one of its versions.</summary>
/// <param name="Subject">The subject.</param>
/// <param name="Version">The version, or null for all.</param>
/// <param name="Permanent">Whether to remove soft-deleted versions. Their records can then no longer be decoded.</param>
internal sealed record DeleteSubjectRequest(string Subject, int? Version = null, bool Permanent = false) : AdminRequest;

/// <summary>The response to <see cref="DeleteSubjectRequest"/>.</summary>
/// <param name="Versions">The deleted versions. Empty if they were already soft-deleted.</param>
internal sealed record DeletedVersionsDocument(IReadOnlyList<int> Versions);
