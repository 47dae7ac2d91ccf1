using System.Buffers;

namespace Walrus.Protocol;

internal static partial class RequestParser
{
    private static Request ParseAppend(TopicName topic, in ReadOnlySequence<byte> body, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest)
    {
        ReadOnlySpan<byte> partitionWord = NextWord(ref rest);
        ReadOnlySequence<byte> batch = body.Slice(head.Length - rest.Length);
        if (partitionWord.IsEmpty || batch.IsEmpty)
        {
            return Request.Rejected(BatchTexts.AppendRequiresAll);
        }

        long partition = Request.AnyPartition;
        return partitionWord.SequenceEqual(CommandWords.Any) || TryNumber(partitionWord, int.MaxValue, out partition)
            ? new Request { Kind = RequestKind.Append, Topic = topic, Partition = (int)partition, Payload = batch }
            : Request.Rejected(BatchTexts.AppendRequiresPartition);
    }

    private static Request ParseAppendAt(TopicName topic, in ReadOnlySequence<byte> body, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest)
    {
        bool hasId = TryNumber(NextWord(ref rest), Offset.NumberMax, out long id);
        bool hasEnd = TryNumber(NextWord(ref rest), Offset.NumberMax, out long end);
        ReadOnlySpan<byte> mode = NextWord(ref rest);
        bool isMirrored = mode.SequenceEqual("MIRROR"u8);
        return hasId && hasEnd && (isMirrored || mode.SequenceEqual("RESTORE"u8))
            && ParseAppend(topic, body, head, rest) is { Kind: RequestKind.Append, Partition: >= 0 } append
            ? append with { Kind = RequestKind.AppendAt, Condition = new(new TopicId(id), new Offset(end), isMirrored) }
            : Request.Rejected(MirrorTexts.AppendAtRequiresAll);
    }

    private static Request ParseRead(TopicName topic, ReadOnlySpan<byte> rest)
    {
        ReadOnlySpan<byte> partitionWord = NextWord(ref rest);
        ReadOnlySpan<byte> segmentWord = NextWord(ref rest);
        ReadOnlySpan<byte> indexWord = NextWord(ref rest);
        ReadOnlySpan<byte> bytesWord = NextWord(ref rest);
        if (bytesWord.IsEmpty)
        {
            return Request.Rejected(BatchTexts.ReadRequiresAll);
        }

        ReadOnlySpan<byte> idWord = NextWord(ref rest);
        ReadOnlySpan<byte> option = NextWord(ref rest);
        bool readsRetries = option.SequenceEqual("RETRIES"u8);
        bool skipsHidden = readsRetries || option.SequenceEqual("SKIP"u8);
        bool readsUncommitted = option.SequenceEqual("UNCOMMITTED"u8);
        long id = TopicId.None.Value;
        return TryNumber(partitionWord, int.MaxValue, out long partition)
            && TryNumber(segmentWord, int.MaxValue, out long segment)
            && TryNumber(indexWord, long.MaxValue, out long index)
            && TryNumber(bytesWord, int.MaxValue, out long bytes) && bytes > 0
            && (idWord.IsEmpty || (TryNumber(idWord, Offset.NumberMax, out id) && id >= TopicId.First.Value))
            && (option.IsEmpty || skipsHidden || readsUncommitted) && IsBlank(rest)
            ? new Request
            {
                Kind = RequestKind.Read,
                Topic = topic,
                Partition = (int)partition,
                Segment = new SegmentNumber((int)segment),
                Index = index,
                BytesMax = (int)bytes,
                TopicId = new TopicId(id),
                SkipsHidden = skipsHidden,
                ReadsUncommitted = readsUncommitted,
                ReadsRetries = readsRetries,
            }
            : Request.Rejected(BatchTexts.ReadRequiresNumbers);
    }
}
