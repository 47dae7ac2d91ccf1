namespace Walrus.Storage;

/// <summary>Options for inspecting a store offline.</summary>
internal sealed record InspectionOptions
{
    /// <summary>The store's directory. Nothing in it is changed.</summary>
    public required string Directory { get; init; }

    /// <summary>
    /// Whether to also verify every batch in the archived data files, which takes as long as reading the whole store. The journal is always
    /// verified.
    /// </summary>
    public bool Verify { get; init; }

    /// <summary>The only topic to list in the result, or null to list all topics. The integrity checks always cover all topics.</summary>
    public TopicName? Topic { get; init; }
}
