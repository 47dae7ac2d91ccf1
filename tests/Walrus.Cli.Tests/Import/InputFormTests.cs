using System.Text;
using Walrus.Cli.Tests.Commands;

namespace Walrus.Cli.Tests.Import;

/// <summary>The forms in which programs save text, against an embedded broker. A tilde follows each expected record.</summary>
public sealed class InputFormTests(ConversionTests.Server server) : IClassFixture<ConversionTests.Server>
{
    private readonly string _topic = $"t{Guid.NewGuid():N}";

    [Theory]
    [InlineData("a,b\n1,2", """{"a":"1","b":"2"}~""")]
    [InlineData("a;b\r\n1,5;2,5\r\n3,5;4,5\r\n", """{"a":"1,5","b":"2,5"}~{"a":"3,5","b":"4,5"}~""")]
    [InlineData("a\tb\r1\tx, y, z\r", """{"a":"1","b":"x, y, z"}~""")]
    [InlineData("a,b\n1,x|y|z\n", """{"a":"1","b":"x|y|z"}~""")]
    [InlineData("a|b|c,d\n1|2|3,4\n", """{"a|b|c":"1|2|3","d":"4"}~""")]
    [InlineData("a\nx;y\nz|w\n", """{"a":"x;y"}~{"a":"z|w"}~""")]
    [InlineData("\"a,b\";c\n1;2\n", """{"a,b":"1","c":"2"}~""")]
    [InlineData("a,b\n5\" disk,x\n3\" disk,y\n", """{"a":"5\" disk","b":"x"}~{"a":"3\" disk","b":"y"}~""")]
    [InlineData("a,b\n\"\",\"\"\"\"\n", """{"a":"","b":"\""}~""")]
    [InlineData("a,b\r\n\"x\r\n\r\n y\",2\r\n", """{"a":"x\n\n y","b":"2"}~""")]
    [InlineData("\n \n;;\n a ;b;;\n \t\n1;2;;\n;;;\n", """{"a":"1","b":"2"}~""")]
    [InlineData("a,b,,\n1,2\n", """{"a":"1","b":"2"}~""")]
    [InlineData(",a\n0,x\n", """{"":"0","a":"x"}~""")]
    [InlineData("sep=|\na|b\n1,5|2\n", """{"a":"1,5","b":"2"}~""")]
    [InlineData("\nsep=§\na§b\n1§\"x§y\"\n", """{"a":"1","b":"x§y"}~""")]
    [InlineData("#,name\n#1,x\n", """{"#":"#1","name":"x"}~""")]
    [InlineData("#TYPE,name\nx,y\n", """{"#TYPE":"x","name":"y"}~""")]
    [InlineData("name,2025\nx, 1\n", """{"name":"x","2025":" 1"}~""")]
    [InlineData("a\n\" \"\n \n", """{"a":" "}~""")]
    [InlineData("a|\nx|\n", """{"a|":"x|"}~""")]
    [InlineData("a;b,c\n\"x\";\"1,5\"\n", """{"a":"x","b,c":"1,5"}~""")]
    [InlineData("sep=\0\na\0b\n1\u00002\n", """{"a":"1","b":"2"}~""")]
    [InlineData("a,b\n", "")]
    [InlineData("", "")]
    public async Task Csv_InEachForm_GivesItsRows(string text, string records) =>
        (await ImportAsync(Encoding.UTF8.GetBytes(text), "--format=csv")).ShouldBe(records);

    [Theory]
    [InlineData("|")]
    [InlineData(" ")]
    [InlineData("¦")]
    [InlineData("\u0001")]
    [InlineData("\u001F")]
    public async Task Csv_WithAChosenDelimiter_GivesItsRows(string delimiter)
    {
        var text = "sep=;\na_b\n1,5_\"x\"\n".Replace("_", delimiter, StringComparison.Ordinal);

        var records = await ImportAsync(Encoding.UTF8.GetBytes(text), "--format=csv", "--delimiter", delimiter);

        records.ShouldBe("""{"a":"1,5","b":"x"}~""");
    }

