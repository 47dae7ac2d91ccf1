using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Groups;

/// <summary>Adds a queue's dead letters and failed records to <c>groups describe</c>.</summary>
internal static class QueueStatus
{
    /// <summary>Returns null if there is nothing to report. Warns if the request fails.</summary>
    public static async Task<QueueStatusDocument?> FindAsync(CommandSession session, string topic, string group, CancellationToken token)
    {
        try
        {
            QueueStatusDocument status = await session.Client.DescribeQueueAsync(topic, group, token);
            return status is { IsPaused: false, DeadLetters: null, Retries: [], DeadLetterProblem: null } ? null : status;
        }
        catch (WalrusException failure)
        {
            session.Warn($"the queue's dead letters and retries are unknown: {failure.Message}");
            return null;
        }
    }

    public static void Print(CommandSession session, QueueStatusDocument? status, (string Topic, string Group) queue)
    {
        if (status is null)
        {
            return;
        }

        session.Output.Write(QueueTables.Of(status, queue, session.Time.GetUtcNow(), session.OutputText));
        WarnIfLettersExpire(session, status);
        if (status.DeadLetterProblem is { } problem)
        {
            session.Warn($"the queue's failed records wait for their dead letters: {problem}");
        }
    }

    public static void WarnIfLettersExpire(CommandSession session, QueueStatusDocument? status)
    {
        if (status?.DeadLetters is { IsKept: false, Topic: var topic })
        {
            session.Warn(
                $"the retention of '{topic}' deletes open dead letters: run `topics configure {topic} retention.ms=-1 retention.bytes=-1`");
        }
    }
}
