namespace Walrus.Consensus.Runtime;

/// <summary>
/// The store belongs to a different node than the one being started, and the options do not allow taking it over. Nothing was changed.
/// </summary>
public sealed class RaftIdentityException(NodeId found, NodeId wanted)
    : Exception(
        $"This store belongs to node {found}, not to node {wanted}. Start node {found}; or, if node {wanted} is new to the cluster and "
            + $"the state of node {found} can be discarded, start with {nameof(RaftStart)}.{nameof(RaftStart.Join)}.")
{
    /// <summary>The node that the store belongs to.</summary>
    public NodeId Found { get; } = found;

    /// <summary>The node that was being started.</summary>
    public NodeId Wanted { get; } = wanted;
}
