using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using GroupRecordCodec = Walrus.Kafka.Groups.GroupRecordCodec;
using GroupTable = Walrus.Kafka.Groups.GroupTable;

namespace Walrus.Broker.Node.KafkaGroups;

/// <summary>
/// Applies a request to the group table. Returns the response, or null if a later state change will complete it. <paramref name="asker"/>
/// identifies the pending request.
/// </summary>
internal delegate IKafkaResponse? GroupDecision(GroupTable table, TimeSpan now, GroupEffects effects, object asker);

/// <summary>
/// The Kafka group coordinator for one partition of the group topic. It persists the state machine's changes, and releases a response only
/// after all earlier changes are committed. If an append fails, the coordinator stops and its successor reloads the log.
/// </summary>
internal sealed class GroupCoordinator : ICoordinator<GroupLog>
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

    /// <summary>
    /// Starts from the loaded <paramref name="log"/>, whose snapshot must already be committed in <paramref name="segment"/>.
    /// </summary>
    public GroupCoordinator(OwnedSegment segment, GroupLog log, SessionTransfer sessions, TimeProvider time)
    {
        _segment = segment;
        _log = log;
        _time = time;
        _sessions = sessions;
        _timer = time.CreateTimer(
            static state => ((GroupCoordinator)state!).Advance(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        TimeSpan now = Now(time);
        log.Table.Resume(now);
        _awaitsSessions = log.Table.Sessions(now).Any();
        Schedule();
        _ = _awaitsSessions ? ContinueSessionsAsync(now) : null;
    }

    /// <summary>The segment of the group log that this coordinator writes.</summary>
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

    /// <summary>The monotonic time that is passed to the group state machine.</summary>
    public static TimeSpan Now(TimeProvider time) => time.GetElapsedTime(0);

    /// <summary>
    /// Applies a request and returns its response once the changes are committed. Returns null if the coordinator stops first.
    /// </summary>
    public Task<IKafkaResponse?> AskAsync(GroupDecision decide)
    {
        TaskCompletionSource<IKafkaResponse?> asker = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_isOver)
            {
                return Task.FromResult<IKafkaResponse?>(null);
            }

            _log.Waiting.Add(asker);
            GroupEffects effects = new();
            if (decide(_log.Table, Now(_time), effects, asker) is { } response)
            {
                effects.Answer(asker, response);
            }

            Perform(effects);
        }

        return asker.Task;
    }

    /// <summary>Returns the committed offsets of all groups.</summary>
    public IReadOnlyList<PositionsStored> Positions() => [.. Records().OfType<PositionsStored>()];

    /// <summary>Returns the state of all groups as log records.</summary>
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
    public GroupLog? TryTransferState(Offset end)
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

    /// <summary>Does nothing, because the coordinator's own timer expires groups.</summary>
    public void Sweep()
    {
    }

    /// <summary>Stops the coordinator. Pending requests get NOT_COORDINATOR, unless a local successor has taken over the state.</summary>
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

    /// <summary>
    /// Carries out the effects of a group state change. Must run under the lock, so that records are appended in the order of the changes.
    /// </summary>
    private void Perform(GroupEffects effects)
    {
        foreach (GroupRecord record in effects.Records)
        {
            _inFlight++;
            byte[] entry = new GroupEnvelope(GroupEntryKind.Change, _segment.Number, 0, GroupRecordCodec.Encode(record)).Encode();
            _stored = StoreAsync(_stored, _segment.AppendAsync(entry));
        }

        foreach ((object asker, IKafkaResponse response) in effects.Answers)
        {
            TaskCompletionSource<IKafkaResponse?> request = (TaskCompletionSource<IKafkaResponse?>)asker;
            _log.Waiting.Remove(request);
            _ = RespondAsync(_stored, request, response);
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

    private async Task RespondAsync(Task stored, TaskCompletionSource<IKafkaResponse?> asker, IKafkaResponse response)
    {
        await stored.Quietly();
        lock (_gate)
        {
            asker.TrySetResult(_isBroken && !_isHandedOn ? null : response);
        }
    }
}
