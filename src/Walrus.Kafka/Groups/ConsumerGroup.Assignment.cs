using System.Text.RegularExpressions;

namespace Walrus.Kafka.Groups;

/// <content>Computes the target assignment, which is not stored, and reconciles each member with it.</content>
internal sealed partial class ConsumerGroup
{
    private Dictionary<string, Regex?> _patterns = [];
    private TopicCatalog _catalog = TopicCatalog.Empty;
    private TimeSpan? _targetAt;
    private bool _isTargetStale;

    /// <summary>The server-side assignor that most members request. Without a majority, it is <c>uniform</c>.</summary>
    public string Assignor => Members.Sum(static member => member.Assignor switch { Assignors.Range => 1, null => 0, _ => -1 }) > 0
        ? Assignors.Range
        : Assignors.Uniform;

    /// <summary>The name of the group's state, as reported to Kafka clients.</summary>
    public string State => !HasMembers ? "Empty"
        : _isTargetStale ? "Assigning"
        : _members.Values.All(static slot => slot.State.Revoking.Count == 0 && slot.Target!.SetEquals(slot.State.Assigned.Keys)) ? "Stable"
        : "Reconciling";

    /// <summary>The names of the topics that any member subscribes to.</summary>
    public IEnumerable<string> SubscribedTopics =>
        Members.Select(static member => member.Subscription).Distinct().SelectMany(one => Resolve(one, topics()))
            .Select(static topic => topic.Name);

    /// <summary>
    /// True if the target assignment must be recomputed. A new catalog alone does not change <see cref="State"/>, because most changes
    /// concern topics that the group does not subscribe to.
    /// </summary>
    private bool NeedsTarget => _isTargetStale || topics() != _catalog;

    public DescribedConsumerGroup Describe(TimeSpan now)
    {
        RefreshTarget(now);
        TopicCatalog catalog = topics();
        return new DescribedConsumerGroup(KafkaError.None, name)
        {
            State = State,
            Epoch = Epoch,
            Assignor = Assignor,
            Members =
            [
                .. from slot in _members.Values
                   let member = slot.State
                   select new DescribedConsumer(
                       member.Id,
                       member.InstanceId,
                       member.Rack,
                       member.IsAway ? ConsumerGroupHeartbeatRequest.AwayEpoch : member.Epoch,
                       member.Client.ClientId,
                       member.Client.Host,
                       member.Subscription.Topics,
                       member.Subscription.Pattern,
                       catalog.TopicsOf(member.Assigned.Keys),
                       catalog.TopicsOf(slot.Target ?? []),
                       member.Classic is not null),
            ],
        };
    }

    /// <summary>
    /// Recomputes the target assignment if the members, subscriptions or topics have changed. The target is not stored, so after a
    /// coordinator failover the computation starts from the members' assigned partitions.
    /// </summary>
    private void RefreshTarget(TimeSpan now)
    {
        TopicCatalog catalog = topics();
        if (!NeedsTarget || !HasMembers || now - _targetAt < KafkaLimits.AssignmentInterval)
        {
            return;
        }

        Slot[] slots = [.. _members.Values.OrderBy(static slot => slot.State.InstanceId ?? slot.State.Id, StringComparer.Ordinal)];
        Dictionary<Subscription, CatalogTopic[]> resolved =
            slots.Select(static slot => slot.Subscription).Distinct().ToDictionary(static one => one, one => Resolve(one, catalog));
        _patterns = _patterns.IntersectBy(resolved.Keys.Select(static one => one.Pattern), static pair => pair.Key, StringComparer.Ordinal)
            .ToDictionary(StringComparer.Ordinal);
        AssignorMember[] input =
            [.. slots.Select(slot => new AssignorMember(resolved[slot.Subscription], slot.Target ?? slot.State.Assigned.Keys))];
        List<PositionKey>[] targets = Assignor == Assignors.Range ? Assignors.AssignRanges(input) : Assignors.AssignUniformly(input);
        bool hasChanged = Epoch == 0;
        (_catalog, _targetAt, _isTargetStale) = (catalog, now, slots.Any(static slot => slot.DefersPattern));
        foreach ((Slot slot, AssignorMember before, List<PositionKey> target) in slots.Zip(input, targets))
        {
            (slot.Target, slot.DefersPattern) = ([.. target], false);
            hasChanged |= !slot.Target.SetEquals(before.Current);
        }

        Epoch += hasChanged ? 1 : 0;
    }

    private CatalogTopic[] Resolve(Subscription subscription, TopicCatalog catalog)
    {
        Regex? regex = null;
        if (subscription.Pattern is { } pattern && !_patterns.TryGetValue(pattern, out regex))
        {
            _patterns[pattern] = regex = KafkaRegex.TryCompile(pattern, out _);
        }

        return [.. subscription.Topics.Select(catalog.Find).OfType<CatalogTopic>()
            .Union(regex is null ? [] : catalog.Match(regex, subscription.Principal))];
    }

    /// <summary>
    /// Returns the member's next state. The member first revokes the partitions outside its target assignment. It then gets the target
    /// partitions that no other member holds. A member whose report is outdated releases nothing.
    /// </summary>
    private ConsumerMember Reconcile(Slot slot, Report report)
    {
        ConsumerMember member = slot.State;
        HashSet<PositionKey> target = slot.Target ?? [.. member.Assigned.Keys];
        if (member.Revoking.Keys.Any(MayOwn)
            || (report.IsOutdated && (member.Revoking.Count > 0 || !target.IsSupersetOf(member.Assigned.Keys)))
            || (member.Epoch == Epoch && member.Revoking.Count == 0 && member.Assigned.Count == target.Count))
        {
            return member;
        }

        ILookup<bool, KeyValuePair<PositionKey, int>> isKept = member.Assigned.ToLookup(pair => target.Contains(pair.Key));
        if (isKept[false].Any(pair => MayOwn(pair.Key)))
        {
            return member with { Assigned = isKept[true].ToDictionary(), Revoking = isKept[false].ToDictionary() };
        }

        KeyValuePair<PositionKey, int>[] free =
            [.. target.Where(key => !_held.Contains(key) || member.Revoking.ContainsKey(key))
                .Select(key => KeyValuePair.Create(key, Epoch))];
        return member with
        {
            Epoch = Epoch,
            PreviousEpoch = member.Epoch == Epoch ? member.PreviousEpoch : report.Epoch,
            Assigned = free.Length > 0 || isKept[false].Any() ? isKept[true].Concat(free).ToDictionary() : member.Assigned,
            Revoking = member.Revoking.Count == 0 ? member.Revoking : ConsumerMember.NoPartitions,
        };

        // Whether the member may still be consuming the partition. Unless the member reported its partitions, assume that it is. The
        // exception is a deleted topic, whose partitions need no revocation because no other member can get them.
        bool MayOwn(PositionKey key) => report.Owned?.Contains(key) ?? _catalog.Find(key.Topic) is not null;
    }
}
