using System.Buffers;

namespace Walrus.Protocol;

/// <summary>
/// Parses a frame's body into a <see cref="Request"/>. A request is a keyword and its arguments, separated by single spaces. A payload is
/// the rest of the frame, byte for byte. Commands without a payload ignore trailing white space. Missing arguments are reported before
/// invalid names or numbers. See also <see cref="RequestWriter"/>.
/// </summary>
internal static partial class RequestParser
{
    // The parser tokenizes only this many leading bytes of a body. That covers the longest command without a payload, a 335-byte FETCH.
    private const int HeadBytesMax = 512;

    private const byte Space = (byte)' ';

    private static readonly SearchValues<byte> WhiteSpace = SearchValues.Create(" \t\r\n\v\f"u8);

    /// <inheritdoc cref="Parse(in ReadOnlySequence{byte}, TopicNameCache?)"/>
    public static Request Parse(ReadOnlyMemory<byte> body, TopicNameCache? names = null) =>
        Parse(new ReadOnlySequence<byte>(body), names);

    /// <summary>
    /// Parses a frame body. Never throws on malformed input. The payload is a slice of <paramref name="body"/>, and
    /// <paramref name="names"/> avoids allocating topic names.
    /// </summary>
    public static Request Parse(in ReadOnlySequence<byte> body, TopicNameCache? names = null)
    {
        bool isBinary = BeginsWith(body, "APPEND "u8) || BeginsWith(body, "APPEND-AT "u8);
        if (!isBinary && !Utf8Validation.IsValid(body))
        {
            return Request.Rejected(ErrorTexts.InvalidUtf8);
        }

        ReadOnlySequence<byte> command = isBinary || BeginsWith(body, "PUT "u8) || BeginsWith(body, "PRODUCE "u8)
            ? body
            : WithoutBlankEnd(body);
        int headBytes = (int)Math.Min(command.Length, HeadBytesMax);
        if (command.FirstSpan.Length >= headBytes)
        {
            return ParseHead(command, command.FirstSpan[..headBytes], names);
        }

        Span<byte> copy = stackalloc byte[HeadBytesMax];
        command.Slice(0, headBytes).CopyTo(copy);
        return ParseHead(command, copy[..headBytes], names);
    }

    private static Request ParseHead(in ReadOnlySequence<byte> body, ReadOnlySpan<byte> head, TopicNameCache? names)
    {
        ReadOnlySpan<byte> rest = head;
        RequestKind kind = CommandWords.Find(NextWord(ref rest));
        if (kind == RequestKind.Invalid)
        {
            return Request.Rejected(ErrorTexts.UnknownCommand);
        }

        // The body is longer than the tokenized prefix. That is valid only for a command with a payload or another long argument.
        bool isCut = body.Length > head.Length;
        if (kind == RequestKind.Level)
        {
            return ParseLevel(rest, isCut);
        }

        if (kind is RequestKind.Auth or RequestKind.Access)
        {
            ReadOnlySequence<byte> arguments = body.Slice(head.Length - rest.Length);
            return kind == RequestKind.Auth ? ParseAuth(arguments) : ParseAccess(arguments);
        }

        if (AdminCommands.Contains(kind))
        {
            return ParseAdmin(kind, body.Slice(head.Length - rest.Length));
        }

        if (kind is RequestKind.Save or RequestKind.Restore)
        {
            return kind == RequestKind.Restore ? ParseRestore(body.Slice(head.Length - rest.Length)) : ParseSave(rest);
        }

        if (kind is RequestKind.Defaults or RequestKind.Remove or RequestKind.Drain or RequestKind.Undrain)
        {
            return kind == RequestKind.Defaults ? ParseDefaults(body, head, rest) : ParseNode(kind, rest, isCut);
        }

        if (kind is RequestKind.Metrics or RequestKind.Topics or RequestKind.Cluster or RequestKind.Producer)
        {
            return isCut || !IsBlank(rest) ? Request.Rejected(ErrorTexts.TooManyArguments(kind)) : new Request { Kind = kind };
        }

        return GroupKinds.Contains(kind)
            ? ParseGroup(kind, body.Slice(head.Length - rest.Length), names)
            : ParseTopic(kind, body, head, rest, names);
    }

