using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Terminal;
using Walrus.Testing;

namespace Walrus.Cli.Tests.Commands;

public sealed class PasswordFileTests
{
    [Theory]
    [InlineData("utf-8", "größe")]
    [InlineData("utf-8", "\uFEFFgröße\r\n")]
    [InlineData("utf-16", "\uFEFFgröße\r\n")]
    public void Read_AsEditorsSaveIt_IsTheSamePassword(string encoding, string text) => Read(encoding, text).ShouldBe("größe");

    [Theory]
    [InlineData("latin1")]
    [InlineData("utf-16")]
    public void Read_InAnEncodingThatCannotBeTold_IsRefused(string encoding) =>
        Should.Throw<CliException>(() => Read(encoding, "größe")).Message.ShouldContain("is not UTF-8");

    private static string Read(string encoding, string text)
    {
        using var directory = new TempDirectory();
        File.WriteAllBytes(directory.File("password"), Encoding.GetEncoding(encoding).GetBytes(text));
        return PasswordFile.Read(directory.File("password"));
    }
}
