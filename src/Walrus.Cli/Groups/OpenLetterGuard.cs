using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Groups;

/// <summary>Finds the open dead letters that a command would delete, or would leave without anyone watching them.</summary>
internal static class OpenLetterGuard
{
    public static bool IsLetterTopic(DescriptionDocument? topic) =>
        topic is { DeadLetterGroups: > 0 } || topic?.Configs?.GetValueOrDefault("errors.deadletterqueue.group.enable") == "true";

    /// <summary>Describes the open letters of a dead-letter topic below each partition's offset. Returns null if there are none.</summary>
    public static async Task<string?> FindBelowAsync(WalrusClient client, string letters, long[] ends, CancellationToken token)
    {
        long? total = null;
        try
        {
            foreach (var (topic, group, open) in await ListAsync(client, topic: null, group: null, token))
            {
                if (open.Topic == letters)
                {
                    total = (total ?? 0) + (await client.ListDeadLettersAsync(new(topic, group, Limit: 0, Until: ends), token)).Total;
                }
            }
        }
        catch (WalrusException)
        {
            total = null;
        }

        return total switch
        {
            null => "dead letters that may be open",
            0 => null,
            long open => $"{QueueTables.Letters(open)} open",
        };
    }

    /// <summary>Throws if a topic has open letters below each partition's offset.</summary>
    public static async Task RequireNoneBelowAsync(WalrusClient client, string letters, long[] ends, CancellationToken token)
    {
        if (await FindBelowAsync(client, letters, ends, token) is { } open)
        {
            throw new CliException(
                ExitCode.Refused,
                $"'{letters}' has {open} before this position: close them while it is their group's dead-letter topic, or add --force");
        }
    }

    /// <summary>Call before a command that ends the queues' use of their dead-letter topics. Null matches all names.</summary>
    public static async Task<string[]> FindWarningsAsync(WalrusClient client, string? topic, string? group, CancellationToken token)
    {
        var queues = await ListAsync(client, topic, group, token).OrUnknownAsync() ?? [];
        return
        [
            .. from queue in queues
               where queue.Open.Count > 0
               select GroupTables.Printable(
                   $"group '{queue.Group}' of '{queue.Topic}' had {QueueTables.Letters(queue.Open.Count)} open: they stay in "
                       + $"'{queue.Open.Topic}', but no metric or alert counts them any more"),
        ];
    }

    private static async Task<List<(string Topic, string Group, OpenLettersDocument Open)>> ListAsync(
        WalrusClient client, string? topic, string? group, CancellationToken token)
    {
        List<(string, string, OpenLettersDocument)> found = [];
        foreach (GroupSummaryDocument queue in await client.ListGroupsAsync(topic, token))
        {
            if (queue.Kind == GroupKind.Native && (group is null || queue.Group == group)
                && (await client.DescribeQueueAsync(queue.Topics[0], queue.Group, token)).DeadLetters is { } open)
            {
                found.Add((queue.Topics[0], queue.Group, open));
            }
        }

        return found;
    }
}
