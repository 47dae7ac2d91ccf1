using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Access;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Protocol;

namespace Walrus.Cli.Groups;

/// <summary>The <c>groups</c> commands of work queues.</summary>
internal static class QueueCommands
{
    public static Command CreateConfig(CommandRunner runner)
    {
        var group = Arguments.Group();
        var changes = new Argument<string[]>("NAME=VALUE")
        {
            Description = "Configs to set, such as share.delivery.count.limit=3. An empty value restores the default",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var config = new Command("config", "Show or change a group's delivery limit, backoff and dead-letter topic") { group, changes };
        runner.BindConnected(config, (session, result, token) =>
            ConfigAsync(session, result.GetRequiredValue(group), result.GetValue(changes) ?? [], token));
        return config;
    }

    public static Command CreateQueue(CommandRunner runner)
    {
        var (topic, group) = (Arguments.Topic(), Arguments.Group());
        var partitions = Arguments.Number("--partitions", "Partitions of a new topic (default: 1)", "N", 1, PartitionNumber.PartitionsMax);
        var worker =
            new Option<string?>("--worker") { Description = "Grant this user what a worker needs (default: none)", HelpName = "USER" };
        var create = new Command("create-queue", "Create whatever a queue lacks: its topic, dead-letter topic, configs and grants")
        {
            topic, group, partitions, worker,
        };
        runner.BindConnected(create, (session, result, token) => CreateAsync(
            session,
            new CreateQueueRequest(result.GetRequiredValue(topic), result.GetRequiredValue(group), (int)(result.GetValue(partitions) ?? 1)),
            result.GetValue(worker),
            token));
        return create;
    }

    public static Command CreateUnblock(CommandRunner runner)
    {
        var (topic, group) = (Arguments.Topic(), Arguments.Group());
        var record = new Argument<string>("RECORD") { Description = "PARTITION:OFFSET, as `groups describe` lists it" };
        var deadLetter = new Option<bool>("--dead-letter") { Description = "Make the record a dead letter instead" };
        var unblock = new Command("unblock", "Retry a failed record now, without its backoff") { topic, group, record, deadLetter };
        runner.BindConnected(unblock, async (session, result, token) =>
        {
            var (partition, offset) = LetterFilterOptions.ParseId(result.GetRequiredValue(record));
            UnblockRecordRequest request =
                new(result.GetRequiredValue(topic), result.GetRequiredValue(group), partition, offset, result.GetValue(deadLetter));
            await session.Client.UnblockRecordAsync(request, token);
            session.Results.Done(request.Topic);
            return ExitCode.Done;
        });
        return unblock;
    }

    public static Command CreatePause(CommandRunner runner, bool isPaused)
    {
        var group = Arguments.Group();
        Command command = isPaused
            ? new("pause", "Stop the deliveries of a group's queues. Running handlers finish") { group }
            : new("resume", "Continue the deliveries of a paused group") { group };
        runner.BindConnected(command, (session, result, token) => PauseAsync(session, result.GetRequiredValue(group), isPaused, token));
        return command;
    }

    private static async Task<ExitCode> CreateAsync(CommandSession session, CreateQueueRequest queue, string? user, CancellationToken token)
    {
        await session.Client.CreateQueueAsync(queue.Topic, queue.Group, queue.Partitions, token);
        if (user is not null)
        {
            GrantDocument[] grants = Array.ConvertAll(
                QueueDefaults.GrantsOf(queue.Topic, queue.Group),
                one => new GrantDocument(user, one.Operation, one.Resource, one.Name, IsPrefix: false, "*", IsDenied: false));
            await GrantsCommand.AddAsync(session, grants, token);
        }

        var described = await session.Client.DescribeAsync(queue.Topic, token).OrUnknownAsync();
        if (queue.Partitions > 1 && described?.Partitions.Count is { } count && count != queue.Partitions)
        {
            session.Warn($"'{queue.Topic}' exists, and keeps its partition count of {count}: see `topics add-partitions`");
        }

        QueueStatus.WarnIfLettersExpire(session, await QueueStatus.FindAsync(session, queue.Topic, queue.Group, token));
        session.Results.Done(queue.Topic);
        return ExitCode.Done;
    }

    private static async Task<ExitCode> PauseAsync(CommandSession session, string group, bool isPaused, CancellationToken token)
    {
        var configs = await session.Client.GetGroupConfigsAsync(group, token).OrUnknownAsync();
        var groups = await session.Client.DescribeGroupAsync(group, topic: null, token);
        if (configs is { Count: 0 } && !groups.Any(static found => found.Kind == GroupKind.Native))
        {
            throw new CliException(
                ExitCode.Refused, $"'{group}' is not a queue's group: see `groups list`. A Kafka consumer group cannot be paused");
        }

        await session.Client.SetGroupPausedAsync(group, isPaused, token);
        if (configs is not null && configs.GetValueOrDefault("walrus.share.paused") == "true" == isPaused)
        {
            session.NoteUnchanged($"group '{group}' was {(isPaused ? "already" : "not")} paused");
        }

        session.Results.ClusterDone();
        return ExitCode.Done;
    }

    private static async Task<string[]> FindOrphansAsync(
        CommandSession session, string group, Dictionary<string, string?> changes, CancellationToken token)
    {
        const string TopicConfig = "errors.deadletterqueue.topic.name";
        if (!changes.TryGetValue(TopicConfig, out var wanted))
        {
            return [];
        }

        var configs = await session.Client.GetGroupConfigsAsync(group, token).OrUnknownAsync();
        string after = string.IsNullOrWhiteSpace(wanted) ? $"{group}.dead" : wanted;
        return configs?.GetValueOrDefault(TopicConfig) is { } stored && stored != after
            ? await OpenLetterGuard.FindWarningsAsync(session.Client, topic: null, group, token)
            : [];
    }

    private static async Task<ExitCode> ConfigAsync(CommandSession session, string group, string[] words, CancellationToken token)
    {
        var changes = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var word in words)
        {
            if (word.Split('=', 2) is not [var name, var value] || !changes.TryAdd(name, value))
            {
                throw new CliException(ExitCode.Usage, $"'{word}' is not valid: give each config once, as NAME=VALUE");
            }
        }

        var orphans = await FindOrphansAsync(session, group, changes, token);
        var configs = await (words is []
            ? session.Client.GetGroupConfigsAsync(group, token)
            : session.Client.ConfigureGroupAsync(group, changes, token));
        Array.ForEach(orphans, session.Warn);
        if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(JsonSerializer.Serialize(new(configs), ProtocolJson.Default.GroupConfigsDocument));
        }
        else if (configs.Count == 0)
        {
            session.Note($"group '{group}' has no queue configs");
        }
        else
        {
            session.Output.WriteLine(string.Join('\n', configs.Select(static config => $"{config.Key}={config.Value}")));
        }

        return ExitCode.Done;
    }
}