    private static Request ParseTopic(
        RequestKind kind, in ReadOnlySequence<byte> body, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest, TopicNameCache? names)
    {
        bool isCut = body.Length > head.Length;
        ReadOnlySpan<byte> afterWord = rest;
        ReadOnlySpan<byte> nameBytes = NextWord(ref rest);
        if (nameBytes.IsEmpty)
        {
            return Request.Rejected(ErrorTexts.RequiresTopic(kind));
        }

        bool nameEnds = afterWord.Length > nameBytes.Length;
        if (MissingArgument(kind, nameEnds || isCut, rest, isCut) is { } missing)
        {
            return Request.Rejected(missing);
        }

        if (!TryName(nameBytes, names, out TopicName topic) || (topic.IsReserved && kind != RequestKind.Trim))
        {
            return Request.Rejected(ErrorTexts.InvalidTopicName(nameBytes));
        }

        if (kind == RequestKind.Put)
        {
            return new Request { Kind = kind, Topic = topic, Payload = body.Slice(head.Length - rest.Length) };
        }

        if (kind == RequestKind.Produce)
        {
            return ParseProduce(topic, body, head, rest);
        }

        if (kind is RequestKind.Append or RequestKind.AppendAt)
        {
            return kind == RequestKind.Append ? ParseAppend(topic, body, head, rest) : ParseAppendAt(topic, body, head, rest);
        }

        if (kind == RequestKind.Configure)
        {
            return ParseSettings(new Request { Kind = kind, Topic = topic }, body.Slice(head.Length - rest.Length));
        }

        return isCut ? Request.Rejected(ErrorTexts.TooManyArguments(kind)) : ParseNumbers(kind, topic, rest);
    }

    private static string? MissingArgument(RequestKind kind, bool nameEnds, ReadOnlySpan<byte> afterName, bool isCut) => kind switch
    {
        RequestKind.Put when !nameEnds => ErrorTexts.PutRequiresPayload,
        RequestKind.Configure when IsBlank(afterName) && !isCut => ErrorTexts.ConfigureRequiresSettings,
        RequestKind.Fetch when !nameEnds || afterName.IsEmpty || afterName[0] == Space => ErrorTexts.FetchRequiresSegment,
        RequestKind.Trim when IsBlank(afterName) => ErrorTexts.TrimRequiresSegment,
        _ => null,
    };

    private static Request ParseNumbers(RequestKind kind, TopicName topic, ReadOnlySpan<byte> rest)
    {
        if (kind == RequestKind.Fetch)
        {
            return ParseFetch(topic, rest);
        }

        if (kind == RequestKind.Trim)
        {
            return ParseTrim(topic, rest);
        }

        if (kind == RequestKind.Read)
        {
            return ParseRead(topic, rest);
        }

        if (kind == RequestKind.Register && !IsBlank(rest))
        {
            bool isCount = TryNumber(NextWord(ref rest), PartitionNumber.PartitionsMax, out long partitions) && partitions >= 1;
            return !isCount ? Request.Rejected(ErrorTexts.InvalidPartitionCount)
                : IsBlank(rest) ? new Request { Kind = kind, Topic = topic, Partitions = (int)partitions }
                : Request.Rejected(ErrorTexts.TooManyArguments(kind));
        }

        return IsBlank(rest)
            ? new Request { Kind = kind, Topic = topic, Partitions = kind == RequestKind.Register ? 1 : 0 }
            : Request.Rejected(ErrorTexts.TooManyArguments(kind));
    }

