namespace Walrus;

/// <content>The schema registry.</content>
public static partial class Limits
{
    /// <summary>Maximum UTF-8 size of one schema. A registration must fit into one Raft proposal.</summary>
    public const int SchemaBytesMax = 512 * 1024;

    /// <summary>Maximum total size of all schemas, which every node keeps in memory.</summary>
    public const int SchemaRegistryBytesMax = 64 * 1024 * 1024;

    /// <summary>Maximum number of schema versions across all subjects. Also the maximum number of subjects.</summary>
    public const int SchemaVersionsMax = 100_000;

    /// <summary>Maximum UTF-8 length of a subject name or a schema reference name.</summary>
    public const int SubjectBytesMax = 512;

    /// <summary>Maximum direct references of one schema.</summary>
    public const int SchemaReferencesMax = 100;

    /// <summary>Maximum number of schemas that one schema references, directly or indirectly.</summary>
    public const int SchemaDependenciesMax = 1_000;

    /// <summary>Maximum nesting depth of a schema's text, of its references, and of a decoded record.</summary>
    public const int SchemaDepthMax = 200;

    /// <summary>Maximum comparisons in one schema compatibility check. Also the maximum Protobuf fields in one decoded record.</summary>
    public const int SchemaStepsMax = 2_000_000;

    /// <summary>Maximum size of the JSON that a key or value decodes to.</summary>
    public const int DecodedBytesMax = 8 * 1024 * 1024;
}