    [Theory]
    [InlineData("utf-8", "\uFEFF", "--crlf")]
    [InlineData("utf-16", "\uFEFF", "--crlf")]
    [InlineData("utf-16BE", "\uFEFF", "--crlf")]
    [InlineData("utf-16", "\uFEFF", "--encoding=windows-1252")]
    [InlineData("utf-16", "", "--encoding=utf-16")]
    [InlineData("utf-16BE", "", "--encoding=utf-16BE")]
    [InlineData("utf-32", "", "--encoding=utf-32")]
    [InlineData("latin1", "", "--encoding=windows-1252")]
    public async Task Text_InEachEncoding_IsStoredAsUtf8(string encoding, string mark, string option) =>
        (await ImportAsync(Encoding.GetEncoding(encoding).GetBytes($"{mark}größe\r\nb\r\n"), option)).ShouldBe("größe~b~");

    [Fact]
    public async Task Text_WithCharactersAcrossEveryBuffer_IsUnchanged()
    {
        var line = string.Concat(Enumerable.Repeat("😀\uFFFD\uFFFF日", 30_000));

        (await ImportAsync(Encoding.Unicode.GetBytes($"\uFEFF{line}\n{line}"), "--crlf")).ShouldBe($"{line}~{line}~");
    }

    [Theory]
    [InlineData("{\"a\": 1}\n{\"a\": 2}\n")]
    [InlineData("{ \"a\": 1 }\n")]
    [InlineData("[1, 2]\n[3, 4]\n")]
    [InlineData("[1]\nname=value\n")]
    [InlineData("[INFO] started\n")]
    [InlineData("[    0.000000] Linux\n")]
    [InlineData("[2026-01-31 12:00:00] started\n")]
    [InlineData("{user} logged in\n\n")]
    [InlineData("1\n2\n")]
    public async Task Lines_ThatOnlyResembleAJsonDocument_StayLines(string text) =>
        (await ImportAsync(Encoding.UTF8.GetBytes(text))).ShouldBe(text.Replace('\n', '~'));

    [Theory]
    [InlineData("#TYPE System.IO.FileInfo\r\n\"a\",\"b\"\r\n\"1\",\"2\"\r\n")]
    [InlineData("#TYPE Pair`2[[System.String, mscorlib]]\r\n\"a\";\"b\"\r\n\"1\";\"2\"\r\n")]
    [InlineData("a|b\n1|2\n")]
    [InlineData("a,b\na,b\n1,2\n")]
    public async Task Csv_WithATypeLineOrBarsOrARepeatedHeader_GivesOnlyItsRow(string text) =>
        (await ImportAsync(Encoding.UTF8.GetBytes(text), "--format=csv")).ShouldBe("""{"a":"1","b":"2"}~""");

    [Theory]
    [InlineData("a,b\n1\",\"2\"x\n", "line 2 has text after")]
    [InlineData("a,b\n1,\"\"\"\n", "line 2 begins a row with a quote")]
    [InlineData("a,b\n1,\"#", "line 2 begins a row of more than")]
    public async Task Csv_WithInvalidQuotes_NamesTheLine(string text, string error)
    {
        var input = Encoding.UTF8.GetBytes(text.Replace("#", new string('x', 3_000_000), StringComparison.Ordinal));

        (await RunAsync(input, "import", "-", "-t", _topic, "--format=csv")).Error.ShouldContain(error);
    }

    [Theory]
    [InlineData("[\n  {\n    \"a\":  [ 1.10 ]\n  },\n  {\"a\": \"\\u00e9 \\\" \\\\\" }\n]\n", "utf-8")]
    [InlineData("[{\"a\": [1.10]}, {\"a\": \"\\u00e9 \\\" \\\\\"}]", "utf-8")]
    [InlineData("\uFEFF\r\n[{\"a\":[1.10]}][{\"a\":\"\\u00e9 \\\" \\\\\"}]\r\n\r\n", "utf-8")]
    [InlineData("\uFEFF{\r\n\"a\": [1.10]\r\n}\r\n{\r\n\"a\": \"\\u00e9 \\\" \\\\\"\r\n}", "utf-16")]
    public async Task Json_AsAnArrayOrIndented_GivesOneRecordForEachValue(string text, string encoding) =>
        (await ImportAsync(Encoding.GetEncoding(encoding).GetBytes(text))).ShouldBe("""{"a":[1.10]}~{"a":"\u00e9 \" \\"}~""");

