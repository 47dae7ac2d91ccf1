using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Storage;

namespace Walrus.Cli.Inspect;

/// <summary><c>repair DIR --to NEW [--keep all|oldest|newest] [--json]</c></summary>
internal static class RepairCommand
{
    /// <summary>Without it, a broker does not trust the ends of its open segments (docs/internals/formats/replication.md).</summary>
    private static readonly ValueName BootMarker = new("__seg.boot");

    public static Command Create(CommandRunner runner)
    {
        var directory = OfflineOptions.Directory();
        var to = new Option<string>("--to")
        {
            Description = "Directory for the repaired store. Must be empty or missing",
            HelpName = "NEW",
            Required = true,
        };
        var keep = new Option<RepairKeep>("--keep")
        {
            Description =
                "If lost records split a topic, the parts that stay in it. Other parts become separate topics (default: all)",
            HelpName = "all|oldest|newest",
            CustomParser = result =>
            {
                switch (result.Tokens[0].Value)
                {
                    case "all":
                        return RepairKeep.All;
                    case "oldest":
                        return RepairKeep.Oldest;
                    case "newest":
                        return RepairKeep.Newest;
                    default:
                        result.AddError($"--keep: '{result.Tokens[0].Value}' must be 'all', 'oldest' or 'newest'");
                        return RepairKeep.Oldest;
                }
            },
        };
        var json = OfflineOptions.Json();
        var command = new Command(
            "repair", "Copy the intact data of a corrupt store to a new directory and report losses. The source is not modified")
        {
            directory, to, keep, json,
        };
        runner.Bind(command, (session, result, cancellationToken) => RunAsync(
            session,
            new RepairOptions
            {
                Directory = result.GetRequiredValue(directory),
                To = result.GetRequiredValue(to),
                Keep = result.GetValue(keep),
                MustBeContiguous = IsNodeState,
                KeepsId = SingleNodeCheck.Owns,
                OmitsAfterLoss = BootMarker,
            },
            OfflineOptions.IsJson(session, result.GetValue(json)),
            cancellationToken));
        return command;
    }

    /// <summary>True for a broker's engine topics other than its segments, such as the Raft log.</summary>
    private static bool IsNodeState(TopicName topic) =>
        topic.Value.StartsWith("__", StringComparison.Ordinal) && !IsSegment(topic);

    private static bool IsSegment(TopicName topic) => topic.Value.Split('.') is ["__seg", _, _, _, ..];

    private static async Task<ExitCode> RunAsync(
        CommandSession session, RepairOptions options, bool json, CancellationToken cancellationToken)
    {
        var report = await OfflineOptions.RunAsync(() => StoreRepairs.Repair(options, session.Time, cancellationToken), cancellationToken);
        if (json)
        {
            session.Output.WriteLine(OfflineJson.Of(report));
        }
        else
        {
            session.Output.Write(new RepairText(session.OutputText).Of(report));
        }

        var source = new InspectionOptions { Directory = options.Directory };
        if ((report.EntriesLost > 0 || report.MayHaveLostMore) && await OfflineOptions.RunAsync(HasTransactions, cancellationToken))
        {
            session.Warn(
                "the store has transactions. One that lost records is now incomplete, and one that lost its marker takes the outcome of "
                    + "its producer's next transaction. `export --data-dir` of the original directory lists those without a marker");
        }

        if (report.Topics.Any(static topic => IsSegment(topic.Name) && topic.Partitions.Any(static one => one.Kept.To < one.Before.To)))
        {
            session.Warn(
                "a segment has lost its end. If it was sealed, consumers wait there: after the start, run `cluster status`, and see "
                    + "\"Consumers wait for a lost segment\" in docs/troubleshooting.md");
        }

        return ExitCode.Done;

        bool HasTransactions() => StoreInspections.Batches(source, cancellationToken)
            .Any(static batch => batch.Kind is BatchKind.Transactional or BatchKind.Marker);
    }
}
