namespace Walrus.Consensus;

/// <summary>The volatile state that the host can observe: the node's role and the known leader.</summary>
public readonly record struct SoftState(Role Role, NodeId Leader);
