using Walrus.Broker.Results;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>
/// The size limits for changes through the REST API. The receiving node checks them before it proposes a change, so they affect neither the
/// replay of the Raft log nor a restore.
/// </summary>
internal static class SchemaQuota
{
    /// <summary>A grant on one topic covers three subjects, which together must not fill the registry.</summary>
    public const int SubjectBytesMax = SchemaLimits.RegistryBytesMax / 4;
    public const int SubjectVersionsMax = SchemaLimits.VersionsMax / 10;

    /// <summary>Returns an error if the change grows a subject or the registry beyond its limit.</summary>
    public static BrokerError? Check(SchemaTable table, SchemaChange change, bool isNodeFull = false)
    {
        return change switch
        {
            AddSchemaVersion when isNodeFull => BrokerError.Of(
                RegistryError.TooLarge, "the node's memory for state is full: delete what is unused, or give the node more memory"),
            AddSchemaVersion { At.Subject: var name, Schema: var schema } => CheckSubject(table, name, schema)
                ?? CheckTotal(table, IfNew(name) + name.Length + (table.Schemas.ContainsKey(schema.Id) ? 0 : schema.Content.ChargedBytes)),
            SetSchemaSettings { Subject: { } name } => CheckTotal(table, IfNew(name)),
            _ => null,
        };

        int IfNew(string subject) => table.Subjects.ContainsKey(subject) ? 0 : subject.Length;
    }

    private static BrokerError? CheckSubject(SchemaTable table, string name, StoredSchema added)
    {
        StoredSchema[] schemas = [.. table.Subject(name).Versions.Values.Select(version => table.Schemas[version.Id]), added];
        return schemas.Length > SubjectVersionsMax || schemas.Sum(schema => name.Length + schema.Content.ChargedBytes) > SubjectBytesMax
            ? BrokerError.Of(
                RegistryError.TooLarge,
                $"subject '{name}' would exceed {SubjectBytesMax} bytes or {SubjectVersionsMax} versions: permanently delete its unused "
                    + "versions")
            : null;
    }

    private static BrokerError? CheckTotal(SchemaTable table, long added) =>
        added > 0 && table.ChargedBytes + added > SchemaLimits.RegistryBytesMax
            ? BrokerError.Of(
                RegistryError.TooLarge,
                $"the schema registry would exceed {SchemaLimits.RegistryBytesMax} bytes: permanently delete unused subjects")
            : null;
}
