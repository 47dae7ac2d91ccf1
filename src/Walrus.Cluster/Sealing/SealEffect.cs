namespace Walrus.Cluster;

/// <summary>An action that the <see cref="SealCoordinator"/> needs its caller to perform.</summary>
internal abstract record SealEffect;

/// <summary>Fence a replica and get its end offset.</summary>
internal sealed record FenceReplica(NodeId Replica) : SealEffect;

/// <summary>
/// Copy records from <paramref name="From"/> up to <paramref name="Until"/> (exclusive) between two fenced replicas. A partial copy is
/// allowed.
/// </summary>
internal sealed record CopyPart(NodeId Source, NodeId Target, Offset From, Offset Until) : SealEffect;

/// <summary>Tells the caller to propose the segment's end offset to the cluster metadata. This is the last action of a failover.</summary>
internal sealed record ProposeEnd(Offset End) : SealEffect;

/// <summary>Abort the seal, because another coordinator has a higher epoch.</summary>
internal sealed record GiveUp(string Reason) : SealEffect;
