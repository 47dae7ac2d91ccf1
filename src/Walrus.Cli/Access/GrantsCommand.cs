using System.CommandLine;
using System.Text.Json;
using Spectre.Console;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Cli.Access;

/// <summary><c>grants add</c>, <c>grants list</c>, <c>grants remove</c></summary>
internal static class GrantsCommand
{
    public static Command Create(CommandRunner runner)
    {
        var add = Change(
            runner,
            "add",
            "Add a grant: `add shop produce 'orders*'`, `add billing consume orders --group billing`",
            AddAsync);
        var remove = Change(
            runner,
            "remove",
            "Remove a grant. Pass the same arguments as for `grants add`",
            RemoveAsync);
        var user = new Option<string?>("--of") { Description = "List only this user's grants (default: all users)", HelpName = "NAME" };
        var topic =
            new Option<string?>("--topic") { Description = "List only grants that apply to this topic (default: all)", HelpName = "TOPIC" };
        var list = new Command("list", "List the grants") { user, topic };
        runner.BindConnected(
            list,
            (session, result, cancellationToken) => ListAsync(session, result.GetValue(user), result.GetValue(topic), cancellationToken));
        return new Command("grants", "Manage grants (ACLs)") { add, list, remove };
    }

    /// <summary>Expands a shorthand such as <c>produce</c> into Kafka ACL entries.</summary>
    /// <exception cref="CliException">The entries would apply to more than the arguments name.</exception>
    public static IReadOnlyList<GrantDocument> Read(
        string user, string verb, string? name, string? group, string resource, string host, bool isDenied)
    {
        if (FindWidening(verb, name, group, resource) is { } problem)
        {
            throw new CliException(ExitCode.Usage, problem);
        }

        var operation = verb switch { "produce" => "write", "consume" => "read", _ => verb };
        var grant = Of(operation, resource, resource == "cluster" ? Grant.ClusterName : name!);
        return group is null ? [grant] : [grant, Of("read", "group", group)];

        GrantDocument Of(string may, string kind, string pattern)
        {
            var isPrefix = pattern is [_, .., '*'];
            return new GrantDocument(user, may, kind, isPrefix ? pattern[..^1] : pattern, isPrefix, host, isDenied);
        }
    }

    private static string? FindWidening(string verb, string? name, string? group, string resource)
    {
        if (verb is "produce" or "consume" && resource != "topic")
        {
            return $"{verb} applies to topics, not to a {resource}: omit --on, or use an operation such as read or write";
        }

        if (group is not null && (resource != "topic" || verb is not ("consume" or "read" or "all")))
        {
            return $"--group lets the user consume as '{group}', so it needs consume on a topic: for other rights, use --on group";
        }

        if (resource == "cluster")
        {
            return name is null or Grant.Any or Grant.ClusterName
                ? null
                : $"a grant on the cluster cannot be limited to '{name}': omit the name, or omit --on cluster";
        }

        return name is null ? $"the grant names no {resource}: add its name, a prefix such as 'orders*', or '*' for all" : null;
    }

