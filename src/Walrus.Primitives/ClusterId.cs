namespace Walrus;

/// <summary>The ID of a cluster, generated when its first node first starts. Nodes reject connections from other clusters.</summary>
public readonly record struct ClusterId(Guid Value)
{
    /// <summary>The empty ID, used when the cluster is not known.</summary>
    public static ClusterId None => default;

    /// <summary>Formats the ID as a hyphenated GUID.</summary>
    public override string ToString() => Value.ToString("D");
}
