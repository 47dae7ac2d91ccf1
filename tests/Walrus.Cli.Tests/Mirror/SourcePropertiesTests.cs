using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Mirror;
using Walrus.Testing;

namespace Walrus.Cli.Tests.Mirror;

public sealed class SourcePropertiesTests
{
    [Fact]
    public async Task Read_OfFilesAsEditorsSaveThem_ReturnsTheSameProperties()
    {
        using TempDirectory folder = new();
        Random random = new(66);
        for (int round = 0; round < 100; round++)
        {
            (string pad, string end, string password) = (Pick("", " ", "\t"), Pick("\n", "\r\n", "\r"), random.GetString("aä=#!\\\"", 9));
            string text = $"{pad}# login{end}{end}{pad}sasl.password{pad}={pad}{password}{pad}{Pick("", end)}";
            await File.WriteAllTextAsync(folder.File("source"), text, Pick(new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode));

            (await SourceProperties.ReadAsync("host", folder.File("source"), CancellationToken.None))["sasl.password"].ShouldBe(password);
        }

        T Pick<T>(params T[] items) => items[random.Next(items.Length)];
    }

    [Theory]
    [InlineData("\nsasl.password: secret=", "line 2")]
    [InlineData("sasl.jaas.config=Module required password=\"secret\";", "sasl.username")]
    public void Parse_OfAnInvalidLine_NamesTheFixButNotThePassword(string text, string expected)
    {
        string message = Should.Throw<CliException>(() => SourceProperties.Parse(text)).Message;

        message.ShouldContain(expected);
        message.ShouldNotContain("secret");
    }
}
