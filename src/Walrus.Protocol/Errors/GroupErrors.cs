namespace Walrus.Protocol;

/// <summary>The stable error messages of consumer group requests.</summary>
internal static class GroupErrors
{
    /// <summary>The <c>max</c> argument of TAKE or RECEIVE is not a number from 1 to 1,000.</summary>
    public const string InvalidEntryCount = "invalid entry count";

    /// <summary>The <c>wait</c> argument is not a number of milliseconds from 0 to 10 seconds.</summary>
    public const string InvalidWait = "invalid wait time";

    /// <summary>
    /// The visibility timeout is not a number of milliseconds from 10 ms to
    /// 12 hours.
    /// </summary>
    public const string InvalidVisibility = "invalid visibility time";

    /// <summary>
    /// The request is too long, or has more than 1,000 receipts (tokens that identify deliveries).
    /// </summary>
    public const string TooManyReceipts = "too many receipts";

    /// <summary>The SEEK target is not <c>start</c>, <c>end</c> or an offset.</summary>
    public const string InvalidPlace = "invalid place: start, end or an offset";

    /// <summary>The SEEK partition is not a number.</summary>
    public const string SeekRequiresNumericPartition = "SEEK requires a numeric partition";

    /// <summary>SEEK to an offset needs a partition, because the topic has several.</summary>
    public const string SeekRequiresPartition = "SEEK to an offset requires a partition";

    /// <summary>The prefix of the error for a change that is rejected because the Kafka group still has members.</summary>
    public const string NotEmpty = "group is not empty";

    internal const string InvalidDelay = "invalid request: the delay of RELEASE must be from 0 to 43200000 ms";

    /// <summary>The group argument is missing.</summary>
    public static string RequiresGroup(RequestKind kind) => $"{RequestKinds.WordOf(kind)} requires a group";

    /// <summary>The visibility timeout is missing.</summary>
    public static string RequiresVisibility(RequestKind kind) => $"{RequestKinds.WordOf(kind)} requires a visibility time";

    /// <summary>ACK, RELEASE or EXTEND has no receipt argument. A receipt is the token that RECEIVE returns with each entry.</summary>
    public static string RequiresReceipt(RequestKind kind) => $"{RequestKinds.WordOf(kind)} requires a receipt";

    /// <summary>SEEK has no target position.</summary>
    public static string RequiresPlace => "SEEK requires a place";

    /// <summary>The group name is invalid or reserved. An overlong name is truncated in the message.</summary>
    public static string InvalidGroupName(string name) =>
        name.Length <= NameRules.CharsMax ? $"invalid group name {name}" : $"invalid group name {name[..NameRules.CharsMax]}...";

    /// <summary>A receipt (the token that RECEIVE returns with each entry) is malformed.</summary>
    public static string InvalidReceipt(string receipt) =>
        receipt.Length <= QueueLimits.ReceiptCharsMax
            ? $"invalid receipt {receipt}"
            : $"invalid receipt {receipt[..QueueLimits.ReceiptCharsMax]}...";

    /// <summary>The group was never created, or was deleted.</summary>
    public static string UnknownGroup(TopicName topic, CursorName group) => $"unknown group {group} of topic {topic}";

    /// <summary>The SEEK offset is beyond the end of the partition.</summary>
    public static string BeyondEnd(TopicName topic, int partition, long offset, long end) =>
        $"offset {offset} is beyond the end of partition {partition} of topic {topic}, which is {end}";
}
