using System.Buffers;
using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Groups;

/// <summary>Serializes group log records: a type byte, a version byte, then the fields in Kafka's flexible encoding.</summary>
public static class GroupRecordCodec
{
    private const byte Version = 1;
    private const byte GroupStoredKind = 1;
    private const byte PositionsStoredKind = 2;
    private const byte PositionsForgottenKind = 3;
    private const byte GroupForgottenKind = 4;
    private const byte PositionsStagedKind = 5;
    private const byte TransactionEndedKind = 6;
    private const byte ConsumerGroupChangedKind = 7;
    private const byte GroupConfiguredKind = 8;
    private const byte TimePassedKind = 9;
    private const byte GroupIdleKind = 10;
    private const byte ShareGroupChangedKind = 11;

    /// <summary>Encodes a record.</summary>
    public static byte[] Encode(GroupRecord record)
    {
        ArrayBufferWriter<byte> bytes = new();
        KafkaWriter to = new(bytes, Version, isFlexible: true);
        to.Int8((sbyte)(record switch
        {
            GroupStored => GroupStoredKind,
            PositionsStored => PositionsStoredKind,
            PositionsForgotten => PositionsForgottenKind,
            PositionsStaged => PositionsStagedKind,
            TransactionEnded => TransactionEndedKind,
            ConsumerGroupChanged => ConsumerGroupChangedKind,
            GroupConfigured => GroupConfiguredKind,
            GroupTimePassed => TimePassedKind,
            GroupIdle => GroupIdleKind,
            ShareGroupChanged => ShareGroupChangedKind,
            _ => GroupForgottenKind,
        }));
        to.Int8((sbyte)Version);
        to.Text(record.Group);
        switch (record)
        {
            case GroupStored stored:
                Write(to, stored);
                break;
            case PositionsStored stored:
                to.Values(stored.Positions, WritePosition);
                break;
            case PositionsStaged staged:
                to.Int64(staged.Producer);
                to.Int64(staged.Number);
                to.Values(staged.Positions, WritePosition);
                break;
            case TransactionEnded ended:
                to.Int64(ended.Producer);
                to.Int64(ended.Number);
                to.Bool(ended.IsCommit);
                break;
            case ConsumerGroupChanged changed:
                to.Int32(changed.Epoch);
                to.Values(changed.Removed, static (at, id) => at.Text(id));
                to.Values(changed.Members, ConsumerMemberCodec.Write);
                break;
            case ShareGroupChanged changed:
                to.Int32(changed.Epoch);
                to.Values(changed.Removed, static (at, id) => at.Text(id));
                to.Values(changed.Members, WriteShareMember);
                break;
            case GroupConfigured configured:
                to.Int32(configured.Settings.SessionTimeoutMs);
                to.Int32(configured.Settings.HeartbeatIntervalMs);
                break;
            case GroupTimePassed passed:
                IdleClock.Write(to, passed.Elapsed);
                break;
            case GroupIdle idle:
                IdleClock.Write(to, idle.Idle);
                to.Values(idle.Unsubscribed, WriteIdleTopic);
                break;
            case PositionsForgotten forgotten:
                to.Values(forgotten.Positions, WriteKey);
                break;
        }

        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Decodes a record. Returns null if it is malformed, or has an unknown type or version.</summary>
    public static GroupRecord? Decode(ReadOnlyMemory<byte> bytes)
    {
        KafkaReader from = new(bytes, Version, isFlexible: true) { IsStored = true };
        sbyte kind = from.Int8();
        if (from.Int8() != Version)
        {
            return null;
        }

        string group = from.Text();
        GroupRecord? record = kind switch
        {
            (sbyte)GroupStoredKind => ReadStored(ref from, group),
            (sbyte)PositionsStoredKind => new PositionsStored(group, from.Values(ReadPosition)),
            (sbyte)PositionsStagedKind => new PositionsStaged(group, from.Int64(), from.Int64(), from.Values(ReadPosition)),
            (sbyte)TransactionEndedKind => new TransactionEnded(group, from.Int64(), from.Int64(), from.Bool()),
            (sbyte)PositionsForgottenKind => new PositionsForgotten(group, from.Values(ReadKey)),
            (sbyte)GroupForgottenKind => new GroupForgotten(group),
            (sbyte)ConsumerGroupChangedKind => new ConsumerGroupChanged(
                group, from.Int32(), from.Values(static (ref KafkaReader at) => at.Text()), from.Values(ConsumerMemberCodec.Read)),
            (sbyte)ShareGroupChangedKind =>
                new ShareGroupChanged(group, from.Int32(), from.Values(static (ref at) => at.Text()), from.Values(ReadShareMember)),
            (sbyte)GroupConfiguredKind => new GroupConfigured(group, new GroupSettings(from.Int32(), from.Int32())),
            (sbyte)TimePassedKind => new GroupTimePassed(IdleClock.ReadDuration(ref from)),
            (sbyte)GroupIdleKind => new GroupIdle(group, IdleClock.ReadDuration(ref from), from.Values(ReadIdleTopic)),
            _ => null,
        };
        return from.IsBroken || from.Remaining > 0 ? null : record;
    }

    private static void Write(KafkaWriter to, GroupStored stored)
    {
        to.Text(stored.ProtocolType);
        to.Int32(stored.Generation);
        to.Text(stored.Protocol);
        to.Text(stored.Leader);
        to.Values(stored.Members, static (at, member) =>
        {
            at.Text(member.Id);
            at.Text(member.InstanceId);
            at.Text(member.Client.ClientId);
            at.Text(member.Client.Host);
            at.Int64((long)member.SessionTimeout.TotalMilliseconds);
            at.Int64((long)member.RebalanceTimeout.TotalMilliseconds);
            at.Bytes(member.Metadata.Span);
            at.Bytes(member.Assignment.Span);
        });
    }

    private static GroupStored ReadStored(ref KafkaReader from, string group) => new(
        group,
        from.Text(),
        from.Int32(),
        from.NullableText(),
        from.NullableText(),
        from.Values(static (ref KafkaReader at) => new StoredMember(
            at.Text(),
            at.NullableText(),
            new GroupClient(at.Text(), at.Text()),
            Time(ref at),
            Time(ref at),
            at.Bytes().ToArray(),
            at.Bytes().ToArray())));

    private static void WriteShareMember(KafkaWriter to, ShareMember member)
    {
        to.Text(member.Id);
        to.Int32(member.Epoch);
        to.Text(member.Rack);
        to.Text(member.Client.ClientId);
        to.Text(member.Client.Host);
        to.Values(member.Topics, static (at, topic) => at.Text(topic));
    }

    private static ShareMember ReadShareMember(ref KafkaReader from) =>
        new(from.Text(), from.Int32(), from.NullableText(), new(from.Text(), from.Text()), from.Values(static (ref at) => at.Text()));

    private static TimeSpan Time(ref KafkaReader from)
    {
        long milliseconds = from.Int64();
        if (milliseconds is < 0 or > int.MaxValue)
        {
            from.Break();
        }

        return from.IsBroken ? default : TimeSpan.FromMilliseconds(milliseconds);
    }

    private static void WritePosition(KafkaWriter to, KeyValuePair<PositionKey, GroupPosition> entry)
    {
        WriteKey(to, entry.Key);
        to.Int64(entry.Value.Offset);
        to.Int32(entry.Value.LeaderEpoch);
        to.Text(entry.Value.Metadata);
    }

    private static KeyValuePair<PositionKey, GroupPosition> ReadPosition(ref KafkaReader from) =>
        KeyValuePair.Create(ReadKey(ref from), new GroupPosition(from.Int64(), from.Int32(), from.Text()));

    private static void WriteIdleTopic(KafkaWriter to, KeyValuePair<TopicId, TimeSpan> topic)
    {
        to.Int64(topic.Key.Value);
        IdleClock.Write(to, topic.Value);
    }

    private static KeyValuePair<TopicId, TimeSpan> ReadIdleTopic(ref KafkaReader from) =>
        KeyValuePair.Create(new TopicId(from.Int64()), IdleClock.ReadDuration(ref from));

    private static void WriteKey(KafkaWriter to, PositionKey key)
    {
        to.Int64(key.Topic.Value);
        to.Int32(key.Partition);
    }

    private static PositionKey ReadKey(ref KafkaReader from) => new(new TopicId(from.Int64()), from.Int32());
}
