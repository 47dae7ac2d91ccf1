using System.Globalization;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Cluster.Schedules;

/// <summary>The configs of a schedule topic (docs/scheduling.md).</summary>
internal sealed record ScheduleSettings(TopicName Target, long DelayMs, long DelayMaxMs, TimeSpan Retention, bool IsPaused)
{
    public const long DelayMaxMsDefault = 7 * TimeSpan.MillisecondsPerDay;
    public const long RetentionMsDefault = TimeSpan.MillisecondsPerHour;
    public const long DurationMsMax = ScheduleNames.DurationMsMax;

    /// <summary>Returns null for any other topic.</summary>
    public static ScheduleSettings? Of(TopicConfiguration topic) => topic.Extra.ScheduleTarget is not { } target ? null : new(
        target,
        Duration(topic, ScheduleNames.Delay) ?? 0,
        Duration(topic, ScheduleNames.DelayMax) ?? DelayMaxMsDefault,
        TimeSpan.FromMilliseconds(Duration(topic, ScheduleNames.Retention) ?? RetentionMsDefault),
        topic.Extra.Find(ScheduleNames.Paused) == "true");

    /// <summary>Returns why the target cannot take scheduled records, or null.</summary>
    public string? FindTargetProblem(ClusterMetadata state) => state.FindTopic(Target) switch
    {
        null => $"the schedule's target {Target} does not exist: create it, or change {ScheduleNames.Target}",
        { IsMirror: true } => $"the schedule's target {Target} is a read-only mirror: promote it",
        { IsSchedule: true } or { IsInternal: true } =>
            $"the schedule's target {Target} is itself a schedule topic: set {ScheduleNames.Target} to an ordinary topic",
        _ => null,
    };

    /// <summary>Like the other overload, but also compares the partition counts, because a record keeps its partition number.</summary>
    public string? FindTargetProblem(ClusterMetadata state, int partitions) =>
        FindTargetProblem(state) ?? FindCountProblem(partitions, state.FindTopic(Target)!.Partitions.Length);

    public string? FindCountProblem(int partitions, int ofTarget) => partitions == ofTarget
        ? null
        : $"the schedule topic has a partition count of {partitions}, but its target {Target} has {ofTarget}: give both the same count";

    /// <summary>Returns why the due records of <paramref name="topic"/> stay pending, or null.</summary>
    public string? FindObstacle(ClusterMetadata state, TopicMetadata topic) =>
        topic.IsMirror ? "a mirror delivers nothing until it is promoted"
        : IsPaused ? $"the schedule is paused: set {ScheduleNames.Paused}=false"
        : FindTargetProblem(state, topic.Partitions.Length);

    /// <summary>Returns the faults of the records that later ones pass.</summary>
    public RecordFaults FindRejectedFaults(ClusterMetadata state)
    {
        bool needsKeys = state.FindTopic(Target) is { Configuration.Extra.IsCompacted: true };
        return needsKeys ? RecordFaults.NoSpace | RecordFaults.NoKey : RecordFaults.NoSpace;
    }

    private static long? Duration(TopicConfiguration topic, string name) =>
        long.TryParse(topic.Extra.Find(name), CultureInfo.InvariantCulture, out long ms) ? Math.Clamp(ms, 0, DurationMsMax) : null;
}
