namespace Walrus.Protocol;

/// <summary>The error messages of APPEND-AT and of mirror topics, without the <c>ERR </c> prefix.</summary>
internal static class MirrorTexts
{
    public const string AppendAtRequiresAll =
        "APPEND-AT requires the topic's id, the expected end offset, MIRROR or RESTORE, a partition number and a batch";

    public const string ConditionFailed = "condition failed: the log has another end offset, or the topic was recreated or promoted";

    public static string ReadOnly(TopicName topic) =>
        $"invalid request: topic {topic} is a read-only mirror; change its source, or run `walrus-cli mirror promote`";
}
