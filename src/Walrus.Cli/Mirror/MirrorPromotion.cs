using System.Text.Json.Nodes;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Mirroring;
using Walrus.Mirroring.Clients;
using Walrus.Protocol;

namespace Walrus.Cli.Mirror;

/// <summary><c>mirror promote</c>.</summary>
internal static class MirrorPromotion
{
    private static readonly TimeSpan SurveyInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan NoteInterval = TimeSpan.FromSeconds(5);

    public static async Task<ExitCode> RunAsync(MirrorSession session, TimeSpan wait, CancellationToken cancellationToken)
    {
        var time = session.Context.Time;
        var noted = time.GetTimestamp();
        var promotion = new Promotion(session.Context with { Interval = SurveyInterval })
        {
            BeforePromoting = async (progress, token) =>
            {
                await session.CopySchemasAndAclsAsync(token);
                return await session.FindLeftBehindAsync(progress, token);
            },
            OnWaiting = obstacles =>
            {
                if (obstacles is [var first, ..] && time.GetElapsedTime(noted) > NoteInterval)
                {
                    noted = time.GetTimestamp();
                    session.Log.Note($"waiting: {first}");
                }
            },
        };
        await session.PrepareAsync(cancellationToken);
        return Report(session.Command, await promotion.RunAsync(wait, cancellationToken));
    }

    public static async Task<ExitCode> ForceAsync(CommandSession session, string[] patterns, CancellationToken cancellationToken)
    {
        await using var target = MirrorSession.CreateTarget(session);
        var result = await Promotion.ForceAsync(
            target, patterns, list => WarnOfRetentionAsync(session, target, list, cancellationToken), cancellationToken);
        if (result.Promoted.Count > 0)
        {
            session.Warn("the source was not contacted: its last records may be missing, and transactions may be incomplete");
        }

        return Report(session, result);
    }

    /// <summary>A failover must not wait for a decision, so the losses are only named.</summary>
    private static async Task WarnOfRetentionAsync(
        CommandSession session, WalrusTarget target, MirrorListDocument list, CancellationToken cancellationToken)
    {
        List<SourceGroup>? readers = null;
        try
        {
            foreach (var topic in list.Topics)
            {
                long?[] starts = [.. topic.Starts!.Select(static start => (long?)start)];
                if (await DifferenceFinder.FindOvertakenAsync(target, topic, starts, [], cancellationToken) is not [])
                {
                    readers ??= await new WalrusSource(session.Client).TryListAsync(cancellationToken) ?? [];
                    (await DifferenceFinder.FindOvertakenAsync(target, topic, starts, readers, cancellationToken))
                        .ForEach(difference => session.Warn(GroupTables.Printable(difference.Text)));
                }
            }
        }
        catch (Exception failure) when (failure is MirrorException or WalrusException)
        {
            session.Warn($"cannot tell which records retention deletes after the promotion: {failure.Message}");
        }
    }

    private static ExitCode Report(CommandSession session, PromotionResult result)
    {
        session.Output.Write(session.Settings.Format == OutputFormat.Json
            ? new JsonObject { ["promoted"] = ArrayOf(result.Promoted), ["problems"] = ArrayOf(result.Problems) }.ToJsonString() + "\n"
            : string.Concat(result.Promoted.Select(static topic => $"promoted {topic}\n")));
        foreach (var problem in MirrorLog.Shorten(result.Problems))
        {
            CommandRunner.Report(session, GroupTables.Printable(problem));
        }

        if (result.HasOnlyLosses)
        {
            session.Note("nothing was promoted: fix these differences, or repeat the command with --accept-losses");
        }

        if (result is { Promoted: [], Problems: [] })
        {
            session.NoteUnchanged("the topics were already promoted");
        }

        return result.Problems.Count == 0 ? ExitCode.Done : ExitCode.Refused;

        static JsonArray ArrayOf(IEnumerable<string> items) => new([.. items.Select(static item => (JsonNode)item)]);
    }
}
