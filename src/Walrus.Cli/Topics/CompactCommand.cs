using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;

namespace Walrus.Cli.Topics;

/// <summary>The <c>topics compact</c> command.</summary>
internal static class CompactCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan HintAfter = TimeSpan.FromSeconds(30);

    public static Command Create(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var noWait = new Option<bool>("--no-wait") { Description = "Request compaction without waiting for it" };
        var command = new Command("compact", "Compact a topic's current records now, and wait until that is done") { topic, noWait };
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            var name = result.GetRequiredValue(topic);
            var ends = await session.Client.CompactTopicAsync(name, cancellationToken);
            await OpenTransactions.WarnAsync(session, name, partitions: null, cancellationToken);
            if (!result.GetValue(noWait))
            {
                await WaitAsync(session, name, ends, TimeProvider.System, cancellationToken);
            }

            session.Results.Done(name);
            return ExitCode.Done;
        });
        return command;
    }

    private static async Task WaitAsync(
        CommandSession session, string topic, IReadOnlyList<PartitionOffsetDocument> ends, TimeProvider time, CancellationToken token)
    {
        var (startedAt, hasHinted) = (time.GetTimestamp(), false);
        while (true)
        {
            var described = await session.Client.DescribeAsync(topic, token);
            var left = described.Partitions.Zip(ends).Count(static pair =>
                Math.Max(pair.First.Compaction?.CleanEnd ?? 0, pair.First.Start ?? 0) < pair.Second.End);
            if (left == 0)
            {
                return;
            }

            if (described.Configs?.GetValueOrDefault("cleanup.policy")?.Contains("compact", StringComparison.Ordinal) != true)
            {
                throw new CliException(ExitCode.Refused, $"{topic} is no longer compacted: set cleanup.policy=compact to continue");
            }

            if (!hasHinted && time.GetElapsedTime(startedAt) >= HintAfter)
            {
                hasHinted = true;
                session.Note(
                    $"{left} of {ends.Count} partitions are not compacted yet. Records newer than min.compaction.lag.ms cannot be "
                        + "compacted. If compaction cannot run, the node logs a warning. Compaction continues if you stop this command");
            }

            await Task.Delay(PollInterval, time, token);
        }
    }
}
