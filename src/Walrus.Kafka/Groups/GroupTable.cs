using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Groups;

/// <summary>
/// The state machine of one group coordinator: all its groups and their committed offsets. It does no I/O and reports its output through
/// <see cref="CoordinatorEffects"/>. Not thread-safe.
/// </summary>
/// <param name="firstDelay">The initial rebalance delay of an empty group.</param>
/// <param name="newId">Generates the unique suffix of a member ID.</param>
public sealed partial class GroupTable(TimeSpan firstDelay, Func<Guid> newId) : ICoordinatorTable
{
    private readonly Dictionary<string, GroupEntry> _groups = new(StringComparer.Ordinal);
    private readonly PriorityQueue<string, TimeSpan> _due = new();

    /// <summary>Returns the cluster's current topics, from which KIP-848 groups compute their assignments.</summary>
    public Func<TopicCatalog> Topics { get; init; } = static () => TopicCatalog.Empty;

    /// <summary>The heartbeat interval of KIP-848 groups that do not configure their own.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = KafkaLimits.ConsumerHeartbeatInterval;

    /// <summary>Limits the memory of the groups. Replay does not use it.</summary>
    public GrowthCheck MayGrow { get; init; } = static (_, _, _) => true;

    /// <inheritdoc/>
    public long Bytes { get; private set; }

    /// <inheritdoc/>
    public long TransientBytes { get; private set; }

    /// <summary>The number of groups.</summary>
    public int Count => _groups.Count;

    /// <inheritdoc/>
    public TimeSpan? NextDeadline => Count == 0 ? null : _due.TryPeek(out _, out TimeSpan due) && due < _checkAt ? due : _checkAt;

    /// <inheritdoc/>
    public bool TryApply(ReadOnlyMemory<byte> record, TimeSpan now)
    {
        GroupRecord? decoded = GroupRecordCodec.Decode(record);
        if (decoded is not null)
        {
            Apply(decoded, now);
        }

        return decoded is not null;
    }

    /// <summary>Applies a record of the group log.</summary>
    public void Apply(GroupRecord record, TimeSpan now)
    {
        switch (record)
        {
            case GroupTimePassed passed:
                _clock.Replay(passed.Elapsed, now);
                break;
            case GroupForgotten:
                Forget(record.Group);
                break;
            case PositionsForgotten forgotten:
                Forget(forgotten);
                break;
            default:
                Apply(record, FindOrAdd(record.Group, now), now);
                break;
        }
    }

    /// <summary>Returns each group's last completed generation and its committed offsets.</summary>
    public IEnumerable<GroupRecord> Snapshot()
    {
        long budget = KafkaLimits.SnapshotMemberBytesMax;
        foreach (GroupRecord record in Records())
        {
            if (record is ConsumerGroupChanged consumers)
            {
                long bytes = consumers.Members.Sum(static member => member.Bytes());
                yield return consumers with { Members = [] };
                foreach (ConsumerMember member in bytes <= budget ? consumers.Members : [])
                {
                    yield return consumers with { Members = [member] };
                }

                budget -= bytes <= budget ? bytes : 0;
                continue;
            }

            if (record is ShareGroupChanged share)
            {
                long bytes = share.Members.Sum(GroupMemory.Of);
                yield return share with { Members = [] };
                foreach (ShareMember member in bytes <= budget ? share.Members : [])
                {
                    yield return share with { Members = [member] };
                }

                budget -= bytes <= budget ? bytes : 0;
                continue;
            }

            GroupStored? group = (record as GroupStored)?.Within(Math.Min(budget, KafkaLimits.GroupRecordBytesMax));
            budget -= group?.MemberBytes() ?? 0;
            yield return group ?? record;
        }
    }

    /// <inheritdoc/>
    IEnumerable<ICoordinatorRecord> ICoordinatorTable.Snapshot() => Snapshot()
        .Concat(_groups.Values.SelectMany(static entry => entry.Transactions?.Records(entry.Name) ?? []))
        .Concat(_groups.Values.Select(entry => IdleTimesOf(entry, _clock.Logged)));

    /// <summary>
    /// Returns the state and offsets of all groups, for monitoring. It includes all members, whereas <see cref="Snapshot"/> drops members
    /// to stay within its size limit.
    /// </summary>
    public IEnumerable<GroupRecord> Records()
    {
        foreach ((string name, GroupEntry entry) in _groups)
        {
            yield return entry.Consumer is { } consumers
                ? new ConsumerGroupChanged(name, consumers.Epoch, [], [.. consumers.Members])
                : entry.Share?.Stored ?? (GroupRecord)entry.Group.Stored;
            if (entry.Settings != default)
            {
                yield return new GroupConfigured(name, entry.Settings);
            }

            foreach (KeyValuePair<PositionKey, GroupPosition>[] piece in entry.Positions.Chunk(KafkaLimits.PositionsInRecordMax))
            {
                yield return new PositionsStored(name, piece);
            }
        }
    }

    /// <summary>Removes the committed offsets of deleted topics.</summary>
    public void ForgetTopics(Func<TopicId, bool> isGone)
    {
        foreach (GroupEntry entry in _groups.Values)
        {
            PositionKey[] gone = [.. entry.Positions.Keys.Where(key => isGone(key.Topic))];
            if (gone.Length > 0)
            {
                entry.RemovePositions(gone);
                Refresh(entry);
            }
        }
    }

    /// <summary>Restarts all session timeouts, because heartbeats could not be processed while the log was loading.</summary>
    public void Resume(TimeSpan now)
    {
        foreach (GroupEntry entry in _groups.Values)
        {
            entry.Members.Resume(now);
            Touch(entry, now);
        }
    }

