using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using GroupRecordCodec = Walrus.Kafka.Groups.GroupRecordCodec;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Broker.Node.KafkaGroups;

/// <summary>Decides about a request. Null when the answer comes with a later decision, to the same asker.</summary>
/// <param name="table">The groups.</param>
/// <param name="now">The time.</param>
/// <param name="effects">Gets what follows.</param>
/// <param name="asker">Stands for the request.</param>
internal delegate IKafkaAnswer? GroupDecision(GroupTable table, TimeSpan now, GroupEffects effects, object asker);

/// <summary>
/// Coordinates the groups of one partition while this node leads it: carries out what the table of groups decides. An answer leaves when everything that was
/// decided before it is acknowledged; when one record is not, what the log says is unknown here, and the next coordinator reads it.
/// </summary>
internal sealed class GroupCoordinator : IPartitionOwner<GroupLog>
{
    private readonly Lock _gate = new();
    private readonly OwnedSegment _segment;
    private readonly GroupLog _log;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly SessionTransfer _sessions;
    private Task _stored = Task.CompletedTask;
    private int _inFlight;
    private bool _awaitsSessions;
    private bool _isBroken;
    private bool _isHandedOn;
    private bool _isOver;

    /// <summary>A coordinator by what <paramref name="log"/> says, whose snapshot is acknowledged in <paramref name="segment"/>.</summary>
    public GroupCoordinator(OwnedSegment segment, GroupLog log, SessionTransfer sessions, TimeProvider time)
    {
        _segment = segment;
        _log = log;
        _time = time;
        _sessions = sessions;
        _timer = time.CreateTimer(static state => ((GroupCoordinator)state!).Advance(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        TimeSpan now = Now(time);
        log.Table.Resume(now);
        _awaitsSessions = log.Table.Sessions(now).Any();
        Schedule();
        _ = _awaitsSessions ? ContinueSessionsAsync(now) : null;
    }

    /// <summary>The segment of the group log that it writes.</summary>
    public OwnedSegment Segment => _segment;

    /// <inheritdoc/>
    public bool IsBroken
    {
        get
        {
            lock (_gate)
            {
                return _isBroken;
            }
        }
    }

    /// <summary>The clock of the tables.</summary>
    public static TimeSpan Now(TimeProvider time) => time.GetElapsedTime(0);

    /// <summary>Decides, and completes with the answer when it may be told; with null when this is over before that.</summary>
    public Task<IKafkaAnswer?> AskAsync(GroupDecision decide)
    {
        TaskCompletionSource<IKafkaAnswer?> asker = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_isOver)
            {
                return Task.FromResult<IKafkaAnswer?>(null);
            }

            _log.Waiting.Add(asker);
            GroupEffects effects = new();
            if (decide(_log.Table, Now(_time), effects, asker) is { } answer)
            {
                effects.Answer(asker, answer);
            }

            Perform(effects);
        }

        return asker.Task;
    }

    /// <summary>What its groups have committed.</summary>
    public IReadOnlyList<PositionsStored> Positions() => [.. Records().OfType<PositionsStored>()];

    /// <summary>Its groups as their log would have them.</summary>
    public IReadOnlyList<GroupRecord> Records()
    {
        lock (_gate)
        {
            return [.. _log.Table.Records()];
        }
    }

    /// <summary>Makes the members' sessions available to the next coordinator.</summary>
    public void PublishSessions()
    {
        lock (_gate)
        {
            if (!_isOver && !_awaitsSessions)
            {
                _sessions.Publish(_segment, [.. _log.Table.Sessions(Now(_time))]);
            }
        }
    }

    /// <inheritdoc cref="GroupTable.Resume(string, TimeSpan)"/>
    public void RestartSessions(string group)
    {
        lock (_gate)
        {
            if (!_isOver)
            {
                _log.Table.Resume(group, Now(_time));
            }
        }
    }

    /// <inheritdoc/>
    public GroupLog? TryHandOn(Offset end)
    {
        lock (_gate)
        {
            if (_isBroken || _inFlight > 0 || _segment.AcknowledgedEnd != end)
            {
                return null;
            }

            PublishSessions();
            _isBroken = _isOver = _isHandedOn = true;
            return _log;
        }
    }

    /// <summary>Nothing to do: groups go when their time has come.</summary>
    public void Sweep()
    {
    }

    /// <summary>Decides nothing more. Members that wait are told to look for the next coordinator, unless that is this node.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            PublishSessions();
            _isOver = true;
            if (!_isHandedOn)
            {
                _log.Abandon();
            }
        }

        _timer.Dispose();
    }

    private async Task ContinueSessionsAsync(TimeSpan resumedAt)
    {
        MemberSession[] sessions = await _sessions.FetchAsync(_segment);
        lock (_gate)
        {
            if (!_isOver)
            {
                _awaitsSessions = false;
                _log.Table.ContinueSessions(sessions, resumedAt);
                Schedule();
            }
        }
    }

    private void Advance()
    {
        lock (_gate)
        {
            if (!_isOver)
            {
                GroupEffects effects = new();
                _log.Table.Advance(Now(_time), effects);
                Perform(effects);
            }
        }
    }

    /// <summary>Under the lock, so that records are appended in the order of decisions.</summary>
    private void Perform(GroupEffects effects)
    {
        foreach (GroupRecord record in effects.Records)
        {
            _inFlight++;
            byte[] entry = new GroupEnvelope(GroupEntryKind.Change, _segment.Number, 0, GroupRecordCodec.Encode(record)).Encode();
            _stored = StoreAsync(_stored, _segment.AppendAsync(entry));
        }

        foreach ((object asker, IKafkaAnswer answer) in effects.Answers)
        {
            TaskCompletionSource<IKafkaAnswer?> request = (TaskCompletionSource<IKafkaAnswer?>)asker;
            _log.Waiting.Remove(request);
            _ = AnswerAsync(_stored, request, answer);
        }

        Schedule();
    }

    private void Schedule()
    {
        if (!_isOver && _log.Table.NextDeadline is { } due)
        {
            TimeSpan left = due - Now(_time);
            _timer.Change(left > TimeSpan.Zero ? left : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }
    }

    private async Task StoreAsync(Task before, ValueTask<AppendOutcome> append)
    {
        await before;
        bool isHere = false;
        try
        {
            AppendOutcome outcome = await append;
            isHere = _segment.TryAcknowledge(outcome);
        }
        finally
        {
            lock (_gate)
            {
                _inFlight--;
                _isBroken |= !isHere;
            }

            if (!isHere)
            {
                Dispose();
            }
        }
    }

    private async Task AnswerAsync(Task stored, TaskCompletionSource<IKafkaAnswer?> asker, IKafkaAnswer answer)
    {
        await stored.Quietly();
        lock (_gate)
        {
            asker.TrySetResult(_isBroken && !_isHandedOn ? null : answer);
        }
    }
}