    private static Request ParseFetch(TopicName topic, ReadOnlySpan<byte> rest)
    {
        ReadOnlySpan<byte> segmentWord = NextWord(ref rest);
        ReadOnlySpan<byte> indexWord = NextWord(ref rest);
        if (indexWord.IsEmpty)
        {
            return Request.Rejected(ErrorTexts.FetchRequiresIndex);
        }

        if (!TryNumber(segmentWord, int.MaxValue, out long segment))
        {
            return Request.Rejected(ErrorTexts.FetchRequiresNumericSegment);
        }

        if (!TryNumber(indexWord, long.MaxValue, out long index))
        {
            return Request.Rejected(ErrorTexts.FetchRequiresNumericIndex);
        }

        long partition = 0;
        if (!IsBlank(rest) && !TryNumber(NextWord(ref rest), int.MaxValue, out partition))
        {
            return Request.Rejected(ErrorTexts.FetchRequiresNumericPartition);
        }

        long id = TopicId.None.Value;
        if (!IsBlank(rest) && (!TryNumber(NextWord(ref rest), Offset.NumberMax, out id) || id < TopicId.First.Value))
        {
            return Request.Rejected(ErrorTexts.FetchRequiresNumericTopicId);
        }

        return IsBlank(rest)
            ? new Request
            {
                Kind = RequestKind.Fetch,
                Topic = topic,
                Segment = new SegmentNumber((int)segment),
                Index = index,
                Partition = (int)partition,
                TopicId = new TopicId(id),
            }
            : Request.Rejected(ErrorTexts.TooManyArguments(RequestKind.Fetch));
    }

    private static bool TryName(ReadOnlySpan<byte> bytes, TopicNameCache? names, out TopicName topic) =>
        names is null ? TopicNameCache.TryParse(bytes, out topic) : names.TryGet(bytes, out topic);

    /// <summary>Consumes the next token and one following space.</summary>
    private static ReadOnlySpan<byte> NextWord(ref ReadOnlySpan<byte> rest)
    {
        int end = rest.IndexOf(Space);
        ReadOnlySpan<byte> word = end < 0 ? rest : rest[..end];
        rest = end < 0 ? [] : rest[(end + 1)..];
        return word;
    }

    /// <summary>Tests for a prefix that may span buffer segments.</summary>
    private static bool BeginsWith(in ReadOnlySequence<byte> body, ReadOnlySpan<byte> word)
    {
        if (body.FirstSpan.Length >= word.Length || body.Length < word.Length)
        {
            return body.FirstSpan.StartsWith(word);
        }

        Span<byte> head = stackalloc byte[word.Length];
        body.Slice(0, head.Length).CopyTo(head);
        return head.SequenceEqual(word);
    }

    /// <summary>Trims trailing white space, because some clients send a line ending.</summary>
    private static ReadOnlySequence<byte> WithoutBlankEnd(in ReadOnlySequence<byte> body)
    {
        if (body.IsSingleSegment)
        {
            return body.Slice(0, body.FirstSpan.LastIndexOfAnyExcept(WhiteSpace) + 1);
        }

        long end = 0;
        long passed = 0;
        foreach (ReadOnlyMemory<byte> piece in body)
        {
            int last = piece.Span.LastIndexOfAnyExcept(WhiteSpace);
            end = last < 0 ? end : passed + last + 1;
            passed += piece.Length;
        }

        return body.Slice(0, end);
    }

    /// <summary>Whether only spaces remain.</summary>
    private static bool IsBlank(ReadOnlySpan<byte> rest) => !rest.ContainsAnyExcept(Space);

    /// <summary>
    /// Parses an unsigned decimal number. Leading zeros are allowed. Returns false if the text is empty, has any non-digit, or exceeds
    /// <paramref name="max"/>.
    /// </summary>
    internal static bool TryNumber(ReadOnlySpan<byte> digits, long max, out long number)
    {
        number = 0;
        foreach (byte digit in digits)
        {
            int value = digit - '0';
            if (value is < 0 or > 9 || number > (max - value) / 10)
            {
                return false;
            }

            number = (number * 10) + value;
        }

        return !digits.IsEmpty;
    }
}
