using System.CommandLine;
using System.Text;
using System.Text.Json;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Protocol;

namespace Walrus.Cli.Groups;

/// <summary>The commands <c>groups letters</c>, <c>groups retry</c> and <c>groups discard</c>.</summary>
internal static class LetterCommands
{
    private const int ValueBytesMax = 512 * 1024;

    public static Command CreateList(CommandRunner runner)
    {
        var (topic, group, filter) = (Arguments.Topic(), Arguments.Group(), new LetterFilterOptions());
        var limit = Arguments.Number("--limit", "Letters to list. All are counted (default: 20)", "N", 0, 1_000, "-n");
        var raw = new Option<bool>("--raw") { Description = "Print only the whole value of one --letter, to edit it" };
        var list = new Command("letters", "List a queue's open dead letters, and count them by reason") { topic, group, limit, raw };
        filter.AddTo(list);
        runner.BindConnected(list, (session, result, token) =>
        {
            ListDeadLettersRequest request = new(
                result.GetRequiredValue(topic),
                result.GetRequiredValue(group),
                filter.Read(result, session),
                (int)(result.GetValue(limit) ?? 20));
            return result.GetValue(raw) ? PrintValueAsync(session, request, token) : ListAsync(session, request, token);
        });
        return list;
    }

    public static Command CreateRetry(CommandRunner runner)
    {
        var (topic, group, filter, dryRun) = (Arguments.Topic(), Arguments.Group(), new LetterFilterOptions(), DryRunOption());
        var from = new Option<string?>("--from")
        {
            Description = "The topic that has the letters (default: the group's dead-letter topic, and TOPIC.GROUP.dead)",
            HelpName = "TOPIC",
        };
        var value = new Option<string?>("--value") { Description = "A new value for one --letter (default: unchanged)", HelpName = "TEXT" };
        var file = new Option<string?>("--value-file") { Description = "A file with that value (default: unchanged)", HelpName = "FILE" };
        var limit = Arguments.Number("--limit", "The most letters to retry (default: all)", "N", 1, int.MaxValue, "-n");
        var retry = new Command("retry", "Return a queue's open dead letters to that queue. No other consumer gets them")
        {
            topic, group, limit, value, file, dryRun, from,
        };
        filter.AddTo(retry);
        runner.BindConnected(retry, async (session, result, token) =>
        {
            RetryDeadLettersRequest request = new(result.GetRequiredValue(topic), result.GetRequiredValue(group))
            {
                Filter = filter.Read(result, session),
                Value = await ReadValueAsync(result.GetValue(value), result.GetValue(file), token),
                From = result.GetValue(from),
                Limit = result.GetValue(limit),
            };
            if (request is { Filter: null, Value: null, Limit: null } && !result.GetValue(dryRun))
            {
                return await RetryCommand.RunAsync(session, request, token);
            }

            return await RetrySelectionAsync(session, request, result.GetValue(dryRun), token);
        });
        return retry;
    }

    public static Command CreateDiscard(CommandRunner runner)
    {
        var (topic, group, filter, dryRun) = (Arguments.Topic(), Arguments.Group(), new LetterFilterOptions(), DryRunOption());
        var all = new Option<bool>("--all") { Description = "Discard every open letter" };
        var discard = new Command("discard", "Close open dead letters without a retry") { topic, group, all, dryRun };
        filter.AddTo(discard);
        runner.BindConnected(discard, (session, result, token) =>
        {
            DeadLetterFilter? selected = filter.Read(result, session);
            if (selected is null != result.GetValue(all))
            {
                throw new CliException(ExitCode.Usage, "give either --all, or a selection such as --letter, --reason, --key or --header");
            }

            DiscardDeadLettersRequest request = new(result.GetRequiredValue(topic), result.GetRequiredValue(group), selected ?? new());
            return DiscardAsync(session, request, result.GetValue(dryRun), token);
        });
        return discard;
    }

    private static Option<bool> DryRunOption() => new("--dry-run") { Description = "List the letters, and change nothing" };

    private static async Task<ExitCode> ListAsync(CommandSession session, ListDeadLettersRequest request, CancellationToken token)
    {
        DeadLetterListDocument list = await session.Client.ListDeadLettersAsync(request, token);
        if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(JsonSerializer.Serialize(list, ProtocolJson.Default.DeadLetterListDocument));
        }
        else if (list.Total == 0)
        {
            session.Note(NoLetters(request));
        }
        else
        {
            session.Output.Write(QueueTables.Of(list, session.OutputText));
        }

