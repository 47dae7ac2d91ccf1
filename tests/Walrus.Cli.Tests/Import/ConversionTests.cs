using System.Text;
using System.Text.Json.Nodes;
using Walrus.Broker;
using Walrus.Cli.Import;
using Walrus.Cli.Tests.Commands;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Tests.Import;

/// <summary>Imports that convert their input, against an embedded broker.</summary>
public sealed class ConversionTests(ConversionTests.Server server) : IClassFixture<ConversionTests.Server>
{
    private const string Csv = "id,name\n1,\"Müller, \"\"Jo\"\"\"\n2,\"two\nlines\"\n";
    private const string CsvRecords = """1 {"id":"1","name":"Müller, \"Jo\""}|2 {"id":"2","name":"two\nlines"}|""";

    private readonly string _topic = $"t{Guid.NewGuid():N}";

    [Fact]
    public async Task ExportThenImport_OfRandomRecords_KeepsEveryByte()
    {
        await using var client = new WalrusClient(new WalrusClientOptions { Address = server.Broker.Address });
        await client.CreateTopicAsync(_topic, partitions: 4);
        var random = new Random(47);
        string[] pieces = ["a", "\0", "\r\n", "\"", "\\", "\uFEFF", "\u2028", "ß", "😀", " "];
        var sent = await Task.WhenAll(Enumerable.Range(0, 300).Select(async number =>
        {
            var entry = new EntryData
            {
                Key = Field(),
                Value = Field(),
                Headers = [.. Enumerable.Range(0, random.Next(3)).Select(_ => KeyValuePair.Create(Text(), Field()))],
                Time = DateTimeOffset.FromUnixTimeMilliseconds(random.NextInt64(-1, 1_700_000_000_000)),
            };
            var place = await client.PutAsync(_topic, entry, number % 4);
            return Show(place.Partition, place.Offset, entry);
        }));

        var exported = await RunAsync([], "export", _topic, "--output", "json");
        (await RunAsync(exported.Bytes, "import", "-", "-t", _topic + "-copy", "--format", "json")).Code.ShouldBe(0);

        List<string> copied = [];
        foreach (var partition in Enumerable.Range(0, 4))
        {
            await foreach (var entry in client.ReadAsync(_topic + "-copy", ReadFrom.Start, new ReadOptions { Partition = partition }))
            {
                copied.Add(Show(partition, entry.Offset, entry.Data));
            }
        }

        copied.Order(StringComparer.Ordinal).ShouldBe(sent.Order(StringComparer.Ordinal));
        exported.Out.TrimEnd('\n').Split('\n').Select(static line => JsonNode.Parse(line)!.AsObject()).ShouldAllBe(record =>
            record.ContainsKey("offset") && record.ContainsKey("timestamp") && record.ContainsKey("headers")
                && (record.ContainsKey("key") || record.ContainsKey("key_base64")));

        string Text() => string.Concat(random.GetItems(pieces, random.Next(5)));

        ReadOnlyMemory<byte>? Field() => random.Next(3) switch
        {
            0 => default(ReadOnlyMemory<byte>?),
            1 => Encoding.UTF8.GetBytes(Text()),
            _ => random.GetItems<byte>([0, 10, 13, 0x80, 0xC3, 0xFF], random.Next(6)),
        };
    }

    [Theory]
    [InlineData(Csv, "utf-8", "")]
    [InlineData("\uFEFFid,name\r\n1,\"Müller, \"\"Jo\"\"\"\r\n\r\n2,\"two\r\nlines\"\r\n,\r\n", "utf-8", "")]
    [InlineData("\uFEFFid\tname\r1\t\"Müller, \"\"Jo\"\"\"\r2\t\"two\rlines\"", "utf-16", "")]
    [InlineData("sep=;\n\"id\"; name ;\n1;Müller, \"Jo\";\n2;\"two\nlines\";\n", "latin1", "--encoding=windows-1252")]
    public async Task Csv_AsSpreadsheetsSaveIt_GivesTheSameRecords(string text, string encoding, string option)
    {
        string[] options = ["--format", "csv", "--key-field", "id", .. option.Split(' ', StringSplitOptions.RemoveEmptyEntries)];

        (await ImportAsync(Encoding.GetEncoding(encoding).GetBytes(text), options)).Code.ShouldBe(0);

        (await ConsumeAsync()).ShouldBe(CsvRecords);
    }

