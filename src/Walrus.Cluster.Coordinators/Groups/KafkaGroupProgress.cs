using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka.Groups;

namespace Walrus.Cluster.Coordinators;

/// <summary>
/// A Kafka group's offsets in one topic, from which its lag is computed. An assigned partition without a committed offset has offset 0, so
/// a consumer that is stuck before its first commit lags by the whole log. The same holds for every partition of a topic that the group has
/// subscribed to, so that the lag does not fall when the consumers stop.
/// </summary>
internal sealed record KafkaGroupProgress(string Group, TopicId Topic, int Members, IReadOnlyList<GroupPartitionProgress> Partitions)
{
    /// <summary>Returns one item for each group and each topic in which it has offsets or assigned partitions.</summary>
    public static IEnumerable<KafkaGroupProgress> Of(IEnumerable<GroupRecord> records, ClusterMetadata state)
    {
        foreach (IGrouping<string, GroupRecord> group in records.GroupBy(static record => record.Group, StringComparer.Ordinal))
        {
            GroupStored? classic = group.OfType<GroupStored>().FirstOrDefault();
            ConsumerMember[] consumers = [.. group.OfType<ConsumerGroupChanged>().SelectMany(static record => record.Members)];
            Dictionary<PositionKey, Offset> offsets = consumers.SelectMany(static member => member.Held)
                .Union(classic is null ? [] : AssignedIn(classic, state))
                .ToDictionary(static key => key, static _ => Offset.Zero);
            foreach ((PositionKey key, GroupPosition position) in group.OfType<PositionsStored>()
                .SelectMany(static record => record.Positions).Where(static position => position.Value.Offset >= 0))
            {
                offsets[key] = new Offset(position.Offset);
            }

            bool hadMembers = classic is { ProtocolType.Length: > 0 } || group.OfType<ConsumerGroupChanged>().Any();
            foreach (IGrouping<TopicId, PositionKey> topic in offsets.Keys.GroupBy(static key => key.Topic))
            {
                int subscribed = hadMembers ? state.FindTopic(topic.Key)?.Partitions.Length ?? 0 : 0;
                IEnumerable<GroupPartitionProgress> partitions =
                    from number in topic.Select(static key => key.Partition).Union(Enumerable.Range(0, subscribed))
                    let offset = offsets.GetValueOrDefault(new PositionKey(topic.Key, number))
                    select new GroupPartitionProgress(new PartitionNumber(number), offset, 0, 0);
                yield return new KafkaGroupProgress(group.Key, topic.Key, classic?.Members.Count ?? consumers.Length, [.. partitions]);
            }
        }
    }

    /// <summary>A client wrote the assignment of a classic group, so it may name partitions that do not exist.</summary>
    private static IEnumerable<PositionKey> AssignedIn(GroupStored classic, ClusterMetadata state) =>
        from member in classic.Members
        from assigned in ConsumerProtocol.AssignmentOf(classic.ProtocolType, member.Assignment)
        let topic = TopicName.TryParse(assigned.Topic, out TopicName name) ? state.FindTopic(name) : null
        from partition in assigned.Partitions
        where topic is { IsInternal: false } && (uint)partition < topic.Partitions.Length
        select new PositionKey(topic.Id, partition);
}
