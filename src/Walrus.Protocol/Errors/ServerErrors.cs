namespace Walrus.Protocol;

/// <summary>Maps the text of an <c>ERR</c> response to a <see cref="ServerErrorCode"/>. The wire format carries only the text.</summary>
public static class ServerErrors
{
    /// <summary>Classifies an error message, given without the <c>ERR </c> prefix.</summary>
    public static ServerErrorCode Classify(string message)
    {
        ArgumentNullException.ThrowIfNull(message);

        // The order of the cases matters. Errors with free text after a colon come first, and are matched by the whole part before the
        // colon. Authorization errors come before the prefix checks, because they start with a user name, which could look like a prefix. A
        // topic or group name cannot cause a false match, because it contains no spaces.
        return message.Split(": ", 2)[0] switch
        {
            "outcome unknown" when ProducerTexts.IsUnknownProducer(message) => ServerErrorCode.UnknownProducer,
            "outcome unknown" => ServerErrorCode.OutcomeUnknown,
            "unavailable" when message == ErrorTexts.OpenTransaction => ServerErrorCode.OpenTransaction,
            "unavailable" => ServerErrorCode.Unavailable,
            "invalid access" or "invalid settings" or "invalid restore" or "invalid batch" or "invalid request" =>
                ServerErrorCode.InvalidRequest,
            ErrorTexts.TopicExists => ServerErrorCode.TopicAlreadyExists,
            GroupErrors.NotEmpty => ServerErrorCode.GroupNotEmpty,
            ErrorTexts.InvalidFrameLength => ServerErrorCode.InvalidFrameLength,
            AccessErrors.InvalidToken => ServerErrorCode.AuthenticationFailed,
            AccessErrors.NotAuthenticated => ServerErrorCode.NotAuthenticated,
            _ when message.Contains(" may not ", StringComparison.Ordinal) => ServerErrorCode.AccessDenied,
            _ => ClassifyFixedText(message) ?? ClassifyPrefix(message),
        };
    }

    /// <summary>
    /// True only if the error denies reading this topic. A denial of another operation, such as describing it, returns false.
    /// </summary>
    public static bool IsReadDenied(string message, TopicName topic) =>
        Classify(message) == ServerErrorCode.AccessDenied && message.EndsWith($" may not read topic {topic}", StringComparison.Ordinal);

    private static ServerErrorCode? ClassifyFixedText(string message) => message switch
    {
        ErrorTexts.UnknownCommand => ServerErrorCode.UnknownCommand,
        MirrorTexts.ConditionFailed => ServerErrorCode.ConditionFailed,
        ErrorTexts.InvalidUtf8 => ServerErrorCode.InvalidUtf8,
        ErrorTexts.TooManyConnections => ServerErrorCode.TooManyConnections,
        ProducerTexts.TooManyProducers => ServerErrorCode.TooManyProducers,
        AccessErrors.WrongNameOrPassword => ServerErrorCode.AuthenticationFailed,
        AccessErrors.NeedsTls or AccessErrors.TakesTlsOnly => ServerErrorCode.TlsRequired,
        AccessErrors.LoginTooLong or ErrorTexts.TrimBeyondEnd or GroupErrors.TooManyReceipts or GroupErrors.SeekRequiresPartition =>
            ServerErrorCode.InvalidRequest,
        _ when ProducerTexts.TryReadOutOfOrder(message, out _) => ServerErrorCode.OutOfOrderSequence,
        _ when ProducerTexts.TryReadFenced(message, out _) => ServerErrorCode.ProducerFenced,
        _ => null,
    };

    private static ServerErrorCode ClassifyPrefix(string message) => message.Split(' ', 3) switch
    {
        ["unknown", "topic", _] => ServerErrorCode.UnknownTopic,
        ["unknown", "partition", _] => ServerErrorCode.UnknownPartition,
        ["unknown", "segment", _] => ServerErrorCode.UnknownSegment,
        ["unknown", "group", _] => ServerErrorCode.UnknownGroup,
        ["unknown", "node", _] => ServerErrorCode.UnknownNode,
        ["unknown" or "invalid", ..] => ServerErrorCode.InvalidRequest,
        [var command, "requires" or "takes", _] when command.All(char.IsAsciiLetterUpper) => ServerErrorCode.InvalidRequest,
        _ => ServerErrorCode.Other,
    };
}
