namespace Walrus.Kafka.Groups;

/// <content>What clients ask.</content>
public sealed partial class GroupTable
{
    private const string ConsumerType = "consumer";
    private const short AsksTwiceFrom = 4;

    /// <summary>JoinGroup. The answer may come with a later decision.</summary>
    public void Join(JoinGroupRequest request, short version, GroupClient client, object asker, TimeSpan now, GroupEffects effects)
    {
        KafkaError refusal = request.Group.Length == 0 ? KafkaError.InvalidGroupId
            : request.SessionTimeout < KafkaLimits.SessionTimeoutMin || request.SessionTimeout > KafkaLimits.SessionTimeoutMax ? KafkaError.InvalidSessionTimeout
            : request.ProtocolType.Length == 0 || request.Protocols.Count == 0 ? KafkaError.InconsistentGroupProtocol
            : request.Protocols.Sum(protocol => (long)protocol.Metadata.Length) > KafkaLimits.MemberBytesMax ? KafkaError.InvalidRequest
            : request.MemberId.Length > 0 && !_groups.ContainsKey(request.Group) ? KafkaError.UnknownMemberId
            : !_groups.ContainsKey(request.Group) && _groups.Count >= KafkaLimits.GroupsPerCoordinatorMax ? KafkaError.GroupMaxSizeReached
            : KafkaError.None;
        if (refusal != KafkaError.None)
        {
            effects.Answer(asker, new JoinGroupAnswer(refusal) { MemberId = request.MemberId });
            return;
        }

        Entry entry = FindOrAdd(request.Group, now);
        entry.Group.Join(request, version >= AsksTwiceFrom, client, asker, now, effects);
        Touch(entry, now);
    }

    /// <summary>SyncGroup. The answer may come with a later decision.</summary>
    public void Sync(SyncGroupRequest request, object asker, TimeSpan now, GroupEffects effects)
    {
        KafkaError refusal = request.Group.Length == 0 ? KafkaError.InvalidGroupId
            : request.ChecksProtocol && (request.ProtocolType is null || request.Protocol is null) ? KafkaError.InconsistentGroupProtocol
            : request.Assignments.Any(assignment => assignment.Assignment.Length > KafkaLimits.MemberBytesMax) ? KafkaError.InvalidRequest
            : _groups.ContainsKey(request.Group) ? KafkaError.None
            : KafkaError.UnknownMemberId;
        if (refusal != KafkaError.None)
        {
            effects.Answer(asker, SyncGroupAnswer.Failed(refusal));
            return;
        }

        Entry entry = _groups[request.Group];
        entry.Group.Sync(request, asker, now, effects);
        Touch(entry, now);
    }

    /// <summary>Heartbeat.</summary>
    public KafkaError Heartbeat(HeartbeatRequest request, TimeSpan now)
    {
        if (!_groups.TryGetValue(request.Group, out Entry? entry))
        {
            return request.Group.Length == 0 ? KafkaError.InvalidGroupId : KafkaError.UnknownMemberId;
        }

        KafkaError error = entry.Group.Heartbeat(request.Member, now);
        Touch(entry, now);
        return error;
    }

    /// <summary>LeaveGroup.</summary>
    public LeaveGroupAnswer Leave(LeaveGroupRequest request, TimeSpan now, GroupEffects effects)
    {
        if (!_groups.TryGetValue(request.Group, out Entry? entry))
        {
            return new LeaveGroupAnswer(
                request.Group.Length == 0 ? KafkaError.InvalidGroupId : KafkaError.None,
                [.. request.Members.Select(member => new LeftMember(member, KafkaError.UnknownMemberId))]);
        }

        LeftMember[] left = [.. request.Members.Select(member => new LeftMember(member, entry.Group.Leave(member, now, effects)))];
        Touch(entry, now);
        return new LeaveGroupAnswer(KafkaError.None, left);
    }

    /// <summary>OffsetCommit: the positions stand once their record is stored. The error is for all of them.</summary>
    public KafkaError Commit(
        string group, in MemberReference member, IReadOnlyList<KeyValuePair<PositionKey, GroupPosition>> positions, TimeSpan now, GroupEffects effects)
    {
        bool isThere = _groups.ContainsKey(group);
        if (!isThere && (member.Generation >= 0 || _groups.Count >= KafkaLimits.GroupsPerCoordinatorMax))
        {
            return member.Generation >= 0 ? KafkaError.IllegalGeneration : KafkaError.InvalidGroupId;
        }

        Entry entry = FindOrAdd(group, now);
        KafkaError error = entry.Group.Commit(member, now);
        if (error == KafkaError.None && positions.Count > 0)
        {
            PositionsStored record = new(group, positions);
            entry.KeptUntil = now + KafkaLimits.PositionsKept;
            Apply(record, now);
            effects.Records.AddRange(record.Split());
        }

        Touch(entry, now);
        return error;
    }

