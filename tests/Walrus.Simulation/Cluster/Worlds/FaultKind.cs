namespace Walrus.Simulation.Cluster;

/// <summary>What may befall nodes and the network.</summary>
internal enum FaultKind
{
    /// <summary>A node that was never there, with an empty disk, asks a member to be taken in.</summary>
    Join,

    /// <summary>Somebody removes the node for good: it is drained first, and goes when nothing is left on it.</summary>
    Remove,

    /// <summary>
    /// The leader of a partition dies when only one other has its last entries, and that one is silent as soon as sealing begins.
    /// </summary>
    LastWitness,

    /// <summary>The leader of a partition is heard by none of its followers, goes on taking entries and readers, and dies.</summary>
    LoneLeader,

    /// <summary>The cluster may hold more from now on.</summary>
    LevelRises,

    /// <summary>A partition is to begin later, anywhere up to what readers see.</summary>
    StartAdvances,

    /// <summary>The process is killed; what it wrote is there, and the others find their connections broken.</summary>
    Kill,

    /// <summary>The power goes: what was not flushed is gone in part, and nobody is told.</summary>
    PowerCut,

    /// <summary>The power goes in the middle of a flush.</summary>
    PowerCutAtFlush,

    /// <summary>The power of all nodes goes at one moment.</summary>
    PowerCutAll,

    /// <summary>Nothing of the node runs for a while, and it does not know.</summary>
    Pause,

    /// <summary>Nobody hears the node and it hears nobody; no connection breaks.</summary>
    Isolate,

    /// <summary>The node is not heard by another one, which it hears.</summary>
    OneWay,

    /// <summary>Two nodes do not reach each other; their connections break.</summary>
    CutPair,

    /// <summary>All connections of the node break once.</summary>
    BreakLinks,

    /// <summary>Everything from and to the node takes long.</summary>
    SlowLinks,

    /// <summary>The node's clock on the wall is an hour, eight days or a year ahead.</summary>
    ClockAhead,

    /// <summary>It is as much behind.</summary>
    ClockBehind,

    /// <summary>It stands.</summary>
    ClockStops,

    /// <summary>The node's disk has no room for new files, for a while.</summary>
    DiskFills,

    /// <summary>A flush of the node's disk fails: what it was to write is lost, and stays readable until the power goes.</summary>
    FlushFails,

    /// <summary>A write fails in the middle.</summary>
    WriteFails,

    /// <summary>A bit flips in the node's copy of a sealed segment.</summary>
    BitFlips,

    /// <summary>The node goes down and loses its disk; it comes back under its id with an empty one.</summary>
    DiskLost,
}
