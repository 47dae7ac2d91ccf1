namespace Walrus.Simulation.Cluster;

/// <summary>The faults and operator actions that a plan can contain.</summary>
internal enum FaultKind
{
    /// <summary>A new node with an empty disk joins through a member.</summary>
    Join,

    /// <summary>An operator removes the node permanently. It is drained first, and exits when no segment needs it.</summary>
    Remove,

    /// <summary>
    /// A partition's leader dies when only one follower has its last records. That follower is unreachable when sealing starts.
    /// </summary>
    LastWitness,

    /// <summary>A partition's leader is isolated from its followers, keeps accepting writes and reads, and then dies.</summary>
    LoneLeader,

    /// <summary>The cluster upgrades to the newest format version.</summary>
    LevelRises,

    /// <summary>A partition's start offset advances, at most to the high watermark.</summary>
    StartAdvances,

    /// <summary>The process is killed. Its writes survive, and its connections break.</summary>
    Kill,

    /// <summary>A power failure loses any part of the unflushed data. The node's peers get no error.</summary>
    PowerCut,

    /// <summary>A power failure during a flush.</summary>
    PowerCutAtFlush,

    /// <summary>A power failure of all nodes at once.</summary>
    PowerCutAll,

    /// <summary>The process is paused, and cannot detect that.</summary>
    Pause,

    /// <summary>The node is isolated in both directions. No connection breaks.</summary>
    Isolate,

    /// <summary>A one-way network partition: another node receives nothing from this one.</summary>
    OneWay,

    /// <summary>A network partition between two nodes. Their connections break.</summary>
    CutPair,

    /// <summary>All connections of the node break once.</summary>
    BreakLinks,

    /// <summary>All traffic from and to the node is slow.</summary>
    SlowLinks,

    /// <summary>The node's wall clock is an hour, eight days or a year ahead.</summary>
    ClockAhead,

    /// <summary>The node's wall clock is an hour, eight days or a year behind.</summary>
    ClockBehind,

    /// <summary>The node's wall clock stops.</summary>
    ClockStops,

    /// <summary>The node's disk temporarily has no space for new files.</summary>
    DiskFills,

    /// <summary>A flush fails. Its data is not durable, but stays readable until a power failure.</summary>
    FlushFails,

    /// <summary>A write fails after it has written a part of its data.</summary>
    WriteFails,

    /// <summary>A bit flips in the node's replica of a sealed or an open segment.</summary>
    BitFlips,

    /// <summary>The node stops and loses its disk. It rejoins under the same ID with an empty disk.</summary>
    DiskLost,
}
