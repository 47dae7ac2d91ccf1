namespace Walrus.Kafka.Groups;

/// <summary>What a group does.</summary>
internal enum GroupPhase
{
    /// <summary>It has no members, perhaps positions.</summary>
    Empty,

    /// <summary>It waits for its members to join.</summary>
    PreparingRebalance,

    /// <summary>All have joined; it waits for the leader's assignments.</summary>
    CompletingRebalance,

    /// <summary>Every member knows what it reads.</summary>
    Stable,
}

/// <summary>
/// A group whose members share out partitions among themselves (Kafka's classic protocol): the coordinator only counts generations, hands the leader the list
/// of members and hands out what the leader assigns. Pure: requests and time come in, answers and records go out.
/// </summary>
internal sealed partial class ClassicGroup(string name, TimeSpan firstDelay, Func<Guid> newId)
{
    private readonly Dictionary<string, GroupMember> _members = [];

    // Ids that were given out with "join again with this one", and until when they hold.
    private readonly Dictionary<string, TimeSpan> _expected = [];

    // When the phase ends though members are missing.
    private TimeSpan _phaseEnds;

    // The first balance of an empty group waits for more members, but no longer than this.
    private TimeSpan? _firstBalanceEndsLatest;
    private string? _leader;

    /// <summary>What it does now.</summary>
    public GroupPhase Phase { get; private set; }

    /// <summary>Such as <c>consumer</c>; empty before the first member.</summary>
    public string ProtocolType { get; private set; } = "";

    /// <summary>Counts its balances.</summary>
    public int Generation { get; private set; }

    /// <summary>What its members share out partitions by; null without members.</summary>
    public string? Protocol { get; private set; }

    /// <summary>True while a member takes part or was asked to join.</summary>
    public bool HasMembers => _members.Count > 0;

    /// <summary>The last completed generation. A rebalance in progress is never stored, because it would load as stable.</summary>
    public GroupStored Stored { get; private set; } = new(name, "", 0, null, null, []);

    /// <summary>All members.</summary>
    public IReadOnlyCollection<GroupMember> Members => _members.Values;

    /// <summary>When <see cref="Advance"/> has something to do; null when time changes nothing.</summary>
    public TimeSpan? NextDeadline
    {
        get
        {
            TimeSpan next = Phase is GroupPhase.PreparingRebalance or GroupPhase.CompletingRebalance ? _phaseEnds : TimeSpan.MaxValue;
            foreach (GroupMember member in _members.Values)
            {
                next = member.IsWaiting || member.SilentUntil > next ? next : member.SilentUntil;
            }

            foreach (TimeSpan until in _expected.Values)
            {
                next = until < next ? until : next;
            }

            return next == TimeSpan.MaxValue ? null : next;
        }
    }

    /// <summary>The group as the log has it. Every member has one session time to say something.</summary>
    public void Restore(GroupStored stored, TimeSpan now)
    {
        _members.Clear();
        Stored = stored;
        Generation = stored.Generation;
        ProtocolType = stored.ProtocolType;
        Protocol = stored.Protocol;
        _leader = stored.Leader;
        Phase = stored.Members.Count == 0 ? GroupPhase.Empty : GroupPhase.Stable;
        foreach (StoredMember member in stored.Members)
        {
            _members[member.Id] = new GroupMember(member.Id, member.InstanceId, member.Client)
            {
                SessionTimeout = member.SessionTimeout,
                RebalanceTimeout = member.RebalanceTimeout,
                Protocols = stored.Protocol is { } protocol ? [new GroupProtocol(protocol, member.Metadata)] : [],
                Assignment = member.Assignment,
                SilentUntil = now + member.SessionTimeout,
            };
        }
    }

    /// <summary>Gives every member a whole session.</summary>
    public void Resume(TimeSpan now)
    {
        foreach (GroupMember member in _members.Values)
        {
            member.SilentUntil = now + member.SessionTimeout;
        }
    }

    /// <summary>The sessions that are running, and those of stored members that have been removed.</summary>
    public IEnumerable<MemberSession> Sessions(TimeSpan now) =>
    [
        .. _members.Values.Where(static member => !member.IsWaiting)
            .Select(member => new MemberSession(name, member.Id, member.SilentUntil - Earlier(now, member.SilentUntil))),
        .. Stored.Members.Where(member => !_members.ContainsKey(member.Id))
            .Select(member => new MemberSession(name, member.Id, TimeSpan.Zero)),
    ];

    /// <summary>Shortens the session that <see cref="Resume"/> granted, unless the member has renewed it since.</summary>
    public void ContinueSession(in MemberSession session, TimeSpan resumedAt)
    {
        if (_members.TryGetValue(session.MemberId, out GroupMember? member) && member.SilentUntil == resumedAt + member.SessionTimeout)
        {
            member.SilentUntil = Earlier(member.SilentUntil, resumedAt + session.Remaining);
        }
    }

