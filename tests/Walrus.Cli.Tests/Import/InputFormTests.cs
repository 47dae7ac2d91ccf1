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
    [InlineData("a,b\n", "")]
    [InlineData("", "")]
    public async Task Csv_InEachForm_GivesItsRows(string text, string records) =>
        (await ImportAsync(Encoding.UTF8.GetBytes(text), "--format=csv")).ShouldBe(records);

    [Theory]
    [InlineData("|")]
    [InlineData(" ")]
    [InlineData("¦")]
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
