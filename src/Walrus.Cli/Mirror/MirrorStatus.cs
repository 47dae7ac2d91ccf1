using System.Text.Json.Nodes;
using Spectre.Console;
using Walrus.Cli.Common;
using Walrus.Cli.Rendering;
using Walrus.Mirroring;
using static Walrus.Cli.Rendering.GroupTables;

namespace Walrus.Cli.Mirror;

/// <summary><c>mirror status</c>: makes the checks of <c>mirror run</c> without writing, so it needs no running mirror.</summary>
internal sealed class MirrorStatus(MirrorSession session)
{
    /// <summary>The command gives up on the remaining partitions if none has been checked for this long.</summary>
    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(15);

    public async Task<ExitCode> RunAsync(CancellationToken cancellationToken)
    {
        (MirrorProgress First, MirrorProgress Last)? surveys = null;
        var problems = new List<string>();
        var differences = new List<Difference>();
        try
        {
            surveys = await SurveyAsync(cancellationToken);
            var last = surveys.Value.Last;
            problems.AddRange([.. last.FindUnmatched(session.Context.Patterns), .. last.Problems]);
            problems.AddRange(
                last.Partitions.Where(IsUnchecked).Select(static one => $"{one.Key}: the source does not return its records"));
            await CompareSchemasAndAclsAsync(cancellationToken);
            if (!last.Topics.All(static topic => topic.Topic.IsPromoted))
            {
                differences = await FindDifferencesAsync(last, cancellationToken);
            }
        }
        catch (MirrorException failure)
        {
            problems.Add(failure.Message);
        }

        if (session.Command.Settings.Format == OutputFormat.Json)
        {
            var json = JsonOf(surveys?.Last, surveys?.Last.TimeLeft(surveys.Value.First), problems);
            json["differences"] =
                new JsonArray([.. differences.Select(static one => new JsonObject { ["text"] = one.Text, ["is_loss"] = one.IsLoss })]);
            session.Command.Output.WriteLine(json.ToJsonString());
        }
        else
        {
            session.Command.Output.Write(surveys is (var first, { Topics.Count: > 0 } last) ? TextOf(last, first) : "");
            session.Command.Output.Write(string.Concat(MirrorLog.Shorten(problems).Select(static problem => $"{Printable(problem)}\n")));
            session.Command.Output.Write(Section("promote would stop for", differences.Where(static difference => difference.IsLoss)));
            session.Command.Output.Write(Section("not carried over", differences.Where(static difference => !difference.IsLoss)));
        }

        var hasLosses = !session.Context.AcceptsLosses && differences.Exists(static difference => difference.IsLoss);
        return problems.Count == 0 && !hasLosses ? ExitCode.Done : ExitCode.Unwell;
    }

    private static string Section(string title, IEnumerable<Difference> differences) =>
        string.Concat(differences.Select(static difference => $"  {Printable(difference.Text)}\n")) is [_, ..] lines
            ? $"{title}:\n{lines}"
            : "";

    private static bool IsUnchecked(PartitionProgress partition) => partition is { IsVerified: false, Problem: null };

    private static string StateOf(TopicProgress topic) => topic switch
    {
        { Topic.Target.PromotedEnd: not null } => "promoted",
        { Topic.Target: null } => "missing",
        _ when topic.Problems.Any() => "stopped",
        { Lag: 0 } => "caught up",
        _ => "behind",
    };

    private static JsonObject JsonOf(MirrorProgress? progress, TimeSpan? left, List<string> problems) => new()
    {
        ["lag"] = progress?.Topics.All(static topic => topic.Topic.IsPromoted || topic.Lag is not null) == true ? progress.Lag : null,
        ["seconds_left"] = (long?)left?.TotalSeconds,
        ["problems"] = new JsonArray([.. problems.Select(static problem => (JsonNode)problem)]),
        ["topics"] = progress is null ? null : new JsonArray([.. progress.Topics.Select(static topic => new JsonObject
        {
            ["topic"] = topic.Topic.Name,
            ["state"] = StateOf(topic),
            ["lag"] = topic.Lag,
            ["partitions"] = new JsonArray([.. topic.Partitions.Select(static partition => new JsonObject
            {
                ["partition"] = partition.Key.Number,
                ["source_end"] = partition.Source?.End,
                ["target_end"] = partition.End,
                ["lag"] = partition.Lag,
                ["problem"] = partition.Problem,
            })]),
        })]),
    };

    private string TextOf(MirrorProgress progress, MirrorProgress earlier)
    {
        var render = session.Command.OutputText;
        var table = render.Table("topic", "state", "partitions", "lag");
        foreach (var topic in progress.Topics)
        {
            table.AddRow($"[cyan]{Text(topic.Topic.Name)}[/]", StateOf(topic), Cell(topic.Topic.Source?.Partitions.Count), Cell(topic.Lag));
        }

        return $"{render.Render(table)}{MirrorLog.Summarize(progress, earlier)}\n";
    }

    private async Task<(MirrorProgress First, MirrorProgress Last)> SurveyAsync(CancellationToken cancellationToken)
    {
        var copier = new RecordCopier(session.Context with { IsDryRun = true, Interval = TimeSpan.FromSeconds(1) });
        var first = await copier.AdvanceAsync(cancellationToken);
        var last = first;
        var advanced = first;
        while (last.Partitions.Any(IsUnchecked) && last.Time - advanced.Time < StallTimeout)
        {
            last = await copier.AdvanceAsync(cancellationToken);
            advanced = last.Partitions.Count(IsUnchecked) < advanced.Partitions.Count(IsUnchecked) ? last : advanced;
        }

        return (first, last);
    }

    private async Task<List<Difference>> FindDifferencesAsync(MirrorProgress progress, CancellationToken cancellationToken)
    {
        var context = session.Context with { IsDryRun = true };
        var finder = new DifferenceFinder(context);
        var copies = await finder.DescribeCopiesAsync(progress, cancellationToken);
        var readers = await context.RetryAsync(token => context.Source.ListGroupsAsync(promoting: null, token), cancellationToken);
        List<Difference> differences =
        [
            .. readers.Groups.Where(static group => group.Error is not null).Select(one => Difference.Loss($"{one.Title}: {one.Error}")),
            .. await finder.FindAsync(readers, copies, progress, cancellationToken),
            .. await new GroupConfigCopier(context).CopyAsync(readers, progress, cancellationToken),
            .. await session.FindLeftBehindAsync(progress, cancellationToken),
        ];
        return [.. differences.Distinct()];
    }

    private async Task CompareSchemasAndAclsAsync(CancellationToken cancellationToken)
    {
        if (session.Schemas is { } schemas && await schemas.CountMissingAsync(cancellationToken) is > 0 and var versions)
        {
            session.Log.Warn($"schema versions that are not copied yet: {Quantity.Count(versions)}");
        }

        if (session.Acls is { } acls && await acls.FindMissingAsync(cancellationToken) is [_, ..] missing)
        {
            session.Log.Warn($"ACLs that are not copied yet: {Quantity.Count(missing.Length)}");
        }
    }
}
