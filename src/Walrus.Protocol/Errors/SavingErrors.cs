namespace Walrus.Protocol;

/// <summary>What clients are answered about backups, without the <c>ERR </c> before it.</summary>
public static class SavingErrors
{
    /// <summary>SAVE with something else than one number.</summary>
    public const string SaveRequiresNumber = "SAVE requires a numeric share, or nothing";

    /// <summary>SAVE of a part that positions do not have.</summary>
    public const string UnknownShare = "unknown share of the positions";

    private const string InvalidStart = "invalid restore: ";

    /// <summary>A RESTORE that makes no sense.</summary>
    public static string Invalid(string reason) => InvalidStart + reason;

    /// <summary>RESTORE of a topic whose name is taken.</summary>
    public static string TopicIsThere(TopicName topic) => $"topic {topic} is there already";
}
