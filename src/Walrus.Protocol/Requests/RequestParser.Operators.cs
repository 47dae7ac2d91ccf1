using System.Buffers;

namespace Walrus.Protocol;

internal static partial class RequestParser
{
    private static Request ParseDefaults(in ReadOnlySequence<byte> body, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest)
    {
        ReadOnlySequence<byte> argument = body.Slice(head.Length - rest.Length);
        return IsBlank(argument)
            ? new Request { Kind = RequestKind.Defaults }
            : ParseSettings(new Request { Kind = RequestKind.SetDefaults }, argument);
    }

    private static Request ParseSettings(in Request request, in ReadOnlySequence<byte> json) =>
        SettingsPatchJson.TryRead(json, out SettingsPatch? patch, out string? error)
            ? new Request { Kind = request.Kind, Topic = request.Topic, Settings = patch }
            : Request.Rejected(ErrorTexts.InvalidSettings(error));

    private static Request ParseTrim(TopicName topic, ReadOnlySpan<byte> rest)
    {
        if (!TryNumber(NextWord(ref rest), int.MaxValue, out long segment))
        {
            return Request.Rejected(ErrorTexts.TrimRequiresNumericSegment);
        }

        long partition = 0;
        if (!IsBlank(rest) && !TryNumber(NextWord(ref rest), int.MaxValue, out partition))
        {
            return Request.Rejected(ErrorTexts.TrimRequiresNumericPartition);
        }

        long index = 0;
        return (IsBlank(rest) || TryNumber(NextWord(ref rest), Offset.NumberMax, out index)) && IsBlank(rest)
            ? new Request
            {
                Kind = RequestKind.Trim,
                Topic = topic,
                Segment = new SegmentNumber((int)segment),
                Partition = (int)partition,
                Index = index,
            }
            : Request.Rejected(ErrorTexts.TooManyArguments(RequestKind.Trim));
    }

    private static Request ParseLevel(ReadOnlySpan<byte> rest, bool isCut)
    {
        if (!TryNumber(NextWord(ref rest), ushort.MaxValue, out long level))
        {
            return Request.Rejected(ErrorTexts.LevelRequiresNumber);
        }

        return isCut || !IsBlank(rest)
            ? Request.Rejected(ErrorTexts.TooManyArguments(RequestKind.Level))
            : new Request { Kind = RequestKind.Level, Level = new FormatLevel((int)level) };
    }

    private static Request ParseNode(RequestKind kind, ReadOnlySpan<byte> rest, bool isCut)
    {
        ReadOnlySpan<byte> word = NextWord(ref rest);
        if (word.IsEmpty)
        {
            return Request.Rejected(ErrorTexts.RequiresNode(kind));
        }

        if (!TryNumber(word, Offset.NumberMax, out long node) || node == 0)
        {
            return Request.Rejected(ErrorTexts.RequiresNumericNode(kind));
        }

        ReadOnlySpan<byte> further = rest;
        bool isForced = kind == RequestKind.Remove && NextWord(ref further).SequenceEqual(CommandWords.Force);
        return isCut || !IsBlank(isForced ? further : rest)
            ? Request.Rejected(ErrorTexts.TooManyArguments(kind))
            : new Request { Kind = kind, Node = new NodeId(node), IsForced = isForced };
    }

    private static bool IsBlank(in ReadOnlySequence<byte> bytes)
    {
        foreach (ReadOnlyMemory<byte> piece in bytes)
        {
            if (!IsBlank(piece.Span))
            {
                return false;
            }
        }

        return true;
    }
}
