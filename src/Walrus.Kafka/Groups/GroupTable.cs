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
    private readonly Dictionary<string, Entry> _groups = new(StringComparer.Ordinal);
    private readonly PriorityQueue<Entry, TimeSpan> _due = new();

    /// <summary>Returns the cluster's current topics, from which KIP-848 groups compute their assignments.</summary>
    public Func<TopicCatalog> Topics { get; init; } = static () => TopicCatalog.Empty;

    /// <summary>The heartbeat interval of KIP-848 groups that do not configure their own.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = KafkaLimits.ConsumerHeartbeatInterval;

    /// <summary>The number of groups.</summary>
    public int Count => _groups.Count;

    /// <inheritdoc/>
    public TimeSpan? NextDeadline => _due.TryPeek(out _, out TimeSpan due) ? due : null;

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
        if (record is GroupForgotten)
        {
            Forget(record.Group);
            return;
        }

        Entry entry = FindOrAdd(record.Group, now);
        switch (record)
        {
            case GroupStored stored:
                entry.Consumer = null;
                entry.Group.Restore(stored, now);
                break;
            case ConsumerGroupChanged changed:
                UseConsumerProtocol(entry).Apply(changed, now);
                break;
            case GroupConfigured configured:
                entry.Settings = configured.Settings;
                entry.Consumer?.Settings = configured.Settings;
                break;
            case PositionsStored stored:
                foreach ((PositionKey key, GroupPosition position) in stored.Positions)
                {
                    entry.Positions[key] = position;
                    entry.Transactions?.Supersede(key);
                }

                break;
            case PositionsStaged staged:
                (entry.Transactions ??= new()).Stage(staged, now);
                break;
            case TransactionEnded ended:
                entry.ExpiresAt = now + KafkaLimits.OffsetsRetention;
                foreach ((PositionKey key, GroupPosition position) in (entry.Transactions ??= new()).End(ended, now))
                {
                    entry.Positions[key] = position;
                }

                break;
            case PositionsForgotten forgotten:
                foreach (PositionKey key in forgotten.Positions)
                {
                    entry.Positions.Remove(key);
                    entry.Transactions?.Supersede(key);
                }

                break;
        }

        Schedule(entry);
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

            GroupStored? group = (record as GroupStored)?.Within(Math.Min(budget, KafkaLimits.GroupRecordBytesMax));
            budget -= group?.MemberBytes() ?? 0;
            yield return group ?? record;
        }
    }

    /// <inheritdoc/>
    IEnumerable<ICoordinatorRecord> ICoordinatorTable.Snapshot() =>
        Snapshot().Concat(_groups.Values.SelectMany(static entry => entry.Transactions?.Records(entry.Name) ?? []));

    /// <summary>
    /// Returns the state and offsets of all groups, for monitoring. It includes all members, whereas <see cref="Snapshot"/> drops members
    /// to stay within its size limit.
    /// </summary>
    public IEnumerable<GroupRecord> Records()
    {
        foreach ((string name, Entry entry) in _groups)
        {
            yield return entry.Consumer is { } consumers
                ? new ConsumerGroupChanged(name, consumers.Epoch, [], [.. consumers.Members]) : entry.Group.Stored;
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
        foreach (Entry entry in _groups.Values.ToArray())
        {
            PositionKey[] gone = [.. entry.Positions.Keys.Where(key => isGone(key.Topic))];
            foreach (PositionKey key in gone)
            {
                entry.Positions.Remove(key);
            }
        }
    }

    /// <summary>Restarts all session timeouts, because heartbeats could not be processed while the log was loading.</summary>
    public void Resume(TimeSpan now)
    {
        foreach (Entry entry in _groups.Values)
        {
            entry.Members.Resume(now);
            Schedule(entry);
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
            if (_groups.TryGetValue(session.Group, out Entry? entry))
            {
                entry.Members.ContinueSession(session, resumedAt);
                Schedule(entry);
            }
        }
    }

    /// <summary>Processes expired sessions, rebalance timeouts and offset retention in all groups.</summary>
    public void Advance(TimeSpan now, CoordinatorEffects effects)
    {
        while (_due.TryPeek(out Entry? entry, out TimeSpan due) && due <= now)
        {
            _due.Dequeue();
            if (due != entry.Due)
            {
                continue; // The timer was rescheduled or cancelled.
            }

            entry.Due = TimeSpan.MaxValue;
            entry.Members.Advance(now, effects);
            DowngradeIfDue(entry, now, effects);
            entry.ExpiresAt = entry.Transactions?.HasPending == true ? now + KafkaLimits.OffsetsRetention : entry.ExpiresAt;
            if (!entry.Members.HasMembers && entry.ExpiresAt <= now)
            {
                Forget(entry.Name);
                effects.Records.Add(new GroupForgotten(entry.Name));
                continue;
            }

            Touch(entry, now);
        }
    }

    private Entry FindOrAdd(string group, TimeSpan now)
    {
        if (!_groups.TryGetValue(group, out Entry? entry))
        {
            entry = new Entry(group, new ClassicGroup(group, firstDelay, newId)) { ExpiresAt = now + KafkaLimits.OffsetsRetention };
            _groups.Add(group, entry);
        }

        return entry;
    }

    /// <summary>Removes a group and cancels its timer, which must not act on a later group of the same name.</summary>
    private void Forget(string group)
    {
        if (_groups.Remove(group, out Entry? entry))
        {
            entry.Due = TimeSpan.MaxValue;
        }

        // A cancelled timer stays queued until its deadline, and would keep its deleted group in memory for days. Rebuild the queue when
        // most of its timers are stale.
        if (_due.Count > 2 * _groups.Count)
        {
            _due.Clear();
            _due.EnqueueRange(_groups.Values.Where(static kept => kept.Due != TimeSpan.MaxValue).Select(static kept => (kept, kept.Due)));
        }
    }

    /// <summary>Reschedules a group after activity. Offset retention starts when its last member leaves.</summary>
    private void Touch(Entry entry, TimeSpan now)
    {
        if (entry.Members.HasMembers || entry.HadMembers)
        {
            entry.ExpiresAt = now + KafkaLimits.OffsetsRetention;
            entry.HadMembers = entry.Members.HasMembers;
        }

        Schedule(entry);
    }

    private void Schedule(Entry entry)
    {
        TimeSpan next = entry.Members.HasMembers ? entry.Members.NextDeadline ?? TimeSpan.MaxValue : entry.ExpiresAt;
        if (entry.Members.NextDeadline is { } deadline && deadline < next)
        {
            next = deadline;
        }

        if (next < entry.Due)
        {
            entry.Due = next;
            _due.Enqueue(entry, next);
        }
    }

    private sealed class Entry(string name, ClassicGroup group)
    {
        public string Name => name;

        /// <summary>The state of a classic-protocol group. It has no members while <see cref="Consumer"/> is set.</summary>
        public ClassicGroup Group { get; set; } = group;

        /// <summary>The state of a KIP-848 group. Null if the group uses the classic protocol.</summary>
        public ConsumerGroup? Consumer { get; set; }

        public IGroupMembership Members => Consumer ?? (IGroupMembership)Group;

        public GroupSettings Settings { get; set; }

        public Dictionary<PositionKey, GroupPosition> Positions { get; } = [];

        /// <summary>The group's transactional offset commits. Null until a transaction involves the group.</summary>
        public GroupTransactions? Transactions { get; set; }

        /// <summary>The time at which an empty group expires.</summary>
        public TimeSpan ExpiresAt { get; set; }

        public bool HadMembers { get; set; }

        /// <summary>The deadline of the group's current timer. Queue items with another deadline are stale.</summary>
        public TimeSpan Due { get; set; } = TimeSpan.MaxValue;
    }
}
