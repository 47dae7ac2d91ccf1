using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;

namespace Walrus.Cli.Topics;

/// <summary><c>register TOPIC [--partitions N]</c></summary>
internal static class RegisterCommand
{
    public static Command Create(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var partitions =
            Arguments.Number("--partitions", "Number of partitions of a new topic (default: 1)", "N", 1, PartitionNumber.PartitionsMax);
        var command = new Command("register", "Create a topic if it does not exist") { topic, partitions };
        runner.BindConnected(command, (session, result, cancellationToken) =>
            RunAsync(session, result.GetRequiredValue(topic), (int)(result.GetValue(partitions) ?? 1), cancellationToken));
        return command;
    }

    public static async Task<ExitCode> RunAsync(CommandSession session, string topic, int partitions, CancellationToken cancellationToken)
    {
        var existing = await session.Client.StateAsync(topic, cancellationToken).OrUnknownAsync();
        await session.Client.RegisterAsync(topic, partitions, cancellationToken);
        if (existing is not null)
        {
            session.NoteUnchanged($"topic '{topic}' exists, with a partition count of {Math.Max(1, existing.Partitions.Count)}");
        }

        session.Results.Done(topic);
        return ExitCode.Done;
    }
}
