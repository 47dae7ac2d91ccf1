using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Common;
using Walrus.Cli.Import;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Protocol;
using Walrus.Schemas;

namespace Walrus.Cli.Schemas;

/// <summary>Encodes the JSON key or value of an input line.</summary>
internal delegate ReadOnlyMemory<byte> PartEncoder(InputLine line, ReadOnlyMemory<byte> json);

/// <summary>The options that select the schema of keys or of values. Their names begin with <paramref name="prefix"/>.</summary>
internal sealed class SchemaEncoding(string part, string prefix)
{
    public Option<string?> Schema { get; } = new($"{prefix}schema")
    {
        Description = $"Encode JSON {part}s with this SUBJECT[:VERSION] or schema ID (default: none)",
        HelpName = "SCHEMA",
    };

    public Option<string?> Type { get; } = new($"{prefix}schema-type")
    {
        Description = $"Protobuf type of {part}s (default: the schema's first)",
        HelpName = "NAME",
    };

    /// <summary>Fetches the selected schema. Returns null if there is none.</summary>
    public async Task<PartEncoder?> CreateAsync(CommandSession session, ParseResult result, CancellationToken cancellationToken)
    {
        var type = result.GetValue(Type);
        if (result.GetValue(Schema) is not { } choice)
        {
            return type is null ? null : throw new CliException(ExitCode.Usage, $"{Type.Name} needs {Schema.Name}");
        }

        var (schemas, (subject, version)) = (new RegisteredSchemas(session), RegisteredSchemas.Split(choice));
        var id = int.TryParse(choice, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : await schemas.FindIdAsync(subject, version, cancellationToken);
        var (schema, unusable) = await schemas.ParseAsync(new SchemaRequest(id), cancellationToken);
        return schema is null ? throw new CliException(ExitCode.Refused, $"{Schema.Name} {id}: {unusable}") : Encode;

        ReadOnlyMemory<byte> Encode(InputLine line, ReadOnlyMemory<byte> json) =>
            schema!.TryEncode(json, type, out var payload, out var why)
                ? SchemaFrame.Write(id, payload)
                : throw line.Invalid($"has a {part} that does not fit schema {id}: {GroupTables.Printable(why)}");
    }
}