    [Theory]
    [InlineData("--crlf", "\uFEFFa\r\n\r\nb\rc", " a| | b| c|")]
    [InlineData("--key-field=c.id", "{\"c\":{\"id\":7}}\r\n\n{\"c.id\":\"x\"}", "7 {\"c\":{\"id\":7}}|x {\"c.id\":\"x\"}|")]
    [InlineData("--format=json", "{\"value\":\"v\",\"time\":\"2026-01-31T12:00:00+00:00\"}", " v|")]
    public async Task Lines_WithAConversion_BecomeRecords(string option, string text, string records)
    {
        (await ImportAsync(Encoding.UTF8.GetBytes(text), option)).Code.ShouldBe(0);

        (await ConsumeAsync()).ShouldBe(records);
    }

    [Theory]
    [InlineData("--format=csv", "a,b\n1,2\n3\n", "line 3 has 1 fields")]
    [InlineData("--format=csv", "a,b\n1,2\n3,\"4\n5,6\n", "line 3 begins a row with a quote")]
    [InlineData("--format=csv", "a,b\n1,2\n3,\"4\"x\n", "line 3 has text after")]
    [InlineData("--format=csv", "a,b\n1,2\n3,ü\n", "line 3 is not UTF-8")]
    [InlineData("--format=json", "{\"value\":\"\"}\n{\"value\":1}", "line 2 has a field of the wrong type")]
    [InlineData("--format=json", "{\"value\":\"\"}\n{\"id\":1}", "line 2 has no field 'value'")]
    [InlineData("--key-field=id", "{\"id\":1}\n{\"id\":", "line 2 is not valid JSON")]
    [InlineData("--key-field=id", "{\"id\":1}\n{}", "line 2 has no field 'id'")]
    public async Task Input_WithAnInvalidLine_StoresTheEarlierRecordsAndNamesTheLine(string option, string text, string error)
    {
        var result = await ImportAsync(Encoding.Latin1.GetBytes(text), option);

        result.Code.ShouldBe(1);
        result.Error.ShouldMention(error, "--skip 1");
        (await ConsumeAsync()).Count(static letter => letter == '|').ShouldBe(1);
    }

    [Theory]
    [InlineData("name;price, EUR\ntea;1,5;\nrum;2\n", """ {"name":"tea","price, EUR":"1,5"}| {"name":"rum","price, EUR":"2"}|""")]
    [InlineData("a;b;c,size\nx,5\" disk\n", """ {"a;b;c":"x","size":"5\" disk"}|""")]
    [InlineData(";\n\"a,\nb\";c\n1,5;2\n", """ {"a,\nb":"1,5","c":"2"}|""")]
    public async Task Csv_WithSeveralDelimitersInTheHeader_UsesTheOneThatFitsTheRows(string text, string records)
    {
        (await ImportAsync(Encoding.UTF8.GetBytes(text), "--format=csv")).Code.ShouldBe(0);
        (await ConsumeAsync()).ShouldBe(records);
    }

    [Fact]
    public async Task Csv_ThatFitsTwoDelimiters_IsImportedOnlyWithTheOption()
    {
        var text = "name;price, EUR\ntea;1,5\n"u8.ToArray();
        var rejected = await ImportAsync(text, "--format=csv");
        rejected.Code.ShouldBe(1);
        rejected.Error.ShouldMention("line 1", "--delimiter");

        (await ImportAsync(text, "--format=csv", "--delimiter=;")).Code.ShouldBe(0);
        (await ConsumeAsync()).ShouldBe(""" {"name":"tea","price, EUR":"1,5"}|""");
    }

    [Fact]
    public async Task Csv_WithCommentsAboveTheHeader_StoresNothing()
    {
        (await ImportAsync("# Exported today\n# By Ann\na,b\n1,2\n"u8.ToArray(), "--format=csv")).Error.ShouldMention("line 1", "comment");
        (await ConsumeAsync()).ShouldBeEmpty();
    }

