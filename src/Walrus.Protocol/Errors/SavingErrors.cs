namespace Walrus.Protocol;

/// <summary>The error messages of SAVE and RESTORE, without the <c>ERR </c> prefix.</summary>
internal static class SavingErrors
{
    /// <summary>The SAVE argument is not a number.</summary>
    public const string SaveRequiresNumber = "SAVE requires a numeric share, or nothing";

    /// <summary>The requested consumer offset shard does not exist.</summary>
    public const string UnknownShare = "unknown share of the positions";

    private const string InvalidStart = "invalid restore: ";

    /// <summary>The RESTORE argument is invalid.</summary>
    public static string Invalid(string reason) => InvalidStart + reason;

    /// <summary>RESTORE cannot create the topic, because a topic of that name exists.</summary>
    public static string TopicIsThere(TopicName topic) => $"topic {topic} is there already";
}
