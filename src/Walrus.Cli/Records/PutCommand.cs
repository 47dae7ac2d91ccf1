using System.CommandLine;
using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Import;
using Walrus.Cli.Infrastructure;
using Walrus.Client;

namespace Walrus.Cli.Records;

/// <summary><c>put TOPIC PAYLOAD</c></summary>
internal static class PutCommand
{
    /// <summary>The PAYLOAD argument that makes the command read the value from standard input.</summary>
    private const string FromInput = "-";

    public static Command Create(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var payload = new Argument<string?>("PAYLOAD")
        {
            Description = "Value of the record, or - to read it from standard input",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var (key, headers) = (RecordOptions.Key(), RecordOptions.Headers());
        var isNull = new Option<bool>("--null") { Description = "Append a tombstone (null value) instead of PAYLOAD" };
        var retryFor = GlobalOptions.DurationOption(
            "--retry-for", "How long to retry. Retries are idempotent (default: no retries)");
        var command = new Command("put", "Append a record") { topic, payload, key, headers, isNull, retryFor };
        command.Validators.Add(result =>
        {
            if (result.GetResult(topic)?.Tokens.Count > 0)
            {
                Check(result.GetValue(payload), result.GetValue(isNull), result.AddError);
            }
        });
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            var text = result.GetValue(payload);
            ReadOnlyMemory<byte>? bytes = text is null ? default(ReadOnlyMemory<byte>?)
                : text == FromInput ? await ReadInputAsync(session.Context.Console.Input, cancellationToken)
                : Encoding.UTF8.GetBytes(text);
            var entry = new EntryData
            {
                Value = bytes,
                Key = RecordOptions.KeyOf(result.GetValue(key)),
                Headers = RecordOptions.HeadersOf(result.GetValue(headers)),
            };
            return await RunAsync(session, result.GetRequiredValue(topic), entry, result.GetValue(retryFor), cancellationToken);
        });
        return command;
    }

    /// <summary>
    /// Appends the record. If <paramref name="retryFor"/> is set, uses an idempotent producer that retries for that long.
    /// </summary>
    public static async Task<ExitCode> RunAsync(
        CommandSession session, string topic, EntryData entry, TimeSpan? retryFor, CancellationToken cancellationToken)
    {
        if (entry.Value is { Length: > FrameLimits.BytesMax })
        {
            throw new CliException(
                ExitCode.Refused,
                $"the payload exceeds the maximum of {FrameLimits.BytesMax} bytes: split it, or use `import` for a file of lines");
        }

        if (entry is { Key: null, Value: null })
        {
            session.Warn("a tombstone without --key deletes nothing");
        }
        else if (entry.Key is not null && await session.Client.StateAsync(topic, cancellationToken).OrUnknownAsync() is { } state)
        {
            await PartitionerCheck.WarnAsync(session, topic, state, cancellationToken);
        }

        // A value without a key or headers uses the value-only overloads, which also work with the original Walrus.
        var plain = entry is { Key: null, Headers.Count: 0 } ? entry.Value : null;
        if (retryFor is { } timeout)
        {
            await using var producer = new WalrusProducer(session.ProducerOptions(timeout));
            _ = await (plain is { } payload
                ? producer.PutAsync(topic, payload, PutTarget.InTurn, cancellationToken)
                : producer.PutAsync(topic, entry, PutTarget.InTurn, cancellationToken));
        }
        else if (plain is { } payload)
        {
            await session.Client.PutAsync(topic, payload, cancellationToken);
        }
        else
        {
            _ = await session.Client.PutAsync(topic, entry, cancellationToken: cancellationToken);
        }

        session.Results.Done(topic);
        return ExitCode.Done;
    }

    private static void Check(string? payload, bool isNull, Action<string> addError)
    {
        if (payload is null != isNull)
        {
            addError(
                isNull
                    ? "'PAYLOAD' and --null cannot be used together"
                    : "'PAYLOAD' is missing: pass the record's value, or - for standard input");
        }
    }

    private static async Task<ReadOnlyMemory<byte>> ReadInputAsync(Stream input, CancellationToken cancellationToken)
    {
        var buffer = new byte[LineSplitter.ReadBytes];
        var length = 0;
        while (length <= FrameLimits.BytesMax)
        {
            if (length == buffer.Length)
            {
                Array.Resize(ref buffer, buffer.Length * 2);
            }

            // A read from standard input cannot be cancelled on Linux, so cancel only the wait for it.
            var read = await input.ReadAsync(buffer.AsMemory(length), cancellationToken).AsTask().WaitAsync(cancellationToken);
            if (read == 0)
            {
                break;
            }

            length += read;
        }

        return buffer.AsMemory(0, length);
    }
}
