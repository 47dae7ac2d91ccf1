using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;

namespace Walrus.Cli.Import;

/// <summary>The options of <c>import</c> that make it convert its input.</summary>
internal sealed class ConversionOptions
{
    private readonly Option<string?> _format = new("--format")
    {
        Description = "Input format: `lines`, `raw` (lines that keep a CR and a byte order mark), `csv` (each row becomes a JSON object), "
            + "or `json` (the output of `export --output json`) (default: lines, or the values of a JSON array or of indented JSON)",
        HelpName = "lines|raw|csv|json",
    };

    private readonly Option<string?> _keyField = new("--key-field")
    {
        Description = "Take the key from this CSV column, or from this field of each JSON value, such as customer.id (default: no key)",
        HelpName = "NAME",
    };

    private readonly Option<string?> _delimiter = new("--delimiter")
    {
        Description = @"With --format csv, the character between fields. \t is a tab (default: detect , ; | or a tab)",
        HelpName = "CHAR",
    };

    private readonly Option<bool> _crlf = new("--crlf")
    {
        Description = "End a line at every CR, CRLF and LF. Implied by --key-field, --encoding, CSV and JSON",
    };

    private readonly Option<string?> _encoding = new("--encoding")
    {
        Description = "The file's encoding, such as utf-16 or windows-1252 (default: UTF-8, or as its byte order mark declares)",
        HelpName = "NAME",
    };

    private readonly Option<bool> _repartition = new("--repartition")
    {
        Description = "With --format json, choose partitions by key instead of keeping the exported ones",
    };

    private readonly Option<long?> _skip =
        Arguments.Number("--skip", "Records to skip. Replaces --resume when the input is converted (default: 0)", "N", 0);

    public void AddTo(Command command)
    {
        _format.AcceptOnlyFromAmong("lines", "raw", "csv", "json");
        foreach (var option in new Option[] { _format, _keyField, _delimiter, _crlf, _encoding, _repartition, _skip })
        {
            command.Add(option);
        }
    }

    /// <summary>Returns the conversion that the options request.</summary>
    /// <exception cref="CliException">The options contradict each other.</exception>
    public ImportConversion Read(ParseResult result)
    {
        var conversion = new ImportConversion(
            result.GetValue(_format),
            result.GetValue(_keyField),
            result.GetValue(_encoding) is { } name ? DecodedInput.FindEncoding(name) : null,
            result.GetValue(_skip) ?? 0,
            result.GetValue(_repartition),
            result.GetValue(_crlf),
            result.GetValue(_delimiter) switch
            {
                null => null,
                @"\t" => '\t',
                [not ('"' or '\r' or '\n') and var delimiter] => delimiter,
                _ => throw Usage("--delimiter must be one character, and not a quote or a line break"),
            });
        return conversion switch
        {
            { Format: "json", KeyField: not null } =>
                throw Usage("--key-field cannot be used with --format json, whose records have their own keys"),
            { Format: not "csv", Delimiter: not null } => throw Usage("--delimiter needs --format csv"),
            { Format: not "json", Repartitions: true } => throw Usage("--repartition needs --format json"),
            { Format: "raw", IsRequested: true } => throw Usage("--format raw cannot be used with --key-field, --encoding or --crlf"),
            _ => conversion,
        };
    }

    private static CliException Usage(string message) => new(ExitCode.Usage, message);
}
