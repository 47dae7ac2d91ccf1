using System.CommandLine;
using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;

namespace Walrus.Cli.Schemas;

/// <summary>The arguments that give a schema as a file, with its format and references.</summary>
internal sealed class SchemaFile
{
    private readonly Argument<string> _path = new("FILE") { Description = "The schema, or - for standard input" };

    private readonly Option<string?> _type = new("--type")
    {
        Description = "The format (default: by the extension .avsc, .proto or .json)",
        HelpName = "avro|protobuf|json",
    };

    private readonly Option<string[]> _references = new("--reference", "-r")
    {
        Description = "A type name, import or $ref, and its schema. Repeatable (default: none)",
        HelpName = "NAME=SUBJECT[:VERSION]",
    };

    public SchemaFile(Command command)
    {
        command.Add(_path);
        command.Add(_type);
        command.Add(_references);
    }

    public async Task<SchemaDocument> ReadAsync(CommandSession session, ParseResult result, CancellationToken cancellationToken)
    {
        var path = result.GetRequiredValue(_path);
        var type = (result.GetValue(_type) ?? Path.GetExtension(path).TrimStart('.')).ToUpperInvariant() switch
        {
            "AVRO" or "AVSC" => "AVRO",
            "PROTOBUF" or "PROTO" => "PROTOBUF",
            "JSON" => "JSON",
            _ => throw new CliException(ExitCode.Usage, $"the format of '{path}' is unknown: pass --type avro, protobuf or json"),
        };
        SchemaReferenceDocument[] references = [.. (result.GetValue(_references) ?? []).Select(ReferenceOf)];
        try
        {
            await using var file = path == "-" ? null : File.OpenRead(path);
            using var reader = new StreamReader(file ?? session.Context.Console.Input, leaveOpen: true);
            var text = new char[SchemaLimits.BytesMax + 1];
            var length = await reader.ReadBlockAsync(text, cancellationToken);
            var bytes = Encoding.UTF8.GetBytes(text, 0, length);
            var problem = bytes.Length > SchemaLimits.BytesMax ? $"exceeds {SchemaLimits.BytesMax} bytes: split it with references"
                : text.AsSpan(0, length).ContainsAny('\uFFFD', '\0') ? "is not UTF-8 or UTF-16 text: save it as UTF-8"
                : null;
            return problem is null ? new(type, bytes, references) : throw new CliException(ExitCode.Refused, $"'{path}' {problem}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCode.Usage, $"cannot read '{path}': {failure.Message}", failure);
        }
    }

    private static SchemaReferenceDocument ReferenceOf(string text) =>
        text.Split('=', 2) is [[_, ..] name, [_, ..] target] && RegisteredSchemas.Split(target) is var (subject, version)
            ? new SchemaReferenceDocument(name, subject, version ?? -1)
            : throw new CliException(ExitCode.Usage, $"--reference: '{text}' is not NAME=SUBJECT or NAME=SUBJECT:VERSION");
}
