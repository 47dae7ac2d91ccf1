using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Groups;

/// <content>The handlers of client requests.</content>
public sealed partial class GroupTable
{
    private const short AsksTwiceFrom = 4;

    /// <summary>Handles JoinGroup. The response may be emitted by a later call.</summary>
    public void Join(JoinGroupRequest request, short version, GroupClient client, object asker, TimeSpan now, CoordinatorEffects effects)
    {
        KafkaError rejection = request.Group.Length == 0 ? KafkaError.InvalidGroupId
            : request.SessionTimeout < KafkaLimits.SessionTimeoutMin || request.SessionTimeout > KafkaLimits.SessionTimeoutMax
                ? KafkaError.InvalidSessionTimeout
            : request.ProtocolType.Length == 0 || request.Protocols.Count == 0 ? KafkaError.InconsistentGroupProtocol
            : IsShareGroup(request.Group) ? KafkaError.InconsistentGroupProtocol
            : request.Protocols.Sum(protocol => (long)protocol.Metadata.Length) > KafkaLimits.MemberBytesMax ? KafkaError.InvalidRequest
            : request.Protocols.Count > KafkaLimits.MemberProtocolsMax ? KafkaError.InvalidRequest
            : request.MemberId.Length > 0 && !_groups.ContainsKey(request.Group) ? KafkaError.UnknownMemberId
            : !HasRoomFor(request.Group) ? KafkaError.GroupMaxSizeReached
            : KafkaError.None;
        if (rejection != KafkaError.None)
        {
            effects.Answer(asker, new JoinGroupResponse(rejection) { MemberId = request.MemberId });
            return;
        }

        GroupEntry entry = FindOrAdd(request.Group, now);
        if (entry.Consumer is { HasMembers: false } empty)
        {
            GroupStored classic = new(entry.Name, ConsumerProtocol.Type, empty.Epoch, null, null, []);
            Store(classic, now, effects);
        }

        entry.Members.Join(request, version >= AsksTwiceFrom, client, asker, now, effects);
        DowngradeIfDue(entry, now, effects);
        Touch(entry, now);
    }

    /// <summary>Handles SyncGroup. The response may be emitted by a later call.</summary>
    public void Sync(SyncGroupRequest request, object asker, TimeSpan now, CoordinatorEffects effects)
    {
        KafkaError rejection = request.Group.Length == 0 ? KafkaError.InvalidGroupId
            : request.ChecksProtocol && (request.ProtocolType is null || request.Protocol is null) ? KafkaError.InconsistentGroupProtocol
            : request.Assignments.Any(assignment => assignment.Assignment.Length > KafkaLimits.MemberBytesMax) ? KafkaError.InvalidRequest
            : _groups.ContainsKey(request.Group) ? KafkaError.None
            : KafkaError.UnknownMemberId;
        if (rejection != KafkaError.None)
        {
            effects.Answer(asker, SyncGroupResponse.Failed(rejection));
            return;
        }

        GroupEntry entry = _groups[request.Group];
        entry.Members.Sync(request, asker, now, effects);
        Touch(entry, now);
    }

    /// <summary>Handles Heartbeat and returns its error code.</summary>
    public KafkaError Heartbeat(HeartbeatRequest request, TimeSpan now)
    {
        if (!_groups.TryGetValue(request.Group, out GroupEntry? entry))
        {
            return request.Group.Length == 0 ? KafkaError.InvalidGroupId : KafkaError.UnknownMemberId;
        }

        KafkaError error = entry.Members.Heartbeat(request.Member, now);
        Touch(entry, now);
        return error;
    }

    /// <summary>Handles LeaveGroup.</summary>
    public LeaveGroupResponse Leave(LeaveGroupRequest request, TimeSpan now, CoordinatorEffects effects)
    {
        if (!_groups.TryGetValue(request.Group, out GroupEntry? entry))
        {
            return new LeaveGroupResponse(
                request.Group.Length == 0 ? KafkaError.InvalidGroupId : KafkaError.None,
                [.. request.Members.Select(member => new LeftMember(member, KafkaError.UnknownMemberId))]);
        }

        LeftMember[] left = [.. request.Members.Select(member => new LeftMember(member, entry.Members.Leave(member, now, effects)))];
        DowngradeIfDue(entry, now, effects);
        Touch(entry, now);
        return new LeaveGroupResponse(KafkaError.None, left);
    }

    /// <summary>
    /// Handles OffsetCommit. The returned error applies to all partitions. The commit is durable once its records are stored.
    /// </summary>
    public KafkaError Commit(
        string group,
        in MemberReference member,
        IReadOnlyList<KeyValuePair<PositionKey, GroupPosition>> positions,
        TimeSpan now,
        CoordinatorEffects effects,
        CommitKind kind = CommitKind.WithEpoch)
    {
        if (kind != CommitKind.Restore && RejectUnknownGroup(group, member, positions) is var unknown and not KafkaError.None)
        {
            return unknown;
        }

        GroupEntry entry = FindOrAdd(group, now);
        KafkaError error =
            entry.Consumer?.CheckCommit(member, positions.Select(static position => position.Key), kind) ?? entry.Group.Commit(member, now);
        if (error == KafkaError.None && kind != CommitKind.Restore && !entry.MayGrow(entry.GrowthOf(positions)))
        {
            error = KafkaError.PolicyViolation;
        }

        if (error == KafkaError.None && positions.Count > 0)
        {
            PositionsStored record = new(group, positions);
            Apply(record, now);
            effects.Records.AddRange(positions.Split().Select(part => record with { Positions = part }));
        }

        Touch(entry, now);
        return error;
    }