        return ExitCode.Done;
    }

    private static async Task<ExitCode> PrintValueAsync(CommandSession session, ListDeadLettersRequest request, CancellationToken token)
    {
        RequireOneLetter(request.Filter, "--raw");
        DeadLetterListDocument list = await session.Client.ListDeadLettersAsync(request with { Limit = 1 }, token);
        if (list.Letters is not [var letter])
        {
            throw new CliException(ExitCode.Refused, NoLetters(request));
        }

        if (!letter.HasCopy)
        {
            throw new CliException(
                ExitCode.Refused,
                $"the letter has no copy: read offset {letter.SourceOffset} of partition {letter.SourcePartition} in '{request.Topic}'");
        }

        if (letter.Value is not { } value || value.Length < letter.ValueBytes)
        {
            throw new CliException(ExitCode.Refused, $"the letter has no value, or one above 512 KiB: read '{list.Topic}' with `consume`");
        }

        session.Output.Write(value.Span);
        return ExitCode.Done;
    }

    private static async Task<ExitCode> RetrySelectionAsync(
        CommandSession session, RetryDeadLettersRequest request, bool isDryRun, CancellationToken token)
    {
        if (request.Value is not null)
        {
            RequireOneLetter(request.Filter, "a new value");
        }

        int listed = (int)Math.Min(request.Limit ?? 20, 20);
        ListDeadLettersRequest selection = new(request.Topic, request.Group, request.Filter, listed) { From = request.From };
        if (isDryRun)
        {
            ExitCode code = await ListAsync(session, selection, token);
            if (request.Limit is { } limit)
            {
                session.Note($"--limit would retry only the first {Quantity.Count(limit)}");
            }

            return code;
        }

        string action = request.Limit is { } most ? $"retrying up to {most} of" : "retrying";
        if (await AnnounceAsync(session, selection, action, token) is { } ends)
        {
            RetryCommand.Report(session, request.Topic, await session.Client.RetryDeadLettersAsync(request with { Until = ends }, token));
        }

        session.Results.Done(request.Topic);
        return ExitCode.Done;
    }

    private static async Task<ExitCode> DiscardAsync(
        CommandSession session, DiscardDeadLettersRequest request, bool isDryRun, CancellationToken token)
    {
        ListDeadLettersRequest selection = new(request.Topic, request.Group, request.Filter, Limit: 20);
        if (isDryRun)
        {
            return await ListAsync(session, selection, token);
        }

        if (await AnnounceAsync(session, selection, "discarding", token) is { } ends)
        {
            long discarded = await session.Client.DiscardDeadLettersAsync(request with { Until = ends }, token);
            session.Note($"{QueueTables.Letters(discarded)} discarded");
        }

        session.Results.Done(request.Topic);
        return ExitCode.Done;
    }

    /// <summary>Prints how many letters match. Returns the offsets that exclude newer letters, or null if none matches.</summary>
    private static async Task<IReadOnlyList<long>?> AnnounceAsync(
        CommandSession session, ListDeadLettersRequest selection, string action, CancellationToken token)
    {
        DeadLetterListDocument list = await session.Client.ListDeadLettersAsync(selection with { Limit = 1_000 }, token);
        if (selection.Filter?.Letters?.Except(list.Letters.Select(static letter => letter.Id)).ToArray() is [var absent, ..])
        {
            throw new CliException(
                ExitCode.Refused,
                $"letter {absent.Partition}:{absent.Offset} is not open or does not match, so nothing was changed: "
                    + $"see `groups letters {selection.Topic} {selection.Group}`");
        }

        if (list.Total == 0)
        {
            session.NoteUnchanged(NoLetters(selection));
            return null;
        }

        session.Note($"{action} {QueueTables.Letters(list.Total)}");
        return list.Ends;
    }

    private static string NoLetters(ListDeadLettersRequest request) =>
        $"group '{request.Group}' of '{request.Topic}' has no open dead letters{(request.Filter is null ? "" : " that match")}";

    private static void RequireOneLetter(DeadLetterFilter? filter, string subject)
    {
        if (filter?.Letters is not [_])
        {
            throw new CliException(ExitCode.Usage, $"{subject} needs exactly one --letter");
        }
    }

    private static async Task<ReadOnlyMemory<byte>?> ReadValueAsync(string? text, string? path, CancellationToken token)
    {
        if (path is null)
        {
            return text is null ? default(ReadOnlyMemory<byte>?) : Encoding.UTF8.GetBytes(text);
        }

        if (text is not null)
        {
            throw new CliException(ExitCode.Usage, "give either --value or --value-file");
        }

        try
        {
            await using FileStream file = File.OpenRead(path);
            byte[] value = new byte[ValueBytesMax + 1];
            int length = await file.ReadAtLeastAsync(value, value.Length, throwOnEndOfStream: false, token);
            if (length > ValueBytesMax)
            {
                throw new CliException(ExitCode.Usage, $"--value-file: '{path}' is larger than 512 KiB");
            }

            // Some editors add a byte order mark, which JSON parsers reject.
            return value.AsMemory()[(value.AsSpan(0, length).StartsWith(Encoding.UTF8.Preamble) ? 3 : 0)..length];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, $"--value-file: '{path}' cannot be read: {unreadable.Message}");
        }
    }
}
