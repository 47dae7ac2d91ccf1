using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

/// <summary>Why a target can reject a record that its schedule topic has accepted. Checkpoints store the values.</summary>
[Flags]
internal enum RecordFaults
{
    None = 0,

    /// <summary>A compacted target requires a key.</summary>
    NoKey = 1,

    /// <summary>The added header would exceed a limit. Only a record from before its topic became a schedule topic has it.</summary>
    NoSpace = 2,
}

/// <summary>The pending records of a partition that its target rejects. They take no memory, however many there are.</summary>
internal readonly record struct RejectedRecords(long Count, Offset First, long EarliestDue, RecordFaults Faults)
{
    /// <summary>Adds a record that follows the others in the log.</summary>
    public RejectedRecords With(DueKey key, RecordFaults faults) => Count == 0
        ? new RejectedRecords(1, key.Offset, key.Time, faults)
        : new RejectedRecords(Count + 1, First, Math.Min(EarliestDue, key.Time), Faults | faults);

    public string Describe()
    {
        string reason = Faults.HasFlag(RecordFaults.NoKey)
            ? "it is compacted, and requires a key: set its cleanup.policy=delete, or discard them"
            : "they have too many headers or bytes: discard them";
        return $"the target rejects pending records ({Count}, the first at offset {First}), because {reason} "
            + "with `topics delete-records`";
    }
}
