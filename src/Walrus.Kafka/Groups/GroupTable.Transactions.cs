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
        if (RejectUnknownGroup(offsets.Group, member) is var unknown and not KafkaError.None)
        {
            return unknown;
        }

        Entry entry = FindOrAdd(offsets.Group, now);
        KafkaError error = entry.Transactions?.HasEnded(offsets.Producer, offsets.Number) == true
            ? KafkaError.InvalidTxnState
            : entry.Consumer?.CheckCommit(member, offsets.Positions.Select(static position => position.Key), CommitKind.Transactional)
                ?? entry.Group.CommitInTransaction(member);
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
        Apply(marker, now);
        effects.Records.Add(marker);
    }

    /// <summary>Returns the partitions that have pending offset commits in an open transaction.</summary>
    public IReadOnlySet<PositionKey> UnstableOf(string group) =>
        (_groups.GetValueOrDefault(group)?.Transactions?.PendingKeys ?? []).ToHashSet();

    /// <summary>
    /// Returns abort markers for the transactions whose offsets have been pending for longer than the maximum transaction timeout.
    /// </summary>
    public IEnumerable<TransactionEnded> FindOverdue(TimeSpan now) =>
        from entry in _groups.Values
        from pending in entry.Transactions?.PendingSince(now - Limits.TransactionAbandonedAfter) ?? []
        select new TransactionEnded(entry.Name, pending.Producer, pending.Number, IsCommit: false);
}