    [Fact]
    public async Task Json_AsOneLineAboveTheRecordLimit_GivesItsElements()
    {
        string[] values = [.. Enumerable.Range(0, 3_000).Select(static number => $"\"{number,1000}\"")];

        var records = await ImportAsync(Encoding.UTF8.GetBytes($"[{string.Join(',', values)}]"));

        records.ShouldBe(string.Join('~', values) + '~');
    }

    [Theory]
    [InlineData("[]", "--quiet", "")]
    [InlineData("[1, 2]", "--skip=1", "2~")]
    [InlineData("[1, 2]", "--format=lines", "[1, 2]~")]
    [InlineData("[{\"id\": 1}]", "--key-field=id", "{\"id\":1}~")]
    [InlineData("[\n{\"value\": \"v\"}\n]", "--format=json", "v~")]
    public async Task JsonArray_WithAnOption_FollowsIt(string text, string option, string records) =>
        (await ImportAsync(Encoding.UTF8.GetBytes(text), option)).ShouldBe(records);

    [Theory]
    [InlineData("[\n{},\n{oops}\n]", "line 3 is not valid JSON")]
    [InlineData("[\n{},\n{\"a\":", "line 3 is not valid JSON")]
    [InlineData("[\n{}", "line 2 is not valid JSON")]
    [InlineData("[\n{},\n\"ü\"]", "line 3 is not UTF-8")]
    public async Task JsonArray_ThatIsInvalidOrTruncated_FailsAndNamesTheLine(string text, string error)
    {
        var result = await RunAsync(Encoding.Latin1.GetBytes(text), "import", "-", "-t", _topic);

        result.Code.ShouldBe(1);
        result.Error.ShouldMention(error, "--skip 1");
    }

    [Theory]
    [InlineData("\uFEFFa\r\nb\r\n", "utf-8")]
    [InlineData("a\rb\r", "utf-8")]
    [InlineData("\uFEFFa\r\nb\r\n", "utf-16")]
    public async Task Lines_AsOtherSystemsSaveThem_NeedNoOption(string text, string encoding) =>
        (await ImportAsync(Encoding.GetEncoding(encoding).GetBytes(text))).ShouldBe("a~b~");

    [Theory]
    [InlineData("--quiet", "a~b~")]
    [InlineData("--raw", "\uFEFFa\r~b\r~")]
    public async Task Produce_OfAWindowsFile_KeepsItsMarkAndReturnsOnlyOnRequest(string option, string records)
    {
        await RunAsync([], "register", _topic);

        await RunAsync("\uFEFFa\r\nb\r\n"u8.ToArray(), "produce", _topic, option);

        (await RunAsync([], "consume", _topic, "--format", "%v~")).Out.ShouldBe(records);
    }

    [Fact]
    public async Task ExportedTime_WithoutAZone_IsUtc()
    {
        await ImportAsync("""{"value":"v","time":"2026-01-31T12:00:00"}"""u8.ToArray(), "--format=json");

        (await RunAsync([], "consume", _topic, "--output", "json")).Out.ShouldContain("1769860800000");
    }

    private async Task<string> ImportAsync(byte[] input, params string[] options)
    {
        var result = await RunAsync(input, ["import", "-", "-t", _topic, .. options]);
        result.Code.ShouldBe(0, result.Error);
        return (await RunAsync([], "consume", _topic, "--format", "%v~")).Out;
    }

    private async Task<CliResult> RunAsync(byte[] input, params string[] arguments)
    {
        using var harness = new CliHarness { Input = new MemoryStream(input) };
        return await harness.RunAsync([.. arguments, "--addr", server.Broker.Address]);
    }
}
