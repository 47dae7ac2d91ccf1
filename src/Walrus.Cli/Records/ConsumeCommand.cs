using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Groups;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Schemas;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Records;

/// <summary><c>consume TOPIC</c>, with or without a native consumer group.</summary>
internal sealed class ConsumeCommand
{
    /// <summary>The default visibility timeout.</summary>
    public static readonly TimeSpan VisibilityDefault = TimeSpan.FromSeconds(30);

    private readonly Argument<string> _topic = Arguments.Topic();
    private readonly Option<string?> _from = PositionOption.Create("--from", "Without a group, where to begin (default: start)", "-o");
    private readonly Option<int[]?> _partitions =
        Arguments.Partitions("Without a group, the partitions to read, such as 0,2 (default: all)");
    private readonly Option<bool> _follow = new("--follow", "-f") { Description = "Wait for new records instead of stopping at the end" };
    private readonly Option<long?> _count = Arguments.Number("--count", "Maximum number of records (default: all)", "N", 1, aliases: "-n");

    private readonly Option<string?> _format = new("--format")
    {
        Description = $@"How to print each record: {RecordFormat.Syntax} (default: %v\n)",
        HelpName = "FORMAT",
    };

    private readonly DecodeOptions _decode = new();
    private readonly SearchOptions _search = new();

    private readonly Option<string?> _group = new("--group", "-g")
    {
        Description = "Consume as a member of this native group, which is created if needed (default: no group, and no offset is stored)",
        HelpName = "GROUP",
    };

    private readonly Option<bool> _ack = new("--ack")
    {
        Description = "With a group, acknowledge each record after printing it (default: on)",
    };

    private readonly Option<TimeSpan?> _visibility = GlobalOptions.DurationOption(
        "--visibility", "With a group, the time after which a killed consumer's records are redelivered (default: 30s)");

    public static Command Create(CommandRunner runner)
    {
        var own = new ConsumeCommand();
        var command = new Command("consume", "Print the records of a topic")
        {
            own._topic, own._from, own._partitions, own._follow, own._count, own._format, own._decode.Decode, own._decode.Standard,
            own._group, own._ack, own._visibility,
        };
        Array.ForEach(own._search.All, command.Add);
        command.Validators.Add(result =>
        {
            var group = result.GetResult(own._group) is { Tokens: [var name] } ? name.Value : null;
            Option[] excluded = group is null ? [own._ack, own._visibility] : [own._from, own._partitions];
            if (excluded.FirstOrDefault(option => result.GetResult(option) is { Implicit: false }) is { } wrong)
            {
                result.AddError(
                    group is null
                        ? $"{wrong.Name} needs --group"
                        : $"{wrong.Name} cannot be used with --group: set the group's offsets with `groups reset`");
            }
            else if (group is not null && own._search.All.FirstOrDefault(option => result.GetResult(option) is not null) is { } filter)
            {
                result.AddError($"{filter.Name} cannot be used with --group: the group would skip the records that do not match");
            }
            else if (group is not null)
            {
                Arguments.CheckGroup(group, result.AddError);
            }
        });
        runner.BindConnected(command, own.RunAsync);
        return command;
    }

    private async Task<ExitCode> RunAsync(CommandSession session, ParseResult result, CancellationToken cancellationToken)
    {
        var format = result.GetValue(_format) is { } text ? new RecordFormat(text) : null;
        if (format is not null && session.Settings.Format == OutputFormat.Json)
        {
            throw new CliException(ExitCode.Usage, "--format cannot be used with --output json");
        }

        if (result.GetValue(_group) is not { } group)
        {
            return await ReadAsync(session, result, format, cancellationToken);
        }

        return await ConsumeInGroupAsync(session, result, group, format, cancellationToken);
    }

    private async Task<ExitCode> ReadAsync(
        CommandSession session, ParseResult result, RecordFormat? format, CancellationToken cancellationToken)
    {
        var remaining = result.GetValue(_count) ?? long.MaxValue;
        var from = PositionOption.Read(result, _from, session) ?? new LogPosition(LogPositionKind.Start);
        var reader = new TopicReader(
            session, result.GetRequiredValue(_topic), Arguments.PartitionsOf(result, _partitions), result.GetValue(_follow));
        var filter = _search.Read(result, session, from);
        var decoder = _decode.CreateDecoder(session, result, result.GetRequiredValue(_topic));
        var decodes = _decode.IsSet(result) || filter?.Fields.Count > 0;
        var hasMatched = false;
        await foreach (var block in reader.ReadAsync(from, cancellationToken))
        {
            foreach (var stored in block)
            {
                var data = stored.Data;
                var key = decodes ? await decoder.DecodeAsync(data, isKey: true, cancellationToken) : null;
                var value = decodes ? await decoder.DecodeAsync(data, isKey: false, cancellationToken) : null;
                if (!Matches(data, key, value)
                    && (decodes || filter?.Key is null
                        || !Matches(data, await decoder.DecodeAsync(data, isKey: true, cancellationToken), value: null)))
                {
                    continue;
                }

                var record = decodes ? stored with { Data = data.With(key?.Json ?? data.Key, value?.Json ?? data.Value) } : stored;
                hasMatched = true;
                if (format is null)
                {
                    session.Results.Record(record.Topic, record.Partition, record.Offset, record.Data);
                }

                format?.Write(session.Output, record);
                if (--remaining == 0)
                {
                    return ExitCode.Done;
                }
            }

            await session.Output.FlushAsync(cancellationToken);
        }

        if (filter?.Fields.Count > 0 && !hasMatched)
        {
            session.Note("no record matches: --field takes names and values as --decode or --standard-json prints them");
        }

        return ExitCode.Done;

        bool Matches(EntryData data, DecodedPart? key, DecodedPart? value) => filter is null || filter.Matches(
            new BatchRecord(data.Value) { Key = data.Key, Headers = data.Headers, Timestamp = data.Timestamp.GetValueOrDefault() },
            key?.FormsToSearch() ?? [],
            value?.FormsToSearch() ?? []);
    }

    private async Task<ExitCode> ConsumeInGroupAsync(
        CommandSession session, ParseResult result, string group, RecordFormat? format, CancellationToken cancellationToken)
    {
        var topic = result.GetRequiredValue(_topic);
        var wanted = result.GetValue(_count) ?? long.MaxValue;
        var decoder = _decode.IsSet(result) ? _decode.CreateDecoder(session, result, topic) : null;
        await new GroupOperations(session).WarnIfKafkaGroupAsync(topic, group, cancellationToken);
        var options = new GroupOptions
        {
            Follow = result.GetValue(_follow),
            Visibility = result.GetValue(_visibility) ?? VisibilityDefault,
            IsWhole = format is not null || decoder is not null || session.Settings.Format == OutputFormat.Json,
        };
        if (await new GroupPrinter(session, topic, group, options, PrintAsync).RunAsync(wanted, cancellationToken) < wanted)
        {
            await OpenTransactions.WarnAsync(session, topic, partitions: null, cancellationToken);
        }

        return ExitCode.Done;

        async ValueTask PrintAsync(Delivery delivery, CancellationToken token)
        {
            var data = delivery.Data;
            if (decoder is not null)
            {
                data = await decoder.DecodeAsync(data, token);
            }

            if (format is null)
            {
                session.Results.Delivered(topic, delivery.Entry with { Payload = data.Value.GetValueOrDefault() }, data);
            }

            format?.Write(session.Output, new ConsumedRecord(topic, delivery.Partition, delivery.Offset, data));
        }
    }
}