    private static Command Change(
        CommandRunner runner,
        string name,
        string description,
        Func<CommandSession, IReadOnlyList<GrantDocument>, CancellationToken, Task> change)
    {
        var user = new Argument<string>("USER") { Description = "User name, Kafka's User:NAME, a token's Group:NAME, or * for all users" };
        var verb = new Argument<string>("VERB")
        {
            Description = "produce, consume, or one of Kafka's operations: read, write, create, delete, alter, describe, describe-configs, "
                + "alter-configs, all",
        };
        var what = new Argument<string?>("NAME")
        {
            Description = "Resource name. A trailing * matches a prefix, and * alone matches all. Omit it only with --on cluster",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var group = new Option<string?>("--group")
        {
            Description = "With consume: also grant read on this consumer group. `get` needs the group shared (default: none)",
            HelpName = "GROUP",
        };
        var resource = new Option<string>("--on")
        {
            Description = "Type of the resource that NAME refers to",
            HelpName = "topic|group|cluster|transactional-id",
            DefaultValueFactory = _ => "topic",
        };
        resource.AcceptOnlyFromAmong("topic", "group", "cluster", "transactional-id");
        var host = new Option<string>("--from")
        {
            Description = "Client IP address or range, such as 10.0.0.0/8, that the grant applies to, or * for any",
            HelpName = "ADDRESS",
            DefaultValueFactory = _ => "*",
        };
        var deny = new Option<bool>("--deny") { Description = "Deny the operation. A deny overrides every allow" };
        var command = new Command(name, description) { user, verb, what, group, resource, host, deny };
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            var grants = Read(
                result.GetRequiredValue(user),
                result.GetRequiredValue(verb),
                result.GetValue(what),
                result.GetValue(group),
                result.GetRequiredValue(resource),
                result.GetRequiredValue(host),
                result.GetValue(deny));
            await change(session, grants, cancellationToken);
            session.Results.ClusterDone();
            return ExitCode.Done;
        });
        return command;
    }

    public static async Task AddAsync(CommandSession session, IReadOnlyList<GrantDocument> typed, CancellationToken cancellationToken)
    {
        var access = await session.Client.AccessAsync(cancellationToken);
        var grants = WithUserNames(typed);
        if (grants.Select(grant => GrantReview.FindUselessDeny(grant, access)).OfType<string>().FirstOrDefault() is { } useless)
        {
            throw new CliException(ExitCode.Refused, useless);
        }

        await session.Client.ChangeAccessAsync(new AccessPatch { Grants = grants }, cancellationToken);
        if (grants[0].IsGroup && await session.Client.GetIdentityAsync(cancellationToken).OrUnknownAsync() is { ReadsGroups: false })
        {
            session.Warn("this node reads no groups from tokens: start every node with --token-issuer and --token-groups-claim");
        }

        if (grants.All(access.Grants.Contains))
        {
            session.NoteUnchanged("the grant exists");
        }

        foreach (var warning in grants.SelectMany(grant => GrantReview.OfAdded(grant, access)).Distinct(StringComparer.Ordinal))
        {
            session.Warn(warning);
        }

        if (await session.Client.TopicsAsync(cancellationToken).OrUnknownAsync() is { } topics
            && GrantReview.FindMissingTopic(grants[0], [.. topics.Select(static topic => topic.Name)]) is { } missing)
        {
            session.Warn(missing);
        }
    }

    private static async Task RemoveAsync(CommandSession session, IReadOnlyList<GrantDocument> typed, CancellationToken cancellationToken)
    {
        var access = await session.Client.AccessAsync(cancellationToken);

        // Earlier releases stored User:NAME as typed. Removing such a grant must not also remove the one that has replaced it.
        var grants = typed.Any(access.Grants.Contains) ? typed : WithUserNames(typed);
        await session.Client.ChangeAccessAsync(new AccessPatch { DropGrants = grants }, cancellationToken);
        foreach (var absent in grants.Except(access.Grants))
        {
            session.Warn($"no grant matches '{GrantReview.Describe(absent)}', so it was not removed: see `grants list`");
        }

        var remaining = access with { Grants = [.. access.Grants.Except(grants)] };
        var warnings = WithUserNames(typed).SelectMany(grant => GrantReview.OfRemoved(grant, remaining));
        foreach (var warning in warnings.Distinct(StringComparer.Ordinal))
        {
            session.Warn(warning);
        }
    }

    private static GrantDocument[] WithUserNames(IReadOnlyList<GrantDocument> grants) => [.. grants.Select(GrantReview.Normalize)];

    private static async Task<ExitCode> ListAsync(CommandSession session, string? user, string? topic, CancellationToken cancellationToken)
    {
        var access = await session.Client.AccessAsync(cancellationToken);
        GrantDocument[] grants =
        [
            .. access.Grants.Where(grant => user is null || grant.User == user || grant.User == GrantReview.UserOf(user))
                .Where(grant => topic is null || (grant.Resource == "topic" && GrantReview.Matches(grant, topic))),
        ];
        foreach (var grant in grants.Where(grant => GrantReview.UserOf(grant.User) != grant.User))
        {
            session.Warn($"the grant '{GrantReview.Describe(grant)}' has User: as part of the user's name: remove it and add it again");
        }

        if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(
                JsonSerializer.Serialize(access with { Users = [], Grants = grants }, ProtocolJson.Default.AccessDocument));
            return ExitCode.Done;
        }

        var table = session.OutputText.Table("user", "may", "on", "name", "from");
        foreach (var grant in grants)
        {
            table.AddRow(
                (grant.IsUser ? "User:" : "") + grant.User.EscapeMarkup(),
                (grant.IsDenied ? "not " : "") + grant.Operation,
                grant.Resource,
                grant.Name.EscapeMarkup() + (grant.IsPrefix ? "*" : ""),
                grant.Host == "*" ? "" : grant.Host.EscapeMarkup());
        }

        session.Output.Write(session.OutputText.Render(table));
        return ExitCode.Done;
    }
}
