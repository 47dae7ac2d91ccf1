using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Watches the schedulers' appends for the invariants of docs/internals/decisions/0059-scheduled-delivery.md. A record's value is unique.
/// </summary>
internal sealed class ScheduleOracle(ClusterWorld world)
{
    public const string NeverEarly = nameof(NeverEarly);
    public const string CommittedAreDelivered = nameof(CommittedAreDelivered);
    public const string CheckpointFollowsCopy = nameof(CheckpointFollowsCopy);
    public const string OnceAndInOrder = nameof(OnceAndInOrder);
    public const string CutLosesNoRecord = nameof(CutLosesNoRecord);
    public const string FormerLeaderStops = nameof(FormerLeaderStops);

    private readonly HashSet<string> _copied = [];

    /// <summary>When each former leader of the schedule topic was replaced. A node that leads it again has no entry.</summary>
    private readonly Dictionary<NodeIncarnation, long> _replacedAt = [];
    private NodeIncarnation? _leader;

    /// <summary>The records whose producers know that they are committed.</summary>
    public List<Entry> Committed { get; } = [];

    /// <summary>The records that are aborted, or are in the paused topic.</summary>
    public HashSet<string> Forbidden { get; } = [];

    public long Now => world.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>How early a record may be. Null if a majority of the clocks can be wrong.</summary>
    private long? ToleranceMs => world.Plan switch
    {
        { WrongClocks: 0 } => 0,
        { HasMemberChanges: false } plan when 2 * plan.WrongClocks < plan.NodeCount => ScheduleClock.ToleranceMs,
        _ => null,
    };

    public static string IdOf(Entry record) => Encoding.UTF8.GetString(record.Value.Span);

    /// <summary>Half of the seeds have memory for only two records, so that blocks are read again.</summary>
    public ScheduleContext Observe(ScheduleContext context) => context with
    {
        Memory = world.Plan.Seed / 16 % 2 == 0 ? context.Memory : new(new StateBudget("", 1_500, NullLogger.Instance)),
        Append = async (topic, partition, records) =>
        {
            Entry[] all = [.. records];
            Array.ForEach(all, topic.IsSchedule ? CheckCheckpoint : CheckCopy);
            if (!topic.IsSchedule)
            {
                CheckLeader(context.View.Own, all[^1]);
            }

            Attempt<AppendedBatch> appended = await context.Append(topic, partition, all);
            _copied.UnionWith(all.Take(appended.Error is null ? appended.Value.Count : 0).Select(IdOf));
            return appended;
        },
    };

    public void NoteLeader(ClusterMetadata state)
    {
        if (state.FindTopic(ScheduleWorkload.Later)?.Partitions[0].Last.Leader is not { } leader || leader == _leader)
        {
            return;
        }

        if (_leader is { } former)
        {
            _replacedAt[former] = Now;
        }

        _replacedAt.Remove(leader);
        _leader = leader;
    }

    /// <summary>A record that fell due after a leader was replaced cannot have been in flight on that leader.</summary>
    private void CheckLeader(NodeIncarnation sender, Entry latest)
    {
        if (_replacedAt.TryGetValue(sender, out long replacedAt))
        {
            long? afterMs = ScheduledRecords.TimeIn(latest.FindHeader(ScheduleNames.DeliverAtHeader)) - replacedAt;
            string violation = $"{sender} delivers record {IdOf(latest)}, which fell due {afterMs} ms after it was replaced.";
            Demand(!(afterMs > ToleranceMs), FormerLeaderStops, violation);
        }
    }

    private void CheckCopy(Entry copy)
    {
        long? earlyMs = ScheduledRecords.TimeIn(copy.FindHeader(ScheduleNames.DeliverAtHeader)) - Now;
        Demand(!(earlyMs > ToleranceMs), NeverEarly, $"record {IdOf(copy)} is {earlyMs} ms early.");
        Demand(!Forbidden.Contains(IdOf(copy)), CommittedAreDelivered, $"record {IdOf(copy)} is aborted or paused.");
    }

    private void CheckCheckpoint(Entry checkpoint)
    {
        ScheduleProgress progress = ScheduleProgress.TryRead(checkpoint with { Offset = new Offset(long.MaxValue) })!;
        string? lost = Committed.Where(record => !progress.IsPending(record)).Select(IdOf).FirstOrDefault(id => !_copied.Contains(id));
        Demand(lost is null, CheckpointFollowsCopy, $"checkpoint {IdOf(checkpoint)} covers record {lost}, which has no copy.");
    }

    private void Demand(bool holds, string rule, string otherwise)
    {
        if (!holds)
        {
            world.Loop.Fail(new ClusterViolationException(rule, otherwise));
        }
    }
}