    /// <summary>All positions of a group; none for one that is not there.</summary>
    public IReadOnlyDictionary<PositionKey, GroupPosition> PositionsOf(string group) =>
        _groups.TryGetValue(group, out Entry? entry) ? entry.Positions : new Dictionary<PositionKey, GroupPosition>();

    /// <summary>OffsetDelete: for each position whether it is gone, or the error for the whole group.</summary>
    /// <param name="group">The group.</param>
    /// <param name="positions">With the names of their topics.</param>
    /// <param name="effects">Gets what follows.</param>
    /// <param name="error">For the whole group; then nothing is returned.</param>
    public IReadOnlyList<KafkaError> DeletePositions(
        string group, IReadOnlyList<(string Topic, PositionKey Key)> positions, GroupEffects effects, out KafkaError error)
    {
        error = !_groups.TryGetValue(group, out Entry? entry) ? KafkaError.GroupIdNotFound
            : entry.Group.HasMembers && entry.Group.ProtocolType != ConsumerType ? KafkaError.NonEmptyGroup
            : KafkaError.None;
        if (error != KafkaError.None)
        {
            return [];
        }

        HashSet<string> read = [.. entry!.Group.Members.SelectMany(member => Subscription.TopicsOf(member.MetadataFor(entry.Group.Protocol ?? member.Protocols[0].Name)))];
        PositionKey[] free = [.. positions.Where(position => !read.Contains(position.Topic)).Select(position => position.Key)];
        PositionsForgotten record = new(group, free);
        if (free.Any(entry.Positions.ContainsKey))
        {
            Apply(record, TimeSpan.Zero);
            effects.Records.Add(record);
        }

        return [.. positions.Select(position => read.Contains(position.Topic) ? KafkaError.GroupSubscribedToTopic : KafkaError.None)];
    }

    /// <summary>DeleteGroups, for one group.</summary>
    public KafkaError Delete(string group, GroupEffects effects)
    {
        if (!_groups.TryGetValue(group, out Entry? entry))
        {
            return group.Length == 0 ? KafkaError.InvalidGroupId : KafkaError.GroupIdNotFound;
        }

        if (entry.Group.HasMembers)
        {
            return KafkaError.NonEmptyGroup;
        }

        Forget(group);
        effects.Records.Add(new GroupForgotten(group));
        return KafkaError.None;
    }

    /// <summary>DescribeGroups, for one group.</summary>
    public DescribedGroup Describe(string group, int rights)
    {
        if (!_groups.TryGetValue(group, out Entry? entry))
        {
            return new DescribedGroup(KafkaError.None, group, "Dead", "", "", [], rights);
        }

        bool isStable = entry.Group.Phase == GroupPhase.Stable;
        string? protocol = isStable ? entry.Group.Protocol : null;
        return new DescribedGroup(KafkaError.None, group, entry.Group.Phase.ToString(), entry.Group.ProtocolType, protocol ?? "", [.. entry.Group.Members.Select(member =>
            new DescribedMember(member.Id, member.InstanceId, member.Client.ClientId, member.Client.Host, member.MetadataFor(protocol), isStable ? member.Assignment : default))], rights);
    }

    /// <summary>ListGroups.</summary>
    public IEnumerable<ListedGroup> List() => _groups.Values.Select(entry => new ListedGroup(entry.Name, entry.Group.ProtocolType, entry.Group.Phase.ToString()));
}

/// <summary>What members of kind <c>consumer</c> say when they join, as far as the broker looks into it.</summary>
internal static class Subscription
{
    /// <summary>The topics that a member reads; none when the bytes are not a consumer's.</summary>
    public static string[] TopicsOf(ReadOnlyMemory<byte> metadata)
    {
        KafkaReader from = new(metadata, version: 0, isFlexible: false);
        _ = from.Int16();
        string[] topics = from.Values(static (ref KafkaReader at) => at.Text());
        return from.IsBroken ? [] : topics;
    }
}
