using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands.Groups;

/// <summary>Answers that the commands about consumer groups share.</summary>
internal static class GroupReplies
{
    /// <summary>What a call that was not done is answered with.</summary>
    public static Reply Failure(CursorFate fate, TopicName topic, string? reason) => fate switch
    {
        CursorFate.TopicGone => Reply.TopicGone(topic),
        CursorFate.Unknown => Reply.Error(ErrorTexts.OutcomeUnknown(reason)),
        CursorFate.Refused => Reply.Error(reason ?? "refused"),
        _ => Reply.Error(ErrorTexts.Unavailable(reason)),
    };

    /// <summary><c>OK</c>, or why not.</summary>
    public static Reply Of(GroupAnswer change, TopicName topic) => change.Fate == CursorFate.Done ? Reply.Ok : Failure(change.Fate, topic, change.Reason);
}
