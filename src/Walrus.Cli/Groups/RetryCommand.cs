using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Protocol;

namespace Walrus.Cli.Groups;

/// <summary>The command <c>groups retry</c>.</summary>
internal static class RetryCommand
{
    /// <summary>Republishes all open letters of a queue.</summary>
    public static async Task<ExitCode> RunAsync(CommandSession session, RetryDeadLettersRequest request, CancellationToken token)
    {
        if (await RetryAsync(session, request, token) is { HostedTopic: { } further })
        {
            await RetryAsync(session, request with { From = further }, token);
        }

        session.Results.Done(request.Topic);
        return ExitCode.Done;
    }

    /// <summary>Prints a retry's result, and fails if it has skipped letters.</summary>
    public static void Report(CommandSession session, string topic, DeadLetterRetryDocument retried)
    {
        session.Note($"{QueueTables.Letters(retried.Republished)} republished to '{topic}'");
        if (retried.Missing > 0)
        {
            throw new CliException(
                ExitCode.Refused,
                $"'{topic}' no longer has the records of {Quantity.Count(retried.Missing)} dead letters, or they cannot be identified, so "
                    + "the letters were skipped: a letter has a copy only with errors.deadletterqueue.copy.record.enable=true, and only if "
                    + "its record still existed when it failed. Retry each with --letter and --value, or close them with `groups discard`");
        }
    }

    private static async Task<DeadLetterRetryDocument> RetryAsync(
        CommandSession session, RetryDeadLettersRequest request, CancellationToken token)
    {
        ListDeadLettersRequest count = new(request.Topic, request.Group, Limit: 0) { From = request.From };
        var open = await session.Client.ListDeadLettersAsync(count, token).OrUnknownAsync();
        if (open is { Total: > 0 })
        {
            session.Note($"retrying {QueueTables.Letters(open.Total)}");
        }

        var retried = await session.Client.RetryDeadLettersAsync(request with { Until = open?.Ends }, token);
        Report(session, request.Topic, retried);
        return retried;
    }
}
