using System.CommandLine;
using System.Text;
using System.Text.Json;
using Spectre.Console;
using Walrus.Backup;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Protocol;

namespace Walrus.Cli.Schemas;

/// <summary>The <c>schemas</c> commands.</summary>
internal static class SchemasCommand
{
    public static Command Create(CommandRunner runner) => new("schemas", "Manage the schema registry")
    {
        List(runner), Get(runner), SubjectCommands.Register(runner), SubjectCommands.Check(runner), SubjectCommands.Diff(runner),
        SubjectCommands.Compatibility(runner), SubjectCommands.Delete(runner), Import(runner),
    };

    private static Command List(CommandRunner runner)
    {
        var deleted = new Option<bool>("--deleted") { Description = "Also list soft-deleted versions" };
        var list = new Command("list", "List subjects with their versions") { deleted };
        runner.BindConnected(list, async (session, result, cancellationToken) =>
        {
            var all = await session.Client.ListSubjectsAsync(cancellationToken: cancellationToken);
            var subjects = all.Subjects
                .Select(subject => subject with { Versions = [.. subject.Versions.Where(one => result.GetValue(deleted) || !one.Deleted)] })
                .Where(static subject => subject.Versions.Count > 0)
                .ToList();
            if (session.Settings.Format == OutputFormat.Json)
            {
                subjects.ForEach(
                    subject => session.Output.WriteLine(JsonSerializer.Serialize(subject, ProtocolJson.Default.SubjectDocument)));
            }
            else if (subjects.Count == 0)
            {
                session.Note("no subjects");
            }
            else
            {
                session.Output.Write(Table(subjects, all.Defaults, session.OutputText));
            }

            return ExitCode.Done;
        });
        return list;
    }

    private static string Table(List<SubjectDocument> subjects, SchemaSettingsDocument defaults, SpectreText render)
    {
        var table = render.Table("subject", "type", "compatibility", "versions (schema id)");
        foreach (var subject in subjects)
        {
            table.AddRow(
                $"[cyan]{GroupTables.Text(subject.Subject)}[/]",
                GroupTables.Text(subject.Type),
                GroupTables.Text(subject.Settings.Compatibility ?? defaults.Compatibility ?? "BACKWARD"),
                string.Join(", ", subject.Versions.Select(static one => $"{one.Version} ({one.Id}{(one.Deleted ? ", deleted" : "")})")));
        }

        return render.Render(table);
    }

    private static Command Get(CommandRunner runner)
    {
        var subject = SubjectCommands.Subject();
        var number = Arguments.Number("--schema-version", "The version (default: the latest)", "N", 1, int.MaxValue);
        var get = new Command("get", "Print a schema") { subject, number };
        runner.BindConnected(get, async (session, result, cancellationToken) =>
        {
            var (name, wanted) = (result.GetRequiredValue(subject), result.GetValue(number));
            var id = await new RegisteredSchemas(session).FindIdAsync(name, wanted, cancellationToken);
            var schema = await session.Client.GetSchemaAsync(new SchemaRequest(id), cancellationToken)
                ?? throw new CliException(ExitCode.Refused, $"schema {id} has just been deleted: see `schemas list`");
            session.Output.WriteLine(session.Settings.Format == OutputFormat.Json
                ? JsonSerializer.Serialize(schema, ProtocolJson.Default.SchemaDocument)
                : Encoding.UTF8.GetString(schema.Text.Span).TrimEnd('\n'));
            return ExitCode.Done;
        });
        return get;
    }

    private static Command Import(CommandRunner runner)
    {
        var url = new Argument<string>("URL") { Description = "The other registry, such as http://localhost:8081" };
        var login = ForeignRegistry.LoginOption();
        var import = new Command("import", "Copy another registry's schemas, keeping their IDs. Safe to rerun") { url, login };
        runner.BindConnected(import, async (session, result, cancellationToken) =>
        {
            using var source =
                await ForeignRegistry.OpenAsync(session, result.GetRequiredValue(url), result.GetValue(login), cancellationToken);
            var schemas = await source.ReadAsync(cancellationToken);
            var before = await ListAsJsonAsync(session, cancellationToken);
            var (copy, skipped) = await schemas.ImportAsync(request => session.Client.ImportSchemasAsync(request, cancellationToken));
            foreach (var subject in skipped)
            {
                session.Warn(GroupTables.Printable($"{subject}"));
            }

            session.Note(
                $"imported {Quantity.Count(copy.Schemas.Count)} schemas in {Quantity.Count(copy.Subjects.Subjects.Count)} subjects"
                    + (skipped.Count > 0 ? $", and skipped {Quantity.Count(skipped.Count)}" : ""));
            if (before is not null && before == await ListAsJsonAsync(session, cancellationToken))
            {
                session.NoteUnchanged("the registry already had these schemas");
            }

            return skipped.Count == 0 ? ExitCode.Done : ExitCode.Refused;
        });
        return import;
    }

    private static async Task<string?> ListAsJsonAsync(CommandSession session, CancellationToken cancellationToken) =>
        await session.Client.ListSubjectsAsync(cancellationToken: cancellationToken).OrUnknownAsync() is { } subjects
            ? JsonSerializer.Serialize(subjects, ProtocolJson.Default.SubjectListDocument)
            : null;
}