    /// <summary>A member says that it is alive.</summary>
    public KafkaError Heartbeat(in MemberReference reference, TimeSpan now)
    {
        if (Find(reference, out GroupMember? member) is var error and not KafkaError.None)
        {
            return error;
        }

        if (reference.Generation != Generation)
        {
            return KafkaError.IllegalGeneration;
        }

        member!.SilentUntil = now + member.SessionTimeout;
        return Phase == GroupPhase.PreparingRebalance ? KafkaError.RebalanceInProgress : KafkaError.None;
    }

    /// <summary>Whether positions may be committed now, by a member or from outside of the group. A member that commits is alive.</summary>
    public KafkaError Commit(in MemberReference reference, TimeSpan now)
    {
        if (reference.Generation < 0)
        {
            return HasMembers ? KafkaError.UnknownMemberId : KafkaError.None;
        }

        KafkaError error = Heartbeat(reference, now);
        return error == KafkaError.RebalanceInProgress ? KafkaError.None // It finishes its work before it joins again.
            : error == KafkaError.None && Phase == GroupPhase.CompletingRebalance ? KafkaError.RebalanceInProgress
            : error;
    }

    /// <summary>A member leaves, or a tool removes it.</summary>
    public KafkaError Leave(in LeavingMember leaving, TimeSpan now, GroupEffects effects)
    {
        if (leaving.MemberId.Length > 0 && leaving.InstanceId is null && _expected.Remove(leaving.MemberId))
        {
            CompleteJoinIfAllAreHere(now, effects);
            return KafkaError.None;
        }

        GroupMember? member = leaving is { InstanceId: { } instance } ? FindInstance(instance) : _members.GetValueOrDefault(leaving.MemberId);
        if (member is null)
        {
            return KafkaError.UnknownMemberId;
        }

        if (leaving.MemberId.Length > 0 && leaving.MemberId != member.Id)
        {
            return KafkaError.FencedInstanceId;
        }

        Remove(member, now, effects);
        return KafkaError.None;
    }

    /// <summary>Does what is due: members that are silent go, and phases end that have waited long enough.</summary>
    public void Advance(TimeSpan now, GroupEffects effects)
    {
        foreach (string id in _expected.Where(entry => entry.Value <= now).Select(entry => entry.Key).ToArray())
        {
            _expected.Remove(id);
        }

        foreach (GroupMember silent in _members.Values.Where(member => !member.IsWaiting && member.SilentUntil <= now).ToArray())
        {
            Remove(silent, now, effects);
        }

        if (Phase == GroupPhase.PreparingRebalance)
        {
            if (_phaseEnds <= now)
            {
                CompleteJoin(now, effects);
            }
            else
            {
                CompleteJoinIfAllAreHere(now, effects);
            }
        }
        else if (Phase == GroupPhase.CompletingRebalance && _phaseEnds <= now)
        {
            foreach (GroupMember late in _members.Values.Where(member => member.Syncing is null).ToArray())
            {
                Remove(late, now, effects);
            }
        }
    }

    /// <summary>
    /// Finds the member that a request speaks of; an error for one that is none, and for a static one whose place another instance has taken.
    /// </summary>
    private KafkaError Find(in MemberReference reference, out GroupMember? member)
    {
        member = _members.GetValueOrDefault(reference.MemberId);
        if (reference.InstanceId is { } instance)
        {
            GroupMember? present = FindInstance(instance);
            return present is null ? KafkaError.UnknownMemberId : present.Id != reference.MemberId ? KafkaError.FencedInstanceId : KafkaError.None;
        }

        return member is null ? KafkaError.UnknownMemberId : KafkaError.None;
    }

    private void Store(GroupEffects effects)
    {
        Stored = new GroupStored(name, ProtocolType, Generation, Protocol, _leader, [.. _members.Values.Select(member => new StoredMember(
            member.Id,
            member.InstanceId,
            member.Client,
            member.SessionTimeout,
            member.RebalanceTimeout,
            member.MetadataFor(Protocol),
            member.Assignment))]);
        effects.Records.Add(Stored.Within(KafkaLimits.GroupRecordBytesMax));
    }

    private GroupMember? FindInstance(string instance) => _members.Values.FirstOrDefault(member => member.InstanceId == instance);

    private void Remove(GroupMember member, TimeSpan now, GroupEffects effects)
    {
        _members.Remove(member.Id);
        effects.Answer(member.Joining, new JoinGroupAnswer(KafkaError.UnknownMemberId) { MemberId = member.Id });
        effects.Answer(member.Syncing, SyncGroupAnswer.Failed(KafkaError.UnknownMemberId));
        if (Phase == GroupPhase.PreparingRebalance)
        {
            CompleteJoinIfAllAreHere(now, effects);
        }
        else if (Phase != GroupPhase.Empty)
        {
            BeginRebalance(now, effects);
        }
    }
}
