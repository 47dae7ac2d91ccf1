using System.IO.Pipelines;
using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Import;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Shell;
using Walrus.Mirroring.Configuration;
using Walrus.Node.Options;
using Walrus.Protocol;

namespace Walrus.Fuzz;

/// <summary>The text that the CLI and the node read: imports, scripts and configuration.</summary>
internal static class FileParsers
{
    private const int LineBytesMax = 4_096;

    private const string Exported = """
        {"partition":1,"offset":2,"time":"2026-01-02T03:04:05Z","key":"a","value":"b","headers":[{"name":"c","value":"d"}]}
        {"timestamp":5,"key_base64":"AQ==","value_base64":"Ag==","headers":[{"name":"c","value_base64":"Aw=="}]}
        """;

    private static readonly string[] ShellLines =
    [
        "PUT logs a value", "FETCH logs 1 0", "REGISTER logs 3", "CONFIGURE logs retention.ms=7d", "RECEIVE logs billing 10 30s",
        "ACK logs billing 1.0.0.1", "SEEK logs billing earliest", "TRIM logs 2", "help put", "DRAIN 2",
    ];

    public static Parser[] All =>
    [
        Convert("import-csv", static text => new CsvRecords("id", null, LineBytesMax, Warnings()).ReadAsync(text, default), static () =>
            ["id,name\r\n1,\"a \"\"b\"\"\nc\"\r\n2,d\r\n", "\uFEFFid;name\n1;a\n", "#TYPE A\nsep=§\nid§name\n1§a\n"]),
        Convert("import-document", static text => new JsonDocuments(LineBytesMax).ReadAsync(text, default), static () =>
            ["[\n  {\"a\": [1, \"\\\" ]\"]},\n  2\n]\n{\n}\n"]),
        Import("import-json", static lines => lines.Select(JsonRecords.ReadExported), static () => [Exported]),
        Import("import-keyed", static lines => lines.Select(static line => JsonRecords.ReadKeyed(line, "a.b")), static () =>
            ["""{"a":{"b":"key"},"c":1}"""]),
        Import("import-values", ReadValues, static () => ["{\n  \"a\": [1, \"}\"]\n}\n[2]\n"]),
        Parser.OfText("import-state", static text => ImportStateFormat.TryRead(Encoding.UTF8.GetBytes(text), out _, out _), static () =>
            [JsonSamples.Of(ImportStateJson.Default.ImportState)]),
        Parser.OfText("java-properties", static text => JavaProperties.Parse(text).Count > 0, static () =>
            ["# a\nsecurity.protocol = SASL_SSL\nsasl.mechanism:PLAIN\nssl.key\\\n  store=\\u0041\\t\n"]),
        Parser.OfText("jaas", static text => JaasEntry.Parse(text)?.Options.Count > 0, static () =>
            ["org.example.PlainLoginModule required username=\"ann\" password='a\\'b' /* a */ debug=true; // b"]),
        Parser.OfText("shell-line", static text => ShellLineParser.Parse(text).Command is not null, static () => ShellLines),
        Parser.OfText("duration", static text => DurationText.Parse(text) is not null, static () => ["90s", "1.5h", "7d"]),
        Parser.OfText("position", static text => PositionOption.Parse(text, DateTimeOffset.UnixEpoch.AddYears(50)) is not null, static () =>
            ["earliest", "12", "-5m", "2026-01-02T03:04:05Z"]),
        Parser.OfText("node-config", static text => SettingSources.Parse(text, "walrus.conf", ["--node-id"], []) is null, static () =>
            ["# a\nnode-id = 1\n"]),
        Parser.OfText("node-flags", ReadFlags, FlagLines),
    ];

    private static InputWarnings Warnings() => new(static _ => { });

    private static IAsyncEnumerable<InputRecord> ReadValues(IAsyncEnumerable<InputLine> lines) =>
        JsonValues.ReadAsync(lines, static line => new InputRecord(line, new BatchRecord(line.Bytes)), LineBytesMax);

    private static Parser Import(
        string name, Func<IAsyncEnumerable<InputLine>, IAsyncEnumerable<InputRecord>> convert, Func<IEnumerable<string>> startInputs) =>
        Convert(name, text => convert(InputLines.ReadDecodedAsync(text.AsStream(), LineBytesMax, default)), startInputs);

    private static Parser Convert<T>(string name, Func<PipeReader, IAsyncEnumerable<T>> convert, Func<IEnumerable<string>> startInputs)
    {
        return new Parser(name, Read, () => startInputs().Select(Encoding.UTF8.GetBytes));

        bool Read(byte[] input)
        {
            using DecodedInput text = new(new MemoryStream(input), encoding: null);
            try
            {
                return convert(InputHead.OpenReader(text)).ToBlockingEnumerable().ToList() is [_, ..];
            }
            catch (CliException)
            {
                return false;
            }
        }
    }

    private static bool ReadFlags(string line) =>
        !MayNameFile(line)
        && CommandLine.Parse(line.Split(' '), new Dictionary<string, string>(StringComparer.Ordinal), "0.0.0") is OptionsOutcome.Run;

    /// <summary>The parser would open such a file.</summary>
    private static bool MayNameFile(string line) =>
        line.Contains("file", StringComparison.OrdinalIgnoreCase)
        || line.Contains("--config", StringComparison.Ordinal)
        || line.Contains('@');

    private static IEnumerable<string> FlagLines() =>
        from line in File.ReadLines(RepositoryFile.PathOf("docs/configuration.md"))
        from word in line.Split(' ', '`', ',').Where(static word => word.StartsWith("--", StringComparison.Ordinal)).Take(1)
        where !MayNameFile(word)
        from value in new[] { "1", "a=127.0.0.1:9092" }
        select $"{word} {value}";
}
