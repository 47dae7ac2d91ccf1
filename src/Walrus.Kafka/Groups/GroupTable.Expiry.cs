using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Groups;

/// <content>The expiry of unused groups and offsets.</content>
public sealed partial class GroupTable
{
    /// <summary>
    /// How often the log is told that a group still has members. A large group is stored without them, and would otherwise look idle to
    /// the next coordinator.
    /// </summary>
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromDays(1);

    private readonly IdleClock _clock = new();

    /// <summary>The groups that the running expiry check has not visited yet.</summary>
    private readonly Queue<string> _unchecked = [];

    private TimeSpan _checkAt;
    private TimeSpan? _renewAt;
    private bool _isRenewing;

    /// <summary>Returns the share of their memory limit that the groups of all the node's coordinators use.</summary>
    public Func<double> MemoryUse { get; init; } = static () => 0;

    /// <inheritdoc/>
    public void LogTime(TimeSpan now, CoordinatorEffects effects)
    {
        if (_clock.TakeElapsed(now) is { } elapsed)
        {
            effects.Records.Insert(0, new GroupTimePassed(elapsed));
        }
    }

    private void CheckExpiry(TimeSpan now, CoordinatorEffects effects)
    {
        if (_unchecked.Count == 0)
        {
            _isRenewing = now >= _renewAt;
            _renewAt = _isRenewing || _renewAt is null ? now + RenewalInterval : _renewAt;

            // Oldest first, because each expiry frees memory, and so lengthens the retention of the others.
            foreach (GroupEntry group in _groups.Values.OrderBy(static entry => entry.ActiveAt))
            {
                _unchecked.Enqueue(group.Name);
            }
        }

        bool hasIdleState = false;
        for (int visited = 0; visited < KafkaLimits.ExpiriesAtOnceMax && _unchecked.TryDequeue(out string? name); visited++)
        {
            if (_groups.TryGetValue(name, out GroupEntry? entry))
            {
                CheckExpiry(entry, now, effects);
                hasIdleState |= !entry.Members.HasMembers || entry.Unsubscribed is not null;
            }
        }

        if (hasIdleState)
        {
            LogTime(now, effects);
        }

        _checkAt = now + (_unchecked.Count == 0 ? IdleClock.Interval : KafkaLimits.ExpiryPause);
        if (_unchecked.Count == 0)
        {
            _unchecked.TrimExcess();
            _groups.TrimExcess(2 * _groups.Count);
        }
    }

    private void CheckExpiry(GroupEntry entry, TimeSpan now, CoordinatorEffects effects)
    {
        TimeSpan reading = _clock.Read(now);
        entry.Transactions?.RemoveIdleProducers(reading);
        entry.Transactions = entry.Transactions is { Bytes: 0 } ? null : entry.Transactions;
        if (entry.Members.HasMembers)
        {
            entry.ActiveAt = reading;
            bool hasChanged = ExpireUnsubscribed(entry, now, effects);
            if (hasChanged || _isRenewing)
            {
                effects.Records.Add(IdleTimesOf(entry, reading));
            }
        }
        else if (entry is { Members.NextDeadline: null, Transactions: null or { HasPending: false } }
            && HasExpired(entry, reading - entry.ActiveAt))
        {
            Store(new GroupForgotten(entry.Name), now, effects);
            return;
        }

        Refresh(entry);
    }

    /// <summary>A group that stores nothing is kept only until no delayed TxnOffsetCommit needs to be rejected.</summary>
    private bool HasExpired(GroupEntry entry, TimeSpan idle) =>
        entry.Positions.Count > 0 || entry.Settings != default ? IsPastRetention(idle) : idle >= ProducerLimits.TransactionAbandonedAfter;

    private bool IsPastRetention(TimeSpan idle)
    {
        if (idle < OffsetRetention.Min)
        {
            return false; // Avoids measuring the memory for every group.
        }

        double use = Math.Max(MemoryUse(), (double)_groups.Count / KafkaLimits.GroupsPerCoordinatorMax);
        return idle >= OffsetRetention.For(use);
    }

    /// <summary>
    /// Deletes the offsets of topics that have had no subscriber and no commit for the retention time. Returns true if the set of topics
    /// that wait for that has changed.
    /// </summary>
    private bool ExpireUnsubscribed(GroupEntry entry, TimeSpan now, CoordinatorEffects effects)
    {
        TopicCatalog catalog = Topics();
        IEnumerable<TopicId> topics = entry.Positions.Keys.Select(static key => key.Topic)
            .Except(entry.Transactions?.PendingKeys.Select(static key => key.Topic) ?? []);
        if (entry.Members.FindUnsubscribed([.. topics.Select(catalog.Find).OfType<CatalogTopic>().Select(static topic => topic.Name)])
            is not { } names)
        {
            return false;
        }

        TimeSpan reading = _clock.Read(now);
        Dictionary<TopicId, TimeSpan> before = entry.Unsubscribed ?? [];
        Dictionary<TopicId, TimeSpan> after =
            names.Select(name => catalog.Find(name)!.Id).ToDictionary(static id => id, id => before.GetValueOrDefault(id, reading));
        entry.Unsubscribed = after.Count > 0 ? after : null;
        HashSet<TopicId> expiredTopics = [.. after.Keys.Where(topic => IsPastRetention(reading - after[topic]))];
        PositionKey[] expired = [.. entry.Positions.Keys.Where(key => expiredTopics.Contains(key.Topic))];
        foreach (PositionKey[] keys in expired.Chunk(KafkaLimits.PositionsInRecordMax))
        {
            Store(new PositionsForgotten(entry.Name, keys), now, effects);
        }

        return before.Count != after.Count || !before.Keys.All(after.ContainsKey);
    }

    private static GroupIdle IdleTimesOf(GroupEntry entry, TimeSpan reading) => new(
        entry.Name,
        reading - entry.ActiveAt,
        [.. (entry.Unsubscribed ?? []).Select(topic => KeyValuePair.Create(topic.Key, reading - topic.Value))]);

    private static void RestoreIdleTimes(GroupEntry entry, GroupIdle record, TimeSpan reading)
    {
        entry.ActiveAt = reading - record.Idle;
        entry.Unsubscribed = null;
        foreach ((TopicId topic, TimeSpan idle) in record.Unsubscribed)
        {
            (entry.Unsubscribed ??= [])[topic] = reading - idle;
        }
    }
}
