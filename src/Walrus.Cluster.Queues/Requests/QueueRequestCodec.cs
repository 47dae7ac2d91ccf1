using System.Buffers;
using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>Encodes group coordinator requests (docs/internals/formats/cursors.md).</summary>
internal static class QueueRequestCodec
{
    private const byte Version = 1;
    private const byte QueueVersion = 2;
    private const byte ReasonVersion = 3;
    private const byte IsolationVersion = 4;
    private const byte ErrorVersion = 5;
    private const byte RestoreVerb = 10;

    public static byte[] Encode(QueueRpcRequest request)
    {
        ArrayBufferWriter<byte> into = new();
        MetadataWriter writer = new(into);
        writer.Byte(VersionOf(request));
        writer.Byte(request.IsRestore ? RestoreVerb : (byte)request.Verb);
        if (request.Verb == QueueVerb.List)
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

        if (request.Verb is QueueVerb.Receive or QueueVerb.Extend or QueueVerb.Pause)
        {
            writer.Number((long)request.Visibility.TotalMilliseconds);
        }

        if (request.Verb is QueueVerb.Acknowledge or QueueVerb.Release or QueueVerb.Extend or QueueVerb.Reject or QueueVerb.Defer)
        {
            writer.List(request.Receipts, WriteReceipt);
        }
        else if (request.Verb is QueueVerb.Place or >= QueueVerb.Finish)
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
            writer.Flag(request.KeepsExhausted).Reason(request.Reason).Flag(request.IsUnused).Number(request.ConfigVersion);
        }

        if (request.NeedsLevelFive)
        {
            WriteLevelFive(writer, request);
        }

        if (request.Error is not null)
        {
            writer.Reason(request.Error);
        }

        return into.WrittenSpan.ToArray();
    }

    /// <summary>Returns null if the request is malformed.</summary>
    public static QueueRpcRequest? Decode(ReadOnlySpan<byte> bytes)
    {
        MetadataReader reader = new(bytes);
        byte version = reader.Byte();
        byte code = reader.Byte();
        QueueVerb verb = code == RestoreVerb ? QueueVerb.Place : (QueueVerb)code;
        if (version is < Version or > ErrorVersion || verb is < QueueVerb.Take or > QueueVerb.GiveUp)
        {
            return null;
        }

        QueueRpcRequest request = verb == QueueVerb.List
            ? new QueueRpcRequest(
                verb, new QueueKey(new TopicId(reader.Number()), default)) { Share = QueueRecordCodec.ReadPartition(ref reader) }
            : ReadFields(ref reader, new QueueRpcRequest(verb, QueueRecordCodec.ReadKey(ref reader)) { IsRestore = code == RestoreVerb });
        if (version >= QueueVersion && verb != QueueVerb.List)
        {
            request = request with
            {
                IsWhole = reader.Flag(),
                Member = reader.Number(),
                Cause = new TopicId(reader.Number()),
                BytesMax = reader.Number(QueueRpcRequest.GroupAnswerBytes),
                Partitions = reader.List(PartitionNumber.PartitionsMax, QueueRecordCodec.ReadPartition),
                Starts = reader.List(PartitionNumber.PartitionsMax, static (ref from) => new Offset(from.Number())),
                Failures = QueueRecordCodec.ReadFailures(ref reader),
            };
        }

        if (version >= ReasonVersion && verb != QueueVerb.List)
        {
            request = request with
            {
                KeepsExhausted = reader.Flag(),
                Reason = QueueRecordCodec.ReadReason(ref reader),
                IsUnused = reader.Flag(),
                ConfigVersion = reader.Number(),
            };
        }

        if (version >= IsolationVersion && verb != QueueVerb.List)
        {
            request = request with
            {
                IsolatesSuspects = reader.Flag(),
                RunsAlone = reader.Flag(),
                IsMirrored = reader.Flag(),
                Delay = reader.Flag() ? ReadTime(ref reader, QueueLimits.VisibilityMax) : null,
                Ranges = ReadRanges(ref reader),
            };
        }

        if (version >= ErrorVersion && verb != QueueVerb.List)
        {
            request = request with { Error = QueueRecordCodec.ReadReason(ref reader, FailedDelivery.ErrorBytesMax) };
        }

        return reader.IsAtEnd && VersionOf(request) == version ? request : null;
    }

    public static MetadataWriter WriteReceipt(MetadataWriter writer, DeliveryReceipt receipt) =>
        writer.Number(receipt.Partition.Value).Number(receipt.Offset.Value).Write(receipt.Stamp);

    public static DeliveryReceipt ReadReceipt(ref MetadataReader reader) =>
        new(QueueRecordCodec.ReadPartition(ref reader), new Offset(reader.Number()), QueueRecordCodec.ReadStamp(ref reader));

    public static MetadataWriter WriteRanges(MetadataWriter writer, ImmutableArray<OffsetRange> ranges) =>
        writer.List(ranges, static (to, range) => to.Number(range.From.Value).Number(range.To.Value));

    public static ImmutableArray<OffsetRange> ReadRanges(ref MetadataReader reader) => reader.List(int.MaxValue, static (ref from) =>
    {
        OffsetRange range = new(new Offset(from.Number()), new Offset(from.Number()));
        from.Require(range.From < range.To);
        return range;
    });

    private static void WriteLevelFive(MetadataWriter writer, QueueRpcRequest request)
    {
        writer.Flag(request.IsolatesSuspects).Flag(request.RunsAlone).Flag(request.IsMirrored).Flag(request.Delay is not null);
        if (request.Delay is { } delay)
        {
            writer.Number((long)delay.TotalMilliseconds);
        }

        WriteRanges(writer, request.Ranges);
    }

    private static byte VersionOf(QueueRpcRequest request) => request switch
    {
        { Error: not null } => ErrorVersion,
        { NeedsLevelFive: true } => IsolationVersion,
        { NeedsLevelFour: true } => ReasonVersion,
        { NeedsLevelThree: true } => QueueVersion,
        _ => Version,
    };

    private static QueueRpcRequest ReadFields(ref MetadataReader reader, QueueRpcRequest request)
    {
        if (request.IsForEntries)
        {
            int max = reader.Number(QueueLimits.EntriesMax);
            reader.Require(max > 0);
            request = request with { EntriesMax = max, Wait = ReadTime(ref reader, QueueLimits.WaitMax) };
        }

        if (request.Verb is QueueVerb.Receive or QueueVerb.Extend or QueueVerb.Pause)
        {
            request = request with { Visibility = ReadTime(ref reader, QueueLimits.VisibilityMax) };
        }

        if (request.Verb is QueueVerb.Acknowledge or QueueVerb.Release or QueueVerb.Extend or QueueVerb.Reject or QueueVerb.Defer)
        {
            return request with { Receipts = reader.List(QueueLimits.ReceiptsMax, ReadReceipt) };
        }

        return request.Verb is QueueVerb.Place or >= QueueVerb.Finish
            ? request with { Partition = QueueRecordCodec.ReadPartition(ref reader), Position = new Offset(reader.Number()) }
            : request;
    }

    private static TimeSpan ReadTime(ref MetadataReader reader, TimeSpan max) =>
        TimeSpan.FromMilliseconds(reader.Number((int)max.TotalMilliseconds));
}
