namespace Walrus.Simulation.Cluster;

/// <summary>The target of a fault: a given node, or the node that has a role at that moment.</summary>
/// <param name="Kind">How the node is selected.</param>
/// <param name="Number">The number of the node, or of the topic.</param>
internal readonly record struct Aim(AimKind Kind, int Number)
{
    public override string ToString() => Kind switch
    {
        AimKind.GroupLeader => "the leader of the metadata group",
        AimKind.PartitionLeader => $"the leader of topic {Number}",
        AimKind.FirstFollower => $"a follower of topic {Number}",
        AimKind.LastFollower => $"the other follower of topic {Number}",
        _ => $"node {Number}",
    };
}

internal enum AimKind
{
    Node,
    GroupLeader,
    PartitionLeader,
    FirstFollower,
    LastFollower,
}
