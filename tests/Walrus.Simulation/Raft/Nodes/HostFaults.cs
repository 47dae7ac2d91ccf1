namespace Walrus.Simulation.Raft;

/// <summary>Injected bugs in how a host performs a Ready. The simulator must detect each.</summary>
[Flags]
internal enum HostFaults
{
    None = 0,

    /// <summary>Sends votes and acknowledgements before they are durable.</summary>
    SendsBeforeFlush = 1,

    /// <summary>Does not write the vote.</summary>
    DropsVotes = 2,

    /// <summary>Ignores a failed flush.</summary>
    IgnoresFailedFlush = 4,

    /// <summary>Installs a snapshot without verifying its checksum.</summary>
    InstallsUnchecked = 8,

    /// <summary>Reports a Ready as performed before its flush has completed.</summary>
    AdvancesBeforeFlush = 16,

    /// <summary>Stores the newest membership in a snapshot, instead of the one at its position.</summary>
    RecordsNewestMembership = 32,

    /// <summary>Ignores a write that failed on a full disk.</summary>
    IgnoresFullDisk = 64,

    /// <summary>Starts with an empty disk under its old ID, and votes.</summary>
    KeepsItsIdOnAnEmptyDisk = 128,

    /// <summary>Votes although its log is corrupt.</summary>
    VotesWithADamagedLog = 256,
}
