namespace Walrus.Cluster;

/// <summary>An action that the <see cref="SealCoordinator"/> needs its caller to perform.</summary>
internal closed record SealEffect;

/// <summary>Tells the caller to make a replica reject the old leader's appends and report its end offset.</summary>
internal sealed record FenceReplica(NodeId Replica) : SealEffect;

/// <summary>
/// Copy records from <paramref name="From"/> up to <paramref name="Until"/> (exclusive) between two fenced replicas. A partial copy is
/// allowed.
/// </summary>
internal sealed record CopyPart(NodeId Source, NodeId Target, Offset From, Offset Until) : SealEffect;

/// <summary>Tells the caller to propose the segment's end offset to the cluster metadata. This is the last action of a failover.</summary>
internal sealed record ProposeEnd(Offset End) : SealEffect;

/// <summary>Tells the caller to abort this failover attempt, because a newer attempt with a higher epoch has reached a replica.</summary>
internal sealed record GiveUp(string Reason) : SealEffect;