    /// <summary>Returns a group's committed offsets, which are empty for an unknown group.</summary>
    public IReadOnlyDictionary<PositionKey, GroupPosition> PositionsOf(string group) =>
        _groups.TryGetValue(group, out GroupEntry? entry) ? entry.Positions : new Dictionary<PositionKey, GroupPosition>();

    /// <summary>
    /// Handles OffsetDelete and returns an error code per partition. The list is empty if the group-level <paramref name="error"/> is set.
    /// </summary>
    public IReadOnlyList<KafkaError> DeletePositions(
        string group, IReadOnlyList<(string Topic, PositionKey Key)> positions, CoordinatorEffects effects, out KafkaError error)
    {
        error = !_groups.TryGetValue(group, out GroupEntry? entry) ? KafkaError.GroupIdNotFound
            : entry.Group.HasMembers && entry.Group.ProtocolType != ConsumerProtocol.Type ? KafkaError.NonEmptyGroup
            : KafkaError.None;
        if (error != KafkaError.None)
        {
            return [];
        }

        HashSet<string> named = [.. positions.Select(static position => position.Topic)];
        HashSet<string> unread = entry!.Members.FindUnsubscribed(named) ?? [];
        PositionKey[] free = [.. positions.Where(position => unread.Contains(position.Topic)).Select(position => position.Key)];
        PositionsForgotten record = new(group, free);
        if (free.Any(entry.Positions.ContainsKey))
        {
            Forget(record);
            effects.Records.Add(record);
        }

        return [.. positions.Select(position => unread.Contains(position.Topic) ? KafkaError.None : KafkaError.GroupSubscribedToTopic)];
    }

    /// <summary>Deletes a group and its offsets. The group must have no members and no offsets in an open transaction.</summary>
    public KafkaError Delete(string group, CoordinatorEffects effects)
    {
        if (!_groups.TryGetValue(group, out GroupEntry? entry))
        {
            return group.Length == 0 ? KafkaError.InvalidGroupId : KafkaError.GroupIdNotFound;
        }

        if (entry.Members.HasMembers || entry.Transactions?.HasPending == true)
        {
            return KafkaError.NonEmptyGroup;
        }

        Forget(group);
        effects.Records.Add(new GroupForgotten(group));
        return KafkaError.None;
    }

    /// <summary>Describes a group. An unknown group has the state <c>Dead</c>.</summary>
    public DescribedGroup Describe(string group, int rights)
    {
        if (IsShareGroup(group))
        {
            return DescribeShareAsClassic(group, rights);
        }

        if (!_groups.TryGetValue(group, out GroupEntry? entry))
        {
            return new DescribedGroup(KafkaError.None, group, "Dead", "", "", [], rights);
        }

        if (entry.Consumer is { } consumers)
        {
            return consumers.DescribeAsClassic(rights);
        }

        bool isStable = entry.Group.Phase == GroupPhase.Stable;
        string? protocol = isStable ? entry.Group.Protocol : null;
        return new DescribedGroup(
            KafkaError.None,
            group,
            entry.Group.Phase.ToString(),
            entry.Group.ProtocolType,
            protocol ?? "",
            [.. entry.Group.Members.Select(member =>
                new DescribedMember(
                    member.Id,
                    member.InstanceId,
                    member.Client.ClientId,
                    member.Client.Host,
                    member.MetadataFor(protocol),
                    isStable ? member.Assignment : default))], rights);
    }

    /// <summary>Lists this coordinator's groups.</summary>
    public IEnumerable<ListedGroup> List() =>
        _groups.Values.Select(entry => entry.Consumer is { } consumers
            ? new ListedGroup(entry.Name, ConsumerProtocol.Type, consumers.State) { IsClassic = false }
            : IsShareGroup(entry.Name) ? new ListedGroup(entry.Name, ShareType, ShareStateOf(entry.Name)) { IsClassic = false }
            : new ListedGroup(entry.Name, entry.Group.ProtocolType, entry.Group.Phase.ToString()));

    /// <summary>
    /// Returns an error if the group does not exist and this offset commit may not create it. Only a standalone consumer, which sends
    /// generation -1, can create a group by committing.
    /// </summary>
    private KafkaError RejectUnknownGroup(
        string group, in MemberReference member, IReadOnlyList<KeyValuePair<PositionKey, GroupPosition>> positions) =>
        IsShareGroup(group) ? KafkaError.GroupIdNotFound
        : _groups.ContainsKey(group) ? KafkaError.None
        : member.Generation >= 0 ? KafkaError.IllegalGeneration
        : _groups.Count >= KafkaLimits.GroupsPerCoordinatorMax ? KafkaError.InvalidGroupId
        : !HasRoomFor(group, positions.Sum(static position => GroupMemory.Of(position.Value))) ? KafkaError.PolicyViolation
        : KafkaError.None;
}
