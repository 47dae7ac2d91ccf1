using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>Atomically applies changes to the schema registry, if its revision is still <paramref name="Expected"/>. Idempotent.</summary>
public sealed record ChangeSchemas(long Expected, ImmutableArray<SchemaChange> Changes) : MetadataCommand;

/// <summary>One change of the schema registry.</summary>
public closed record SchemaChange;

/// <summary>Adds a version to a subject. Also adds the version's schema if the registry does not have it yet.</summary>
public sealed record AddSchemaVersion(SubjectVersion At, StoredSchema Schema, bool IsDeleted) : SchemaChange;

/// <summary>Soft-deletes or removes the versions of a subject from <paramref name="First"/> to <paramref name="Last"/>.</summary>
public sealed record DeleteSchemaVersions(string Subject, int First, int Last, bool IsPermanent) : SchemaChange;

/// <summary>Replaces the settings of a subject, or the defaults if <paramref name="Subject"/> is null.</summary>
public sealed record SetSchemaSettings(string? Subject, SchemaSettings Settings) : SchemaChange;

/// <summary>Prevents the registry from assigning schema IDs below <paramref name="NextId"/>.</summary>
public sealed record ReserveSchemaIds(int NextId) : SchemaChange;
