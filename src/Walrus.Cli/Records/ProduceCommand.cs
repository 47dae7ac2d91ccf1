using System.CommandLine;
using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Import;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Cli.Schemas;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Records;

/// <summary><c>produce TOPIC</c></summary>
internal sealed class ProduceCommand
{
    private readonly Argument<string> _topic = Arguments.Topic();
    private readonly Option<string?> _key = RecordOptions.Key();
    private readonly Option<string[]> _headers = RecordOptions.Headers();
    private readonly Option<TimeSpan?> _retryFor = RecordOptions.RetryFor();
    private readonly Option<long?> _frameBytes = RecordOptions.FrameBytes();
    private readonly DeliveryTimeOptions _time = new();
    private readonly SchemaEncoding _keys = new("key", "--key-");
    private readonly SchemaEncoding _values = new("value", "--");
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "Do not print each record's partition and offset" };

    private readonly Option<string?> _delimiter = new("--key-delimiter", "-K")
    {
        Description = @"Split each line into key and value at the first occurrence of this text. \t is a tab (default: no split)",
        HelpName = "TEXT",
    };

    private readonly Option<bool> _tombstone = new("--tombstone", "-Z") { Description = "Send an empty value as a tombstone (null)" };

    private readonly Option<bool> _raw = new("--raw")
    {
        Description = "Store each line's bytes as they are: with a CR or a byte order mark, and even if the topic has a schema",
    };

    private readonly Option<long?> _partition = Arguments.Number(
        "--partition", "Partition number (default: by key, or round-robin without a key)", "P", 0, PartitionNumber.PartitionsMax - 1, "-p");

    public static Command Create(CommandRunner runner)
    {
        var own = new ProduceCommand();
        var command = new Command("produce", "Produce each line of standard input as a record")
        {
            own._topic, own._key, own._delimiter, own._headers, own._partition, own._tombstone, own._retryFor, own._frameBytes, own._quiet,
            own._values.Schema, own._values.Type, own._keys.Schema, own._keys.Type, own._time.At, own._time.After, own._raw,
        };
        runner.BindConnected(command, own.RunAsync);
        return command;
    }

    private async Task<ExitCode> RunAsync(CommandSession session, ParseResult result, CancellationToken cancellationToken)
    {
        var topic = result.GetRequiredValue(_topic);
        var frameBytes = (int)(result.GetValue(_frameBytes) ?? FrameLimits.BytesDefault);
        var rejected = new RejectedLines(session.Warn);
        var records = await OpenInputAsync(session, result, frameBytes, rejected, cancellationToken);
        if (_time.Read(result, session) is { } schedule)
        {
            var unscheduled = records;
            records = token => unscheduled(token).Select(one => one with { Record = schedule(one.Record) });
            topic = await session.Client.FindScheduleAsync(topic, cancellationToken);
        }

        var isQuiet = result.GetValue(_quiet);
        var json = session.Settings.Format == OutputFormat.Json ? new JsonResults(session.Output) : null;
        var state = await session.Client.StateAsync(topic, cancellationToken);
        var verb = state.ScheduleTarget is null ? "Produced to" : $"Scheduled in {topic},";
        var retryFor = result.GetValue(_retryFor) ?? RecordOptions.RetryForDefault;
        await using var sender = new RecordSender(session, topic, retryFor, frameBytes) { Rejected = rejected };
        try
        {
            await sender.SendAsync(
                records,
                state,
                (produced, hasMore) => isQuiet ? ValueTask.CompletedTask : ReportAsync(produced, hasMore),
                cancellationToken);
            await session.Output.FlushAsync(cancellationToken); // The last records may have been rejected, and so not reported.
            rejected.ThrowIfAny();
        }
        catch (Exception exception) when (sender.Explain(exception, static count => $"produced: {Quantity.Lines(count)}") is { } failure)
        {
            throw new CliException(failure.Code, failure.Message, exception);
        }

        if (sender.Acknowledged == 0)
        {
            session.NoteUnchanged("standard input is empty");
        }

        return ExitCode.Done;

        ValueTask ReportAsync(ProducedEntry produced, bool hasMore)
        {
            if (json is null)
            {
                session.Output.WriteLine($"{verb} partition {produced.Partition} at offset {produced.Offset}");
            }

            json?.WriteObject(fields =>
            {
                fields.WriteString("topic"u8, topic);
                fields.WriteNumber("partition"u8, produced.Partition);
                fields.WriteNumber("offset"u8, produced.Offset);
            });
            return hasMore ? session.Output.FlushIfFullAsync(cancellationToken) : new(session.Output.FlushAsync(cancellationToken));
        }
    }

    private async Task<Func<CancellationToken, IAsyncEnumerable<InputRecord>>> OpenInputAsync(
        CommandSession session, ParseResult result, int frameBytes, RejectedLines rejected, CancellationToken cancellationToken)
    {
        var input = session.Context.Console.Input;
        var convert = Converter(session, result);
        var keys = await _keys.CreateAsync(session, result, cancellationToken);
        var values = await _values.CreateAsync(session, result, cancellationToken);
        if (keys is not null && result.GetValue(_delimiter) is null && result.GetValue(_key) is null)
        {
            throw new CliException(ExitCode.Usage, "--key-schema needs --key or --key-delimiter");
        }

        if (values is not null)
        {
            // JSON is text, so its encoding, line endings and blank lines do not matter.
            var keepsBlank = result.GetValue(_tombstone) && result.GetValue(_delimiter) is null;
            return token => JsonValues.ReadAsync(
                InputLines.ReadTextAsync(input, frameBytes, token),
                line => !line.IsBlank || keepsBlank ? convert(line) : null,
                frameBytes).SelectMany(EncodeOrReject);
        }

        var isRaw = result.GetValue(_raw);
        if (!isRaw)
        {
            await RequireNoSchemaAsync(session, result, cancellationToken);
        }

        return token =>
        {
            var lines = InputLines.ReadBinaryAsync(input, frameBytes, rejected, token);
            return (isRaw ? lines : TrimAsync(lines)).Select(convert).SelectMany(EncodeOrReject);
        };

        IEnumerable<InputRecord> EncodeOrReject(InputRecord one)
        {
            try
            {
                return one.Record.Key is null && result.GetValue(_delimiter) is not null
                    ? throw one.Line.Invalid("was rejected: it has no key delimiter; add a key, or omit --key-delimiter")
                    : [Encode(one)];
            }
            catch (CliException invalid) when (values is null || one.Record.Value is not { } json || JsonValues.IsWellFormed(json.Span))
            {
                rejected.Add(invalid);
                return [];
            }
        }

        InputRecord Encode(InputRecord one) => one with
        {
            Record = one.Record with
            {
                Key = keys is not null && one.Record.Key is { } key ? keys(one.Line, key) : one.Record.Key,
                Value = values is not null && one.Record.Value is { } value ? values(one.Line, value) : one.Record.Value,
            },
        };
    }

    private static async IAsyncEnumerable<InputLine> TrimAsync(IAsyncEnumerable<InputLine> lines)
    {
        SourceForm form = default;
        await foreach (var line in lines)
        {
            if (line.Number == 1)
            {
                form = SourceForm.Of(line.Bytes.Span);
            }

            if (form.IsUtf16 || form.HasReturnWithin)
            {
                throw line.Invalid("is UTF-16, or has a carriage return within it: convert the input with `import`, or pass --raw");
            }

            yield return line with { Bytes = form.Trim(line.Bytes, isFirst: line.Number == 1) };
        }
    }

    /// <summary>A schema's deserializers fail on plain text. Tombstones need no schema.</summary>
    private async Task RequireNoSchemaAsync(CommandSession session, ParseResult result, CancellationToken cancellationToken)
    {
        var subject = $"{result.GetValue(_topic)}-value";
        var registered = await session.Client.ListSubjectsAsync(subject, cancellationToken).OrUnknownAsync();
        if (!result.GetValue(_tombstone) && registered?.Subjects.SelectMany(static one => one.Versions).Any(one => !one.Deleted) == true)
        {
            throw new CliException(
                ExitCode.Usage,
                $"topic '{result.GetValue(_topic)}' has a schema: pass --schema {subject} to encode JSON, or --raw to store the lines");
        }
    }

    private Func<InputLine, InputRecord> Converter(CommandSession session, ParseResult result)
    {
        var fixedKey = RecordOptions.KeyOf(result.GetValue(_key));
        var headers = RecordOptions.HeadersOf(result.GetValue(_headers));
        var (partition, sendsTombstones) = ((int?)result.GetValue(_partition), result.GetValue(_tombstone));
        var delimiter = result.GetValue(_delimiter) is { } text ? Encoding.UTF8.GetBytes(text == @"\t" ? "\t" : text) : null;
        if (delimiter is [] || (delimiter is not null && fixedKey is not null))
        {
            throw new CliException(ExitCode.Usage, "--key-delimiter must not be empty, and cannot be used with --key");
        }

        var warnings = new InputWarnings(session.Warn);
        return line =>
        {
            var (key, value) = delimiter is not null && line.Bytes.Span.IndexOf(delimiter) is >= 0 and var at
                ? (line.Bytes[..at], line.Bytes[(at + delimiter.Length)..])
                : (fixedKey, line.Bytes);
            if (key is null && delimiter is null && sendsTombstones && value.IsEmpty)
            {
                warnings.Add(line, "is a tombstone without a key, which deletes nothing");
            }

            var record = new BatchRecord(sendsTombstones && value.IsEmpty ? default(ReadOnlyMemory<byte>?) : value);
            return new InputRecord(line, record with { Key = key, Headers = headers }, partition);
        };
    }
}