    /// <summary>Restarts one group's session timeouts, because its heartbeats had to be rejected during a quorum outage.</summary>
    public void Resume(string group, TimeSpan now) => _groups.GetValueOrDefault(group)?.Members.Resume(now);

    /// <summary>
    /// Returns the remaining session time of every member, for transfer to the next coordinator when the group log rolls over.
    /// </summary>
    public IEnumerable<MemberSession> Sessions(TimeSpan now) => _groups.Values.SelectMany(entry => entry.Members.Sessions(now));

    /// <summary>
    /// Applies the members' remaining session times from the previous coordinator. They count from <paramref name="resumedAt"/>, the time
    /// that was passed to <see cref="Resume(TimeSpan)"/>.
    /// </summary>
    public void ContinueSessions(IEnumerable<MemberSession> sessions, TimeSpan resumedAt)
    {
        foreach (MemberSession session in sessions)
        {
            if (_groups.TryGetValue(session.Group, out GroupEntry? entry))
            {
                entry.Members.ContinueSession(session, resumedAt);
                Refresh(entry);
            }
        }
    }

    /// <summary>Processes expired sessions, rebalance timeouts and offset retention in all groups.</summary>
    public void Advance(TimeSpan now, CoordinatorEffects effects)
    {
        while (_due.TryPeek(out string? name, out TimeSpan due) && due <= now)
        {
            _due.Dequeue();
            if (!_groups.TryGetValue(name, out GroupEntry? entry) || due != entry.Due)
            {
                continue; // The timer was rescheduled or cancelled.
            }

            entry.Due = TimeSpan.MaxValue;
            MarkActive(entry, now);
            entry.Members.Advance(now, effects);
            DowngradeIfDue(entry, now, effects);
            Touch(entry, now);
        }

        if (_checkAt <= now)
        {
            CheckExpiry(now, effects);
        }
    }

    private void Apply(GroupRecord record, GroupEntry entry, TimeSpan now)
    {
        TimeSpan reading = entry.ActiveAt = _clock.Read(now);
        switch (record)
        {
            case GroupStored stored:
                entry.Consumer = null;
                entry.Group.Restore(stored, now);
                break;
            case ConsumerGroupChanged changed:
                UseConsumerProtocol(entry).Apply(changed, now);
                break;
            case ShareGroupChanged changed:
                UseShareProtocol(entry).Apply(changed, now);
                break;
            case GroupConfigured configured:
                entry.Settings = configured.Settings;
                entry.Consumer?.Settings = configured.Settings;
                break;
            case PositionsStored stored:
                foreach ((PositionKey key, GroupPosition position) in stored.Positions)
                {
                    entry.SetPosition(key, position);
                    entry.Transactions?.Supersede(key);
                }

                break;
            case PositionsStaged staged:
                (entry.Transactions ??= new()).Stage(staged, reading);
                break;
            case TransactionEnded ended:
                foreach ((PositionKey key, GroupPosition position) in (entry.Transactions ??= new()).End(ended, reading))
                {
                    entry.SetPosition(key, position);
                }

                break;
            case GroupIdle idle:
                RestoreIdleTimes(entry, idle, reading);
                break;
        }

        Refresh(entry);
    }

    /// <summary>Whether the group exists, or may be created with <paramref name="bytes"/> of content.</summary>
    private bool HasRoomFor(string group, long bytes = 0) => _groups.ContainsKey(group)
        || (_groups.Count < KafkaLimits.GroupsPerCoordinatorMax && MayGrow(GroupEntry.BytesOfNew(group) + bytes, ownerBytes: 0));

    private GroupEntry FindOrAdd(string group, TimeSpan now)
    {
        if (!_groups.TryGetValue(group, out GroupEntry? entry))
        {
            entry = new GroupEntry(group, firstDelay, newId, MayGrow) { ActiveAt = _clock.Read(now) };
            _groups.Add(group, entry);
        }

        return entry;
    }

    private void Forget(PositionsForgotten record)
    {
        if (_groups.TryGetValue(record.Group, out GroupEntry? entry))
        {
            entry.RemovePositions(record.Positions);
            foreach (PositionKey key in record.Positions)
            {
                entry.Transactions?.Supersede(key);
            }

            Refresh(entry);
        }
    }

    private void Forget(string group)
    {
        if (_groups.Remove(group, out GroupEntry? entry))
        {
            Resize(entry, default);
        }

        // Rebuild the queue when most of its timers belong to deleted groups.
        if (_due.Count > 2 * _groups.Count)
        {
            _due.Clear();
            _due.EnqueueRange(from kept in _groups.Values where kept.Due != TimeSpan.MaxValue select (kept.Name, kept.Due));
            _due.TrimExcess();
        }
    }

    private void Touch(GroupEntry entry, TimeSpan now)
    {
        MarkActive(entry, now);
        Refresh(entry);
    }

    /// <summary>Offset retention starts when the last member leaves.</summary>
    private void MarkActive(GroupEntry entry, TimeSpan now)
    {
        if (entry.Members.HasMembers)
        {
            entry.ActiveAt = _clock.Read(now);
        }
    }

    private void Resize(GroupEntry entry, (long Bytes, long TransientBytes) size)
    {
        Bytes += size.Bytes - entry.Counted.Bytes;
        TransientBytes += size.TransientBytes - entry.Counted.TransientBytes;
        entry.Counted = size;
    }

    /// <summary>Updates a group's size and timer after a change.</summary>
    private void Refresh(GroupEntry entry)
    {
        Resize(entry, entry.Measure());
        if (entry.Members.NextDeadline is { } next && next < entry.Due)
        {
            entry.Due = next;
            _due.Enqueue(entry.Name, next);
        }
    }
}
