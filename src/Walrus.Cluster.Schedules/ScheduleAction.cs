using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

/// <summary>The topic's state and the time, as the host reads them before each action.</summary>
/// <param name="Elapsed">The monotonic time.</param>
/// <param name="Now">The time of <see cref="ScheduleClock"/>.</param>
/// <param name="LogStart">The partition's log start offset.</param>
/// <param name="DelayMs">The delay of a record without a delivery time.</param>
/// <param name="MayDeliver">False while the schedule is paused or has no usable target.</param>
internal readonly record struct ScheduleFacts(TimeSpan Elapsed, long Now, Offset LogStart, long DelayMs, bool MayDeliver)
{
    /// <summary>Records with one of these faults stay pending, and later records pass them.</summary>
    public RecordFaults Rejected { get; init; }
}

/// <summary>The I/O that <see cref="ScheduleMachine"/> requests. The host reports each result before it requests the next action.</summary>
internal closed record ScheduleAction
{
    private ScheduleAction()
    {
    }

    /// <summary>Find the newest checkpoint whose records are in the target.</summary>
    public sealed record LoadCheckpoint : ScheduleAction;

    /// <summary>Read committed records that the table has not seen.</summary>
    public sealed record Scan(Offset From) : ScheduleAction;

    /// <summary>Read a block again, because one of its records is due soon.</summary>
    public sealed record Reload(Offset From) : ScheduleAction;

    /// <summary>Confirm the leadership, and then append one batch of the first records to the target.</summary>
    /// <param name="Records">The due records, in order. The sequence is valid until the result is reported.</param>
    /// <param name="RoundBytes">The memory that the round still needs.</param>
    public sealed record Deliver(IEnumerable<Entry> Records, long RoundBytes) : ScheduleAction;

    /// <summary>Append a checkpoint to the schedule topic.</summary>
    /// <param name="Record">The checkpoint.</param>
    /// <param name="FollowsBatch">If true, it needs no leadership, so that a planned leader change repeats nothing.</param>
    public sealed record SaveCheckpoint(Entry Record, bool FollowsBatch) : ScheduleAction;

    /// <summary>The next round begins after the timeout, a config change or, unless this one has failed, a new record.</summary>
    public sealed record Wait(TimeSpan Timeout, bool HasFailed) : ScheduleAction;
}
