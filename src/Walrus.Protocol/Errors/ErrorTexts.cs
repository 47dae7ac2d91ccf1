using System.Text;

namespace Walrus.Protocol;

/// <summary>
/// Error messages of the native protocol, without the <c>ERR </c> prefix. Released clients match these texts, so they are stable. See
/// <see cref="ServerErrors.Classify"/> and docs/protocol.md.
/// </summary>
internal static class ErrorTexts
{
    /// <summary>The first token is not a known command. Commands are upper case.</summary>
    public const string UnknownCommand = "unknown command";

    /// <summary>The frame's body is not UTF-8.</summary>
    public const string InvalidUtf8 = "invalid utf-8";

    /// <summary>The error for a frame of length 0. It is also the prefix of the <see cref="FrameTooLong"/> message.</summary>
    public const string InvalidFrameLength = "invalid frame length";

    /// <summary>The REGISTER partition count is not a number from 1 to 1,024.</summary>
    public const string InvalidPartitionCount = "invalid partition count";

    /// <summary>The error for a PUT request with no space after the topic. With that space, an empty payload is valid.</summary>
    public const string PutRequiresPayload = "PUT requires a payload";

    /// <summary>The error for a CONFIGURE request without the settings argument.</summary>
    public const string ConfigureRequiresSettings = "CONFIGURE requires settings";

    /// <summary>The error for a FETCH request without the segment argument.</summary>
    public const string FetchRequiresSegment = "FETCH requires a segment";

    /// <summary>The error for a FETCH request without the index argument.</summary>
    public const string FetchRequiresIndex = "FETCH requires an index";

    /// <summary>The FETCH segment is not a decimal number from 0 to 2^31-1.</summary>
    public const string FetchRequiresNumericSegment = "FETCH requires a numeric segment";

    /// <summary>The FETCH index is not a decimal number from 0 to 2^63-1.</summary>
    public const string FetchRequiresNumericIndex = "FETCH requires a numeric index";

    /// <summary>The FETCH partition is not a decimal number from 0 to 2^31-1.</summary>
    public const string FetchRequiresNumericPartition = "FETCH requires a numeric partition";

    /// <summary>The FETCH topic ID is not a decimal number from 1 to 2^60.</summary>
    public const string FetchRequiresNumericTopicId = "FETCH requires a numeric topic id";

    /// <summary>The error for a TRIM request without the segment argument.</summary>
    public const string TrimRequiresSegment = "TRIM requires a segment";

    /// <summary>The TRIM segment is not a decimal number from 0 to 2^31-1.</summary>
    public const string TrimRequiresNumericSegment = "TRIM requires a numeric segment";

    /// <summary>The TRIM partition is not a decimal number from 0 to 2^31-1.</summary>
    public const string TrimRequiresNumericPartition = "TRIM requires a numeric partition";

    /// <summary>The error for a TRIM request whose position is beyond the end of the log.</summary>
    public const string TrimBeyondEnd = "there is no such entry yet, so nothing was trimmed";

    /// <summary>The LEVEL argument is missing, or is not a decimal number from 0 to 65535.</summary>
    public const string LevelRequiresNumber = "LEVEL requires a number";

    /// <summary>The node has reached its connection limit. It closes the new connection without executing any of its requests.</summary>
    public const string TooManyConnections = "too many connections";

    /// <summary>A read of a sealed segment has reached a record of a transaction that is still open.</summary>
    public const string OpenTransaction = "unavailable: the next record belongs to an open transaction";

    /// <summary>
    /// The partition's end offset is unknown, because its leader is unavailable. The request had no effect, and a retry may succeed.
    /// </summary>
    public const string EndUnavailable = "unavailable: nobody can tell at the moment where the partition ends";

    /// <summary>The request had no effect, and another node can execute it.</summary>
    public const string NodeOutOfService = "unavailable: this node's disk is hung; use another node";

    /// <summary>The leading words of the error with which CREATE-TOPIC rejects an existing topic.</summary>
    public const string TopicExists = "topic already exists";

    private const string OutcomeUnknownStart = "outcome unknown";

