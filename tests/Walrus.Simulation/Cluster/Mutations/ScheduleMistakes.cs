using Walrus.Cluster.Schedules;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>An injected bug in scheduled delivery. It counts as found only by a violation of <paramref name="rule"/>.</summary>
internal abstract class ScheduleMistake(string rule) : QueueMistake(rule)
{
    public override bool CanShowIn(ClusterPlan plan) => plan.Features is { Schedules: true };

    public virtual ScheduleContext Change(ScheduleContext right) => right;
}

internal sealed class SchedulesByItsOwnClock() : ScheduleMistake(ScheduleOracle.NeverEarly)
{
    public override bool CanShowIn(ClusterPlan plan) => base.CanShowIn(plan) && plan is { WrongClocks: 1, NodeCount: > 1 }
        && plan.Faults.Any(static fault => fault.Kind == FaultKind.ClockAhead);

    public override ScheduleContext Change(ScheduleContext right) =>
        right with { Clock = new(_ => Task.FromResult<EntryTimestamp?>(EntryTimestamp.From(right.Time.GetUtcNow())), right.Time) };
}

internal sealed class SchedulesAbortedRecords() : ScheduleMistake(ScheduleOracle.CommittedAreDelivered)
{
    public override bool CanShowIn(ClusterPlan plan) => base.CanShowIn(plan) && plan.Workloads.HasFlag(Workloads.Transactions);

    public override ScheduleContext Change(ScheduleContext right) => right with { Committed = right.Uncommitted };
}

internal sealed class CheckpointsBeforeTheCopy() : ScheduleMistake(ScheduleOracle.CheckpointFollowsCopy)
{
    public override ScheduleContext Change(ScheduleContext right) => right with
    {
        Append = async (topic, partition, records) =>
            right.Append(topic, partition, [records.First()]) is var append && topic.IsSchedule
                ? await append
                : new(new AppendedBatch(Offset.Zero, 1)),
    };
}

internal sealed class RepeatsScheduledBatches() : ScheduleMistake(ScheduleOracle.OnceAndInOrder)
{
    public override ScheduleContext Change(ScheduleContext right) => right with
    {
        Append = async (topic, partition, records) =>
        {
            Attempt<AppendedBatch> appended = await right.Append(topic, partition, records);
            return appended with { Value = appended.Value with { Count = 1 } };
        },
    };
}

/// <summary>A leader relies on its own metadata, and does not confirm its leadership with its replicas.</summary>
internal sealed class DeliversWithoutConfirmation() : ScheduleMistake(ScheduleOracle.FormerLeaderStops)
{
    public override bool CanShowIn(ClusterPlan plan) => ScheduleWorkload.CutsOffLeader(plan);

    public override ScheduleContext Change(ScheduleContext right) => right with { IsLed = static (_, _) => new(true) };
}

/// <summary>A backup takes the target's end offset from an earlier moment than the schedule topic's.</summary>
internal sealed class CutsTheTargetFirst() : ScheduleMistake(ScheduleOracle.CutLosesNoRecord);
