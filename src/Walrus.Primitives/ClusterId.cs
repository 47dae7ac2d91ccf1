namespace Walrus;

/// <summary>
/// Identifies a cluster: created once, when its first node starts. Nodes of different clusters do not talk to each other.
/// </summary>
public readonly record struct ClusterId(Guid Value)
{
    /// <summary>No cluster.</summary>
    public static ClusterId None => default;

    /// <summary>Formats the ID as a hyphenated GUID.</summary>
    public override string ToString() => Value.ToString("D");
}