    /// <summary>The frame's declared <paramref name="length"/> exceeds the broker's limit of <paramref name="max"/> bytes.</summary>
    public static string FrameTooLong(uint length, int max) =>
        $"{InvalidFrameLength}: {length} bytes, and the broker takes {max} (--max-frame-bytes)";

    /// <summary>The topic argument is missing.</summary>
    public static string RequiresTopic(RequestKind kind) => kind switch
    {
        RequestKind.Register or RequestKind.Put or RequestKind.Get or RequestKind.Fetch or RequestKind.State
            or RequestKind.Describe or RequestKind.Delete or RequestKind.Trim or RequestKind.Configure or RequestKind.Produce
            or RequestKind.Append or RequestKind.AppendAt or RequestKind.Read => $"{RequestKinds.WordOf(kind)} requires a topic",
        _ when GroupKinds.Contains(kind) => $"{RequestKinds.WordOf(kind)} requires a topic",
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "This command takes no topic."),
    };

    /// <summary>The node argument is missing.</summary>
    public static string RequiresNode(RequestKind kind) => $"{RequestKinds.WordOf(kind)} requires a node";

    /// <summary>The node argument is not a number from 1 to 2^60.</summary>
    public static string RequiresNumericNode(RequestKind kind) => $"{RequestKinds.WordOf(kind)} requires a numeric node";

    /// <summary>The settings are malformed, unknown or out of range.</summary>
    public static string InvalidSettings(string reason) => "invalid settings: " + reason;

    /// <summary>The cluster has never had a node with this ID.</summary>
    public static string UnknownNode(NodeId node) => $"unknown node {node}";

    /// <summary>Text follows the command's last argument.</summary>
    public static string TooManyArguments(RequestKind kind) => kind switch
    {
        RequestKind.Put or RequestKind.Configure or RequestKind.SetDefaults or RequestKind.Produce or RequestKind.Append
            or RequestKind.AppendAt =>
            throw new ArgumentOutOfRangeException(
                nameof(kind), kind, "This command ends with a free-form payload, so it cannot have too many arguments."),
        _ => $"{RequestKinds.WordOf(kind)} takes no further arguments",
    };

    /// <summary>The topic name is invalid or reserved. An overlong name is truncated in the message.</summary>
    public static string InvalidTopicName(ReadOnlySpan<byte> name)
    {
        if (name.Length <= NameRules.CharsMax)
        {
            return string.Concat("invalid topic name ", Encoding.UTF8.GetString(name));
        }

        int end = NameRules.CharsMax;
        while (end > 0 && (name[end] & 0xC0) == 0x80)
        {
            end--;
        }

        return string.Concat("invalid topic name ", Encoding.UTF8.GetString(name[..end]), "...");
    }

    /// <summary>The topic does not exist.</summary>
    public static string UnknownTopic(TopicName topic) => string.Concat("unknown topic ", topic.Value);

    /// <summary>The error for a FETCH or TRIM request that names a partition that the topic does not have.</summary>
    public static string UnknownPartition(TopicName topic, int partition) => $"unknown partition {partition} of topic {topic.Value}";

    /// <summary>The FETCH or TRIM segment does not exist: its number is 0, or above that of the open segment.</summary>
    public static string UnknownSegment(TopicName topic, SegmentNumber segment) => $"unknown segment {segment} of topic {topic.Value}";

    /// <summary>The request had no effect, because the leader is unreachable or not elected. A retry may succeed.</summary>
    public static string Unavailable(string? why) => why is null ? "unavailable" : $"unavailable: {why}";

    /// <summary>The request may or may not take effect, now or later: the response was lost. A retry may apply it twice.</summary>
    public static string OutcomeUnknown(string? why) => why is null ? OutcomeUnknownStart : $"{OutcomeUnknownStart}: {why}";

    /// <summary>Whether the error has the prefix of <see cref="OutcomeUnknown"/>.</summary>
    public static bool IsOutcomeUnknown(string error)
    {
        ArgumentNullException.ThrowIfNull(error);
        return error.StartsWith(OutcomeUnknownStart, StringComparison.Ordinal);
    }
}
