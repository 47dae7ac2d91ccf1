using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Client;

namespace Walrus.Cli.Commands;

/// <summary><c>consume TOPIC --group G [--ack] [--follow] [--count N] [--visibility T]</c></summary>
internal static class ConsumeCommand
{
    /// <summary>The default visibility timeout.</summary>
    public static readonly TimeSpan VisibilityDefault = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    public static Command Create(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var group = new Option<string>("--group", "-g")
        {
            Description = "Consumer group. Created if it does not exist",
            HelpName = "GROUP",
            Required = true,
        };
        group.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0)
            {
                Arguments.CheckGroup(result.Tokens[0].Value, result.AddError);
            }
        });
        var ack = new Option<bool>("--ack")
        {
            Description = "Acknowledge each entry after printing it, for at-least-once delivery (default: at most once)",
        };
        var follow = new Option<bool>("--follow", "-f") { Description = "Wait for new entries instead of stopping at the end" };
        var count = Arguments.Number("--count", "Maximum number of entries (default: unlimited)", "N", 1, long.MaxValue, "-n");
        var visibility = GlobalOptions.DurationOption(
            "--visibility", "With --ack, the time after which an unacknowledged entry is redelivered (default: 30s)");
        var command =
            new Command("consume", "Consume entries as a member of a consumer group") { topic, group, ack, follow, count, visibility };
        runner.BindConnected(command, (session, result, cancellationToken) => RunAsync(
            session,
            (result.GetRequiredValue(topic), result.GetRequiredValue(group)),
            new GroupOptions
            {
                Follow = result.GetValue(follow),
                Visibility = result.GetValue(visibility) ?? VisibilityDefault,
                BatchEntries = 1,
            },
            result.GetValue(ack),
            result.GetValue(count) ?? long.MaxValue,
            cancellationToken));
        return command;
    }

    /// <summary>Flushes each entry before acknowledging it or requesting the next, so that none is lost in a buffer.</summary>
    private static async Task<ExitCode> RunAsync(
        CommandSession session,
        (string Topic, string Group) source,
        GroupOptions options,
        bool acknowledges,
        long wanted,
        CancellationToken cancellationToken)
    {
        options = acknowledges ? options with { BatchEntries = (int)Math.Min(wanted, 16) } : options;
        var deliveries = acknowledges
            ? session.Client.ReceiveAsync(source.Topic, source.Group, options, cancellationToken)
            : session.Client.TakeAsync(source.Topic, source.Group, options, cancellationToken);
        var consumed = 0L;
        await foreach (var delivery in deliveries)
        {
            session.Results.Delivered(source.Topic, delivery.Entry);
            await session.Output.FlushAsync(cancellationToken);
            if (acknowledges && !await AcknowledgeAsync(session, delivery, options.Visibility, cancellationToken))
            {
                session.Note(
                    $"the entry at offset {delivery.Offset} of partition {delivery.Partition} was redelivered before it was acknowledged: "
                        + $"choose a longer --visibility");
            }

            if (++consumed == wanted)
            {
                break;
            }
        }

        return ExitCode.Done;
    }

    /// <summary>Retries the idempotent acknowledgement until the visibility timeout expires.</summary>
    private static async Task<bool> AcknowledgeAsync(
        CommandSession session, Delivery delivery, TimeSpan visibility, CancellationToken cancellationToken)
    {
        var began = session.Time.GetTimestamp();
        while (true)
        {
            try
            {
                return await delivery.AckAsync(cancellationToken);
            }
            catch (WalrusException failure) when (failure.IsTransient)
            {
                if (session.Time.GetElapsedTime(began) >= visibility)
                {
                    return false;
                }

                await Task.Delay(RetryPause, session.Time, cancellationToken);
            }
        }
    }
}
