using Walrus.Cluster.Queues;
using Walrus.Kafka.Groups;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Cluster.Coordinators;

/// <summary>The Kafka group coordinator for one partition of the group topic. It passes the members' sessions to its successor.</summary>
internal sealed class GroupCoordinator : Coordinator<GroupTable>
{
    private readonly SessionTransfer _sessions;
    private bool _awaitsSessions;

    /// <inheritdoc cref="Coordinator{TTable}(OwnedSegment, CoordinatorLog{TTable}, TimeProvider)"/>
    public GroupCoordinator(OwnedSegment segment, CoordinatorLog<GroupTable> log, SessionTransfer sessions, TimeProvider time)
        : base(segment, log, time)
    {
        _sessions = sessions;
        TimeSpan resumedAt = default;
        Update((table, now, _) =>
        {
            table.Resume(resumedAt = now);
            _awaitsSessions = table.Sessions(now).Any();
        });
        if (_awaitsSessions)
        {
            _ = ContinueSessionsAsync(resumedAt);
        }
    }

    /// <summary>Returns the state of all groups as log records.</summary>
    public IReadOnlyList<GroupRecord> Records() => Read(static (table, _) => table.Records().ToArray()) ?? [];

    /// <summary>Makes the members' sessions available to the next coordinator.</summary>
    public void PublishSessions() => Update((table, now, _) => OnStopping(table, now));

    /// <inheritdoc/>
    protected override void OnStopping(GroupTable table, TimeSpan now)
    {
        if (!_awaitsSessions)
        {
            _sessions.Publish(Segment, [.. table.Sessions(now)]);
        }
    }

    private async Task ContinueSessionsAsync(TimeSpan resumedAt)
    {
        MemberSession[] sessions = await _sessions.FetchAsync(Segment);
        Update((table, _, _) =>
        {
            _awaitsSessions = false;
            table.ContinueSessions(sessions, resumedAt);
        });
    }
}
