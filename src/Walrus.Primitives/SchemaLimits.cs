namespace Walrus;

/// <summary>Limits of schemas and their registry.</summary>
internal static class SchemaLimits
{
    /// <summary>Maximum UTF-8 size of one schema. A registration must fit into one Raft proposal.</summary>
    public const int BytesMax = 512 * 1024;

    /// <summary>Maximum total size of all schemas, which every node keeps in memory.</summary>
    public const int RegistryBytesMax = 64 * 1024 * 1024;

    /// <summary>Maximum number of schema versions across all subjects. Also the maximum number of subjects.</summary>
    public const int VersionsMax = 100_000;

    /// <summary>Maximum UTF-8 length of a subject name or a schema reference name.</summary>
    public const int SubjectBytesMax = 512;

    /// <summary>Maximum nesting depth of a schema's text, of its references, and of a decoded record.</summary>
    public const int DepthMax = 200;
}
