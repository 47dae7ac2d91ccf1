namespace Walrus.Kafka.Groups;

/// <summary>Serializes a <see cref="ConsumerMember"/> for the group log (docs/internals/formats/kafka-groups.md).</summary>
internal static class ConsumerMemberCodec
{
    public static void Write(KafkaWriter to, ConsumerMember member)
    {
        to.Text(member.Id);
        to.Text(member.InstanceId);
        to.Text(member.Client.ClientId);
        to.Text(member.Client.Host);
        to.Text(member.Rack);
        to.Int32(member.Epoch);
        to.Int32(member.PreviousEpoch);
        to.Bool(member.IsAway);
        to.Int32((int)member.RebalanceTimeout.TotalMilliseconds);
        to.Values(member.Subscription.Topics, static (at, topic) => at.Text(topic));
        to.Text(member.Subscription.Pattern);
        GroupPrincipal.Write(to, member.Subscription.Principal);
        to.Text(member.Assignor);
        WritePartitions(to, member.Assigned);
        WritePartitions(to, member.Revoking);
        to.Values(member.Classic?.Protocols, static (at, protocol) =>
        {
            at.Text(protocol.Name);
            at.Bytes(protocol.Metadata.Span);
        });
        if (member.Classic is { } classic)
        {
            to.Int32((int)classic.SessionTimeout.TotalMilliseconds);
        }
    }

    public static ConsumerMember Read(ref KafkaReader from) =>
        new(from.Text(), from.NullableText(), new GroupClient(from.Text(), from.Text()))
    {
        Rack = from.NullableText(),
        Epoch = from.Int32(),
        PreviousEpoch = from.Int32(),
        IsAway = from.Bool(),
        RebalanceTimeout = TimeSpan.FromMilliseconds(from.Int32()),
        Subscription = new(from.Values(static (ref KafkaReader at) => at.Text()), from.NullableText(), GroupPrincipal.Read(ref from)),
        Assignor = from.NullableText(),
        Assigned = ReadPartitions(ref from),
        Revoking = ReadPartitions(ref from),
        Classic = from.NullableValues(static (ref KafkaReader at) => new GroupProtocol(at.Text(), at.Bytes().ToArray())) is { } protocols
            ? new ClassicDetails(TimeSpan.FromMilliseconds(from.Int32()), protocols)
            : null,
    };

    private static void WritePartitions(KafkaWriter to, IReadOnlyDictionary<PositionKey, int> partitions) =>
        to.Values(partitions, static (at, partition) =>
        {
            at.Int64(partition.Key.Topic.Value);
            at.Int32(partition.Key.Partition);
            at.Int32(partition.Value);
        });

    private static Dictionary<PositionKey, int> ReadPartitions(ref KafkaReader from) =>
        from.Values(static (ref KafkaReader at) => (Key: new PositionKey(new TopicId(at.Int64()), at.Int32()), Epoch: at.Int32()))
            .DistinctBy(static partition => partition.Key).ToDictionary();
}
