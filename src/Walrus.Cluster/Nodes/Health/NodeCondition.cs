namespace Walrus.Cluster;

/// <summary>Whether a node can do its work, from best to worst. The values are part of the wire format.</summary>
public enum NodeCondition
{
    /// <summary>No fault is known.</summary>
    Healthy = 0,

    /// <summary>The node works again after a fault, or is stopping. It gets no new leaderships. An operator need not act.</summary>
    Recovering = 1,

    /// <summary>The node has no connection with some running nodes, and one of those has no more broken links than this node.</summary>
    BrokenLinks = 2,

    /// <summary>The node's disk is slow, and most other disks are much faster. This never applies to all nodes at once.</summary>
    DiskSlow = 3,

    /// <summary>
    /// The node's disk makes no progress. The node cannot apply metadata changes, so it is not ready for clients, and the other nodes
    /// treat it as down. Disks that are all equally slow do not count as hung.
    /// </summary>
    DiskHung = 4,

    /// <summary>The observing node has no connection to the node. No node reports this about itself.</summary>
    Unreachable = 5,
}
