using Walrus.Cli.Groups;
using Walrus.Cli.Infrastructure;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Topics;

/// <summary>The warning for the deletion of a topic that holds dead letters or scheduled records.</summary>
internal static class DeletionWarning
{
    /// <summary>Describes the scheduled records or open dead letters that the deletion would lose, or returns null.</summary>
    public static async Task<string?> FindPendingAsync(
        WalrusClient client, string topic, DescriptionDocument? described, CancellationToken token)
    {
        if (described?.Schedule is { Pending: > 0 and var pending })
        {
            return $"pending scheduled records ({pending})";
        }

        if (described is null || !OpenLetterGuard.IsLetterTopic(described) || described.Partitions.All(static at => at.End == at.Start))
        {
            return null;
        }

        return await OpenLetterGuard.FindBelowAsync(client, topic, [.. described.Partitions.Select(static _ => long.MaxValue)], token);
    }

    /// <summary>Returns null for any other topic, or if the topic cannot be described. The deletion then reports its own result.</summary>
    public static string? Find(string topic, DescriptionDocument? described)
    {
        if (described?.Schedule is { Pending: > 0 and var pending })
        {
            return $"'{topic}' was a schedule topic, and its pending records ({pending}) are gone without being delivered";
        }

        if (described?.DeadLetterGroups is > 0 and var groups)
        {
            return $"'{topic}' was the dead-letter topic of {groups} {(groups == 1 ? "group" : "groups")}, and its letters are gone. "
                + "The broker creates GROUP.dead again. With another name, a queue stops once records fail: create the topic again, or "
                + "change errors.deadletterqueue.topic.name with 'groups config'";
        }

        if (OpenLetterGuard.IsLetterTopic(described))
        {
            return null;
        }

        bool hasRecords = described?.Partitions.Any(static at => at.End > at.Start) == true;
        return hasRecords && topic.EndsWith(".dead", StringComparison.Ordinal)
            ? $"'{topic}' has the name of a dead-letter topic, and its records can no longer be retried"
            : null;
    }
}
