namespace Walrus.Consensus.Runtime;

/// <summary>
/// Maps node IDs to Raft member IDs. A node keeps its ID when its disk is replaced, but Raft must treat it as a new member. A member ID
/// therefore combines the node ID with the store generation, which counts the node's disk replacements (docs/internals/decisions, 0006 and
/// 0011). For generation 0, the two IDs are equal.
/// </summary>
public static class RaftMember
{
    private const int NodeBits = 40;

    /// <summary>
    /// Returns a node's Raft member ID. <paramref name="store"/> is the store generation: how many times the node's disk has been replaced.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The ID is outside 1 to <see cref="NodeId.NodeIdMax"/>, or the generation outside 0 to <see cref="NodeId.NodeStoresMax"/>.
    /// </exception>
    public static NodeId Of(NodeId node, long store)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(node.Value, 1, nameof(node));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(node.Value, NodeId.NodeIdMax, nameof(node));
        ArgumentOutOfRangeException.ThrowIfNegative(store);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(store, NodeId.NodeStoresMax);
        return new NodeId((store << NodeBits) | node.Value);
    }

    /// <summary>Extracts the node ID from a member ID.</summary>
    public static NodeId NodeOf(NodeId member) => new(member.Value & NodeId.NodeIdMax);

    /// <summary>Extracts from a Raft member ID how many times the node's disk has been replaced.</summary>
    public static long StoreOf(NodeId member) => member.Value >> NodeBits;
}
