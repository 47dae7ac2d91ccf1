using System.Buffers;

namespace Walrus.Cluster;

/// <summary>Encodes group coordinator requests (docs/formats/cursors.md).</summary>
internal static class GroupQuestionCodec
{
    private const byte Version = 1;

    public static byte[] Encode(GroupQuestion question)
    {
        ArrayBufferWriter<byte> into = new();
        MetadataWriter writer = new(into);
        writer.Byte(Version);
        writer.Byte((byte)question.Verb);
        if (question.Verb == GroupVerb.List)
        {
            writer.Number(question.Key.Topic.Value);
            writer.Number(question.Share.Value);
            return into.WrittenSpan.ToArray();
        }

        writer.Write(question.Key);
        if (question.IsForEntries)
        {
            writer.Number(question.EntriesMax);
            writer.Number((long)question.Wait.TotalMilliseconds);
        }

        if (question.Verb is GroupVerb.Receive or GroupVerb.Extend)
        {
            writer.Number((long)question.Visibility.TotalMilliseconds);
        }

        if (question.Verb is GroupVerb.Acknowledge or GroupVerb.Release or GroupVerb.Extend)
        {
            writer.List(question.Receipts, WriteReceipt);
        }
        else if (question.Verb == GroupVerb.Place)
        {
            writer.Number(question.Partition.Value);
            writer.Number(question.Position.Value);
        }

        return into.WrittenSpan.ToArray();
    }

    /// <summary>Returns null if the request is malformed.</summary>
    public static GroupQuestion? Decode(ReadOnlySpan<byte> bytes)
    {
        MetadataReader reader = new(bytes);
        bool isKnown = reader.Byte() == Version;
        GroupVerb verb = (GroupVerb)reader.Byte();
        if (!isKnown || verb is < GroupVerb.Take or > GroupVerb.List)
        {
            return null;
        }

        GroupQuestion question = verb == GroupVerb.List
            ? new GroupQuestion(verb, new GroupKey(new TopicId(reader.Number()), default)) { Share = GroupRecordCodec.ReadPartition(ref reader) }
            : ReadFields(ref reader, new GroupQuestion(verb, GroupRecordCodec.ReadKey(ref reader)));
        return reader.IsAtEnd ? question : null;
    }

    public static MetadataWriter WriteReceipt(MetadataWriter writer, DeliveryReceipt receipt) =>
        writer.Number(receipt.Partition.Value).Number(receipt.Offset.Value).Write(receipt.Stamp);

    public static DeliveryReceipt ReadReceipt(ref MetadataReader reader) =>
        new(GroupRecordCodec.ReadPartition(ref reader), new Offset(reader.Number()), GroupRecordCodec.ReadStamp(ref reader));

    private static GroupQuestion ReadFields(ref MetadataReader reader, GroupQuestion question)
    {
        if (question.IsForEntries)
        {
            int max = reader.Number(Limits.GroupEntriesMax);
            reader.Require(max > 0);
            question = question with { EntriesMax = max, Wait = ReadTime(ref reader, Limits.GroupWaitMax) };
        }

        if (question.Verb is GroupVerb.Receive or GroupVerb.Extend)
        {
            question = question with { Visibility = ReadTime(ref reader, Limits.GroupVisibilityMax) };
        }

        if (question.Verb is GroupVerb.Acknowledge or GroupVerb.Release or GroupVerb.Extend)
        {
            return question with { Receipts = reader.List(Limits.GroupReceiptsMax, ReadReceipt) };
        }

        return question.Verb == GroupVerb.Place
            ? question with { Partition = GroupRecordCodec.ReadPartition(ref reader), Position = new Offset(reader.Number()) }
            : question;
    }

    private static TimeSpan ReadTime(ref MetadataReader reader, TimeSpan max) => TimeSpan.FromMilliseconds(reader.Number((int)max.TotalMilliseconds));
}
