namespace Walrus;

/// <content>The schema registry.</content>
public static partial class Limits
{
    /// <summary>The UTF-8 size of one schema. A registration must fit into one Raft proposal.</summary>
    public const int SchemaBytesMax = 512 * 1024;

    /// <summary>The total size of all schemas, which every node keeps in memory.</summary>
    public const int SchemaRegistryBytesMax = 64 * 1024 * 1024;

    /// <summary>The number of versions in all subjects, and the number of subjects.</summary>
    public const int SchemaVersionsMax = 100_000;

    /// <summary>The UTF-8 size of the name of a subject or a reference.</summary>
    public const int SubjectBytesMax = 512;

    /// <summary>The number of direct references of one schema.</summary>
    public const int SchemaReferencesMax = 100;

    /// <summary>The number of schemas that one schema references, directly or indirectly.</summary>
    public const int SchemaDependenciesMax = 1_000;

    /// <summary>The nesting depth of a schema's text, of its references, and of a decoded record.</summary>
    public const int SchemaDepthMax = 200;

    /// <summary>The number of comparisons in one compatibility check, and the number of Protobuf fields in one decoded record.</summary>
    public const int SchemaStepsMax = 2_000_000;

    /// <summary>The size of the JSON that a key or value decodes to.</summary>
    public const int DecodedBytesMax = 8 * 1024 * 1024;
}
