using System.Buffers;

namespace Walrus.Cluster;

/// <summary>Encodes group coordinator requests (docs/internals/formats/cursors.md).</summary>
internal static class GroupRequestCodec
{
    private const byte Version = 1;
    private const byte QueueVersion = 2;
    private const byte ReasonVersion = 3;
    private const byte RestoreVerb = 10;

    public static byte[] Encode(GroupRpcRequest request)
    {
        ArrayBufferWriter<byte> into = new();
        MetadataWriter writer = new(into);
        writer.Byte(VersionOf(request));
        writer.Byte(request.IsRestore ? RestoreVerb : (byte)request.Verb);
        if (request.Verb == GroupVerb.List)
        {
            writer.Number(request.Key.Topic.Value);
            writer.Number(request.Share.Value);
            return into.WrittenSpan.ToArray();
        }

        writer.Write(request.Key);
        if (request.IsForEntries)
        {
            writer.Number(request.EntriesMax);
            writer.Number((long)request.Wait.TotalMilliseconds);
        }

        if (request.Verb is GroupVerb.Receive or GroupVerb.Extend or GroupVerb.Pause)
        {
            writer.Number((long)request.Visibility.TotalMilliseconds);
        }

        if (request.Verb is GroupVerb.Acknowledge or GroupVerb.Release or GroupVerb.Extend or GroupVerb.Reject or GroupVerb.Defer)
        {
            writer.List(request.Receipts, WriteReceipt);
        }
        else if (request.Verb == GroupVerb.Place)
        {
            writer.Number(request.Partition.Value);
            writer.Number(request.Position.Value);
        }

        if (request.NeedsLevelThree)
        {
            writer.Flag(request.IsWhole).Number(request.Member).Number(request.Cause.Value).Number(request.BytesMax)
                .List(request.Partitions, static (to, partition) => to.Number(partition.Value))
                .List(request.Starts, static (to, start) => to.Number(start.Value))
                .Write(request.Failures);
        }

        if (request.NeedsLevelFour)
        {
            writer.Flag(request.KeepsExhausted).Reason(request.Reason);
        }

        return into.WrittenSpan.ToArray();
    }

    /// <summary>Returns null if the request is malformed.</summary>
    public static GroupRpcRequest? Decode(ReadOnlySpan<byte> bytes)
    {
        MetadataReader reader = new(bytes);
        byte version = reader.Byte();
        byte code = reader.Byte();
        GroupVerb verb = code == RestoreVerb ? GroupVerb.Place : (GroupVerb)code;
        if (version is not (Version or QueueVersion or ReasonVersion) || verb is < GroupVerb.Take or > GroupVerb.Defer)
        {
            return null;
        }

        GroupRpcRequest request = verb == GroupVerb.List
            ? new GroupRpcRequest(
                verb, new GroupKey(new TopicId(reader.Number()), default)) { Share = GroupRecordCodec.ReadPartition(ref reader) }
            : ReadFields(ref reader, new GroupRpcRequest(verb, GroupRecordCodec.ReadKey(ref reader)) { IsRestore = code == RestoreVerb });
        if (version >= QueueVersion && verb != GroupVerb.List)
        {
            request = request with
            {
                IsWhole = reader.Flag(),
                Member = reader.Number(),
                Cause = new TopicId(reader.Number()),
                BytesMax = reader.Number(Limits.GroupAnswerBytes),
                Partitions = reader.List(Limits.TopicPartitionsMax, GroupRecordCodec.ReadPartition),
                Starts = reader.List(Limits.TopicPartitionsMax, static (ref from) => new Offset(from.Number())),
                Failures = GroupRecordCodec.ReadFailures(ref reader),
            };
        }

        if (version == ReasonVersion && verb != GroupVerb.List)
        {
            request = request with { KeepsExhausted = reader.Flag(), Reason = GroupRecordCodec.ReadReason(ref reader) };
        }

        return reader.IsAtEnd && VersionOf(request) == version ? request : null;
    }

    public static MetadataWriter WriteReceipt(MetadataWriter writer, DeliveryReceipt receipt) =>
        writer.Number(receipt.Partition.Value).Number(receipt.Offset.Value).Write(receipt.Stamp);

    public static DeliveryReceipt ReadReceipt(ref MetadataReader reader) =>
        new(GroupRecordCodec.ReadPartition(ref reader), new Offset(reader.Number()), GroupRecordCodec.ReadStamp(ref reader));

    private static byte VersionOf(GroupRpcRequest request) =>
        request.NeedsLevelFour ? ReasonVersion : request.NeedsLevelThree ? QueueVersion : Version;

    private static GroupRpcRequest ReadFields(ref MetadataReader reader, GroupRpcRequest request)
    {
        if (request.IsForEntries)
        {
            int max = reader.Number(Limits.GroupEntriesMax);
            reader.Require(max > 0);
            request = request with { EntriesMax = max, Wait = ReadTime(ref reader, Limits.GroupWaitMax) };
        }

        if (request.Verb is GroupVerb.Receive or GroupVerb.Extend or GroupVerb.Pause)
        {
            request = request with { Visibility = ReadTime(ref reader, Limits.GroupVisibilityMax) };
        }

        if (request.Verb is GroupVerb.Acknowledge or GroupVerb.Release or GroupVerb.Extend or GroupVerb.Reject or GroupVerb.Defer)
        {
            return request with { Receipts = reader.List(Limits.GroupReceiptsMax, ReadReceipt) };
        }

        return request.Verb == GroupVerb.Place
            ? request with { Partition = GroupRecordCodec.ReadPartition(ref reader), Position = new Offset(reader.Number()) }
            : request;
    }

    private static TimeSpan ReadTime(ref MetadataReader reader, TimeSpan max) =>
        TimeSpan.FromMilliseconds(reader.Number((int)max.TotalMilliseconds));
}