    [Fact]
    public void CsvDelimiter_OfRandomTables_IsNeverAnotherOne()
    {
        var random = new Random(4180);
        for (var table = 0; table < 1000; table++)
        {
            var (delimiter, columns) = (",;\t"[random.Next(3)], random.Next(2, 5));
            var rows = Enumerable.Range(0, random.Next(1, 5))
                .Select(_ => string.Join(delimiter, Enumerable.Range(0, columns).Select(_ => Field(delimiter))));
            var text = string.Join('\n', rows);

            var head = new InputHead(Encoding.UTF8.GetBytes(text), IsWhole: true, IsFinal: true);
            (CsvDialect.Find(head, chosen: null)?.Delimiter ?? delimiter).ShouldBe(delimiter, text);
        }

        string Field(char delimiter)
        {
            var text = "x" + new string(random.GetItems<char>(",;\t\"\n1", random.Next(4)));
            return text.AsSpan().ContainsAny(delimiter, '"', '\n') ? $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : text;
        }
    }

    [Fact]
    public async Task Skip_PastTheEnd_FailsAndNamesTheRecordCount()
    {
        byte[] twoRows = "id\n1\n2\n"u8.ToArray();

        var pastTheEnd = await ImportAsync(twoRows, "--format=csv", "--skip=3");
        var atTheEnd = await ImportAsync(twoRows, "--format=csv", "--skip=2");

        pastTheEnd.Code.ShouldBe(2);
        pastTheEnd.Error.ShouldMention("--skip 3", "2 records");
        atTheEnd.Code.ShouldBe(0);
        (await ConsumeAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Skip_AfterAStoppedImport_SendsOnlyTheRest()
    {
        (await ImportAsync(Encoding.UTF8.GetBytes("id,name\n1,\"Müller, \"\"Jo\"\"\"\n2\n"), "--format=csv", "--key-field=id"))
            .Code.ShouldBe(1);

        (await ImportAsync(Encoding.UTF8.GetBytes(Csv), "--format=csv", "--key-field=id", "--skip=1")).Code.ShouldBe(0);

        (await ConsumeAsync()).ShouldBe(CsvRecords);
    }

    [Fact]
    public async Task Csv_OfRandomQuotedFields_IsParsedBack()
    {
        var random = new Random(4180);
        string[][] rows =
            [.. Enumerable.Range(0, 300).Select(_ => new[] { "x" + Field(), Field() })];
        var text = "a;b\r\n" + string.Concat(rows.Select(static row =>
            string.Join(';', row.Select(static field => $"\"{field.Replace("\"", "\"\"", StringComparison.Ordinal)}\"")) + "\r\n"));

        var input = InputHead.OpenReader(new MemoryStream(Encoding.UTF8.GetBytes(text)));
        var parsed = await new CsvRecords(keyColumn: null, chosenDelimiter: null, 1000, new InputWarnings(static _ => { }))
            .ReadAsync(input, CancellationToken.None)
            .Select(static row => JsonNode.Parse(row.Record.Value!.Value.Span)!).ToArrayAsync();

        parsed.Select(static row => new[] { (string)row["a"]!, (string)row["b"]! }).ShouldBe(rows);

        string Field() => new(random.GetItems<char>(";,\"\n é", random.Next(6)));
    }

    private static string Show(int partition, long offset, EntryData entry) =>
        $"{partition} {offset} {entry.Time:O} " + Convert.ToHexString(RecordBatchWriter.Write(
            [new BatchRecord(entry.Value) { Key = entry.Key, Headers = entry.Headers }]));

    private Task<CliResult> ImportAsync(byte[] input, params string[] options) =>
        RunAsync(input, ["import", "-", "-t", _topic, .. options]);

    private async Task<string> ConsumeAsync() => (await RunAsync([], "consume", _topic, "--format", "%k %v|")).Out;

    private async Task<CliResult> RunAsync(byte[] input, params string[] arguments)
    {
        using var harness = new CliHarness { Input = new MemoryStream(input) };
        return await harness.RunAsync([.. arguments, "--addr", server.Broker.Address]);
    }

    public sealed class Server : IAsyncLifetime
    {
        public WalrusBroker Broker { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Broker = await WalrusBroker.StartAsync();

        public async ValueTask DisposeAsync() => await Broker.DisposeAsync();
    }
}
