using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Terminal;
using Walrus.Client;

namespace Walrus.Cli.Records;

/// <summary><c>get TOPIC [--count N] [--follow]</c></summary>
internal static class GetCommand
{
    public static Command Create(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var count =
            Arguments.Number("--count", "Maximum number of records (default: 1, or unlimited with --follow)", "N", 1, long.MaxValue, "-n");
        var follow = new Option<bool>("--follow", "-f") { Description = "Wait for new records instead of stopping at the end" };
        var command = new Command("get", "Consume records through the topic's shared cursor, at most once") { topic, count, follow };
        runner.BindConnected(command, (session, result, cancellationToken) =>
            RunAsync(session, result.GetRequiredValue(topic), result.GetValue(count), result.GetValue(follow), cancellationToken));
        return command;
    }

    /// <summary>
    /// Takes up to <paramref name="count"/> entries. Each is written out before the next is taken, so that none is lost in a buffer.
    /// </summary>
    public static async Task<ExitCode> RunAsync(
        CommandSession session, string topic, long? count, bool follow, CancellationToken cancellationToken)
    {
        var wanted = count ?? (follow ? long.MaxValue : 1);
        var taken = 0L;
        await foreach (var entry in session.Client.ConsumeAsync(topic, new ConsumeOptions { Follow = follow }, cancellationToken))
        {
            session.Results.Taken(topic, entry);
            await FlushAsync(session, entry);
            if (++taken == wanted)
            {
                return ExitCode.Done;
            }
        }

        session.Results.Taken(topic, payload: null);
        await OpenTransactions.WarnAsync(session, topic, partitions: null, cancellationToken);
        return ExitCode.Done;
    }

    /// <summary>The shared cursor cannot take a record back. So even a closed pipe is an error, and its message has the record.</summary>
    private static async Task FlushAsync(CommandSession session, ReadOnlyMemory<byte> taken)
    {
        try
        {
            await session.Output.FlushAsync(CancellationToken.None);
        }
        catch (BrokenOutputException broken)
        {
            var record = Convert.ToBase64String(taken.Span);
            throw new BrokenOutputException(
                new IOException($"the shared cursor has passed the record with the base64 value '{record}': {broken.Message}", broken));
        }
    }
}
