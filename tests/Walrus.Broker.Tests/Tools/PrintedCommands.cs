using System.Text.RegularExpressions;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests.Tools;

/// <summary>Finds the commands that messages and the manual's prose print, and turns each into one that can run.</summary>
internal static partial class PrintedCommands
{
    /// <summary>What a user adds to a command that the text only names.</summary>
    private static readonly Dictionary<string, string> Arguments = new()
    {
        ["backup"] = "NEW",
        ["bench"] = "produce --rate 100 --duration 100ms --warm-up 100ms", // Only scheduled requests count after a stall.
        ["certs"] = "new NEW --node 1=localhost",
        ["certs new"] = "NEW --node 1=localhost",
        ["grants"] = "list",
        ["groups create-queue"] = "orders billing",
        ["groups letters"] = "orders billing",
        ["groups retry"] = "orders billing",
        ["groups seek"] = "orders billing 0",
        ["mirror"] = "status SOURCE moved",
        ["mirror promote"] = "SOURCE moved",
        ["mirror status"] = "SOURCE moved",
        ["node drain"] = "ID",
        ["node remove"] = "ID",
        ["put"] = "orders value",
        ["repair"] = "DIR --to NEW",
        ["tail -n 10"] = "orders",
        ["topics describe"] = "orders",
        ["users create"] = "NAME",
        ["users login-by"] = "shop token",
    };

    /// <summary>The values of the placeholders. A placeholder in capitals that is a path or an address is left to the test.</summary>
    private static readonly (string Placeholder, string Value)[] Values =
    [
        ("{{ $labels.topic }}", "orders"),
        ("{{ $labels.group }}", "billing"),
        ("topics create {topic}", "topics create new"),
        ("export NAME", "export __seg.NUMBER"),
        ("partitioner=NAME", "partitioner=murmur2"),
        ("{client.User ?? \"USER\"}", "shop"),
        ("{user.Name}", "shop"),
        ("{user}", "shop"),
        ("{topic.Value[..^ScheduleSuffix.Length]}", "orders"),
        ("{topic}", "orders"),
        ("{Topic}", "orders"),
        ("{Policy}", "compact"),
        ("{existing.Name}", "orders.later"),
        ("{target.Name}", "orders"),
        ("{ScheduleNames.Target}", "walrus.schedule.target"),
        ("{settings.Topic}", "orders"),
        ("{delivery.Topic}", "orders"),
        ("{settings.Target}", "orders"),
        ("groups resume {name}", "groups resume billing"),
        ("{name}", "orders"),
        ("{group}", "billing"),
        ("{_group}", "billing"),
        ("{request.Group}", "billing"),
        ("{delivery.Group}", "billing"),
        ("{settings.Group}", "billing"),
        ("{request.Topic}", "orders"),
        ("{QueueConfig.FailedRecords.Name}", "walrus.share.failed.records"),
        ("{order}", "walrus.share.order"),
        ("{config}", "share.delivery.count.limit"),
        ("{level}", "5"),
        ("{possible}", "5"),
        ("{_context.Directory}", "DIR"),
        ("{directory}", "DIR"),
        ("{store}", "DIR"),
        ("NEXT_SEGMENT", "1"),
        ("SEGMENT", "1"),
        ("PARTITION", "0"),
        ("--partition P", "--partition 0"),
        ("POSITION", "earliest"),
        ("TOPIC", "orders"),
        ("GROUP", "billing"),
        ("TIME", "30d"),
        ("NAMES", "localhost"),
        ("NAME", "operator"),
        ("ID", "3"),
    ];

    public static IEnumerable<string> FindAll()
    {
        string[] files =
            [.. FilesIn("src", "*.cs", "*.ts", "*.md"), .. FilesIn("docs", "*.md", "*.yml"), RepositoryFile.PathOf("README.md")];
        IEnumerable<string> commands =
            from file in files
            from match in Printed().Matches(Concatenation().Replace(File.ReadAllText(file), ""))
            select string.Join(' ', match.Groups["command"].Value.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries));
        return commands.Select(Complete).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);
    }

    private static string Complete(string printed)
    {
        string command = Arguments.TryGetValue(printed, out string? arguments) ? $"{printed} {arguments}" : printed;
        foreach ((string placeholder, string value) in Values)
        {
            command = command.Replace(placeholder, value, StringComparison.Ordinal);
        }

        return command.Replace("'", "", StringComparison.Ordinal);
    }

    private static IEnumerable<string> FilesIn(string folder, params string[] patterns) =>
        from pattern in patterns
        from path in Directory.EnumerateFiles(RepositoryFile.PathOf(folder), pattern, SearchOption.AllDirectories)
        where !path.Split(Path.DirectorySeparatorChar).Intersect(["obj", "bin", "node_modules", "decisions"]).Any()
        select path;

    [GeneratedRegex(@"[`“]walrus-cli\s+(?<command>[a-z][^`”|]*)", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex Printed();

    /// <summary>The joint between two string literals.</summary>
    [GeneratedRegex(@"""\s*\+\s*\$?""", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex Concatenation();
}
