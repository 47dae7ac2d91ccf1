namespace Walrus.Broker.Node.Identity;

/// <summary>The stage of a node's membership. It never moves backwards.</summary>
internal enum NodePhase
{
    /// <summary>The node is bootstrapping a cluster and must not acknowledge writes yet.</summary>
    Founding = 0,

    /// <summary>The node has requested to join, or was accepted but has not caught up.</summary>
    Joining = 1,

    /// <summary>The node is a full member. From now on, missing local state means data loss.</summary>
    Member = 2,
}
