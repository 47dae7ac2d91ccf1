using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Protocol;

namespace Walrus.Cli.Schemas;

/// <summary>The <c>schemas</c> commands that check and change one subject.</summary>
internal static class SubjectCommands
{
    private const int ContextLines = 3;

    public static Argument<string> Subject() => new("SUBJECT") { Description = "The subject, such as orders-value" };

    public static Command Register(CommandRunner runner)
    {
        var subject = Subject();
        var command = new Command("register", "Add a schema to a subject") { subject };
        var file = new SchemaFile(command);
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            var schema = await file.ReadAsync(session, result, cancellationToken);
            var added = await session.Client.RegisterSchemaAsync(new(result.GetRequiredValue(subject), schema), cancellationToken);
            Print(session, added, ProtocolJson.Default.RegisteredSchemaDocument, [$"version {added.Version}, schema ID {added.Id}"]);
            if (!added.Created)
            {
                session.NoteUnchanged("the subject already has this schema");
            }

            return ExitCode.Done;
        });
        return command;
    }

    public static Command Check(CommandRunner runner)
    {
        var (subject, version) = (Subject(), Version("--schema-version", "The version to check against (default: by the level)"));
        var command = new Command("check", "Check a schema's compatibility. Exits with 4 if it is incompatible") { subject, version };
        var file = new SchemaFile(command);
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            var (name, schema) = (result.GetRequiredValue(subject), await file.ReadAsync(session, result, cancellationToken));
            var check = await session.Client.CheckSchemaAsync(new(name, schema, (int?)result.GetValue(version)), cancellationToken);
            var verdict = $"{(check.Problems.Count == 0 ? "compatible" : "incompatible")} ({check.Compatibility})";
            Print(session, check, ProtocolJson.Default.SchemaCheckDocument, [verdict, .. check.Problems]);
            if (check.Versions == 0)
            {
                session.Warn($"subject '{name}' has no versions, so any valid schema is compatible");
            }

            return check.Problems.Count == 0 ? ExitCode.Done : ExitCode.Unwell;
        });
        return command;
    }

    public static Command Diff(CommandRunner runner)
    {
        var (subject, from) = (Subject(), Version("--from", "The old version (default: the previous)"));
        var to = Version("--to", "The new version (default: the latest)");
        var command = new Command("diff", "Compare two versions") { subject, from, to };
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            var diff = await session.Client.CompareSchemasAsync(
                new(result.GetRequiredValue(subject), (int?)result.GetValue(from), (int?)result.GetValue(to)), cancellationToken);
            string[] lines = [$"--- version {diff.From}", $"+++ version {diff.To}", .. NearChanges(diff.Lines)];
            Print(session, diff, ProtocolJson.Default.SchemaDiffDocument, lines);
            return ExitCode.Done;
        });
        return command;
    }

    public static Command Compatibility(CommandRunner runner)
    {
        var level = new Argument<string>("LEVEL") { Description = "A level such as FULL, or default" };
        var (subject, global) = (Subject(), new Option<bool>("--global") { Description = "Set the default of all subjects" });
        subject.Arity = ArgumentArity.ZeroOrOne;
        var command = new Command("set-compatibility", "Set a compatibility level") { level, subject, global };
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            var name = result.GetValue(subject);
            if (name is null != result.GetValue(global))
            {
                throw new CliException(ExitCode.Usage, "pass the level, and then either a subject or --global");
            }

            await session.Client.SetCompatibilityAsync(new(result.GetRequiredValue(level), name), cancellationToken);
            if (name is not null && await session.Client.ListSubjectsAsync(name, cancellationToken).OrUnknownAsync()
                is { Subjects: [] or [{ Versions: [] }] })
            {
                session.Warn($"subject '{name}' has no versions yet");
            }

            session.Results.ClusterDone();
            return ExitCode.Done;
        });
        return command;
    }

    public static Command Delete(CommandRunner runner)
    {
        var (subject, version) = (Subject(), Version("--schema-version", "The version (default: all)"));
        var permanent = new Option<bool>("--permanent") { Description = "Remove soft-deleted versions. Their records become undecodable" };
        var command = new Command("delete", "Soft-delete a subject or a version") { subject, version, permanent };
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            var deleted = await session.Client.DeleteSubjectAsync(
                new(result.GetRequiredValue(subject), (int?)result.GetValue(version), result.GetValue(permanent)), cancellationToken);
            var verb = result.GetValue(permanent) ? "permanently deleted" : "soft-deleted";
            Print(session, deleted, ProtocolJson.Default.DeletedVersionsDocument, deleted.Versions.Select(one => $"{verb} version {one}"));
            if (deleted.Versions.Count == 0)
            {
                session.NoteUnchanged("it is already soft-deleted, and --permanent removes it");
            }

            return ExitCode.Done;
        });
        return command;
    }

    private static Option<long?> Version(string name, string description) => Arguments.Number(name, description, "N", 1, int.MaxValue);

    /// <summary>Replaces each run of lines that are far from a change with an ellipsis.</summary>
    private static IEnumerable<string> NearChanges(IReadOnlyList<string> lines)
    {
        return Enumerable.Range(0, lines.Count)
            .Where(index => index == 0 || IsNear(index) || IsNear(index - 1))
            .Select(index => IsNear(index) ? lines[index] : " ...");

        bool IsNear(int index) =>
            Enumerable.Range(index - ContextLines, (2 * ContextLines) + 1).Any(near => lines.ElementAtOrDefault(near) is ['+' or '-', ..]);
    }

    private static void Print<T>(CommandSession session, T document, JsonTypeInfo<T> type, IEnumerable<string> lines) =>
        session.Output.Write(session.Settings.Format == OutputFormat.Json
            ? JsonSerializer.Serialize(document, type) + "\n"
            : string.Concat(lines.Select(static line => GroupTables.Printable(line) + "\n")));
}
