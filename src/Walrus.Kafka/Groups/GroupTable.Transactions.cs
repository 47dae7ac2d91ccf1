using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Groups;

/// <content>Offsets in transactions (KIP-447).</content>
public sealed partial class GroupTable
{
    /// <summary>
    /// Handles TxnOffsetCommit, after the transaction coordinator has confirmed that the group is part of the transaction. The returned
    /// error applies to all partitions.
    /// </summary>
    public KafkaError Stage(PositionsStaged offsets, in MemberReference member, TimeSpan now, CoordinatorEffects effects)
    {
        if (RejectUnknownGroup(offsets.Group, member, offsets.Positions) is var unknown and not KafkaError.None)
        {
            return unknown;
        }

        GroupEntry entry = FindOrAdd(offsets.Group, now);
        KafkaError error = entry.Transactions?.HasEnded(offsets.Producer, offsets.Number) == true
            ? KafkaError.InvalidTxnState
            : entry.Consumer?.CheckCommit(member, offsets.Positions.Select(static position => position.Key), CommitKind.Transactional)
                ?? entry.Group.CommitInTransaction(member);

        // Pending offsets that only replace committed ones need no approval, so that running applications continue on a full node.
        long bytes = offsets.Positions.Sum(static position => GroupMemory.Of(position.Value));
        bool isCovered = bytes + (entry.Transactions?.PendingBytes ?? 0) <= entry.PositionBytes;
        if (error == KafkaError.None && !entry.MayGrow(isCovered ? entry.GrowthOf(offsets.Positions) : bytes))
        {
            error = KafkaError.PolicyViolation;
        }

        if (error == KafkaError.None && offsets.Positions.Count > 0)
        {
            Apply(offsets, now);
            effects.Records.AddRange(offsets.Positions.Split().Select(positions => offsets with { Positions = positions }));
        }

        Touch(entry, now);
        return error;
    }

    /// <summary>
    /// Applies a transaction marker. It emits a log record even if no offsets are pending, because only a successful append proves that
    /// this node is still the group's coordinator.
    /// </summary>
    public void End(TransactionEnded marker, TimeSpan now, CoordinatorEffects effects)
    {
        // A marker cannot be rejected. If it ends nothing and there is no room to remember it, a record without effect replaces it.
        bool isKept = _groups.TryGetValue(marker.Group, out GroupEntry? entry)
            ? entry.Transactions?.Knows(marker.Producer) == true || entry.MayGrow(GroupMemory.ItemBytes)
            : HasRoomFor(marker.Group);
        Store(isKept ? marker : new PositionsForgotten(marker.Group, []), now, effects);
    }

    /// <summary>Returns the partitions that have pending offset commits in an open transaction.</summary>
    public IReadOnlySet<PositionKey> UnstableOf(string group) =>
        (_groups.GetValueOrDefault(group)?.Transactions?.PendingKeys ?? []).ToHashSet();

    /// <summary>
    /// Returns abort markers for the transactions whose offsets have been pending for
    /// <see cref="ProducerLimits.TransactionAbandonedAfter"/>. A marker may be written only if no transaction coordinator knows its
    /// transaction.
    /// </summary>
    public IEnumerable<TransactionEnded> FindOverdue(TimeSpan now) =>
        from entry in _groups.Values
        from pending in entry.Transactions?.PendingSince(_clock.Read(now) - ProducerLimits.TransactionAbandonedAfter) ?? []
        select new TransactionEnded(entry.Name, pending.Producer, pending.Number, IsCommit: false);
}
