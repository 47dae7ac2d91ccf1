using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Walrus.Broker.Configuration;
using Walrus.Node.Options;
using Walrus.Testing;

namespace Walrus.Node.Tests.Options;

public sealed class ConfigFileTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Setting_InSeveralSources_ComesFromTheFlagThenTheEnvironmentThenTheFile()
    {
        OptionsOutcome outcome = Parse(
            "client-port = 1\nhttp-port = 1\nraft-port = 1\ninitial-peer = a:1, b:1\npack-compression = lz4"u8.ToArray(),
            new() { ["WALRUS_CLIENT_PORT"] = "2", ["WALRUS_HTTP_PORT"] = "2", ["WALRUS_PACK_COMPRESSION"] = "none" },
            "--port",
            "3");

        NodeOptions options = outcome.ShouldBeOfType<OptionsOutcome.Run>().Options;
        (options.Client.Port, options.Http!.Value.Port, options.Raft.Port, options.InitialPeers.Length).ShouldBe((3, 2, 1, 2));
        options.PackCompression.ShouldBe(Storage.PackCompression.None);
    }

    [Fact]
    public void ContainerDefaults_BesideOtherSources_YieldToAllOfThem()
    {
        OptionsOutcome outcome = Parse(
            "http-host = file"u8.ToArray(),
            new() { ["WALRUS_RAFT_HOST"] = "variable", ["WALRUS_DATA_DIR"] = "" },
            "--client-host=flag",
            "--container");

        NodeOptions options = outcome.ShouldBeOfType<OptionsOutcome.Run>().Options;
        $"{options.Client.Host} {options.Raft.Host} {options.Http?.Host} {options.DataDirectory}".ShouldBe("flag variable file /data");
    }

    [Theory]
    [InlineData("utf-8", "\n")]
    [InlineData("utf-8", "\r\n")]
    [InlineData("utf-16", "\r\n")]
    [InlineData("utf-16BE", "\r")]
    public void File_AsEditorsSaveIt_GivesTheSameOptions(string encodingName, string newline)
    {
        Encoding encoding = Encoding.GetEncoding(encodingName);
        string text =
            "# Größe\n\n\tData_Dir=\"/a #b\"  # quoted \n; old\nnode.name = n#1 # comment\nno-http = Yes ".ReplaceLineEndings(newline);

        NodeOptions options = Parse([.. encoding.Preamble, .. encoding.GetBytes(text)], []).ShouldBeOfType<OptionsOutcome.Run>().Options;

        (options.DataDirectory, options.NodeName, options.Http).ShouldBe(("/a #b", "n#1", null));
    }

    [Theory]
    [InlineData("\nclient-prot = 1", "walrus.conf:2: 'client-prot' is not a setting. Did you mean 'client-port'?")]
    [InlineData("client-port = high", "walrus.conf:1: --client-port: 'high'")]
    [InlineData("no-http = maybe", "walrus.conf:1: 'maybe'")]
    [InlineData("client-port: 1", "walrus.conf:1: the line is not a setting")]
    [InlineData("data-dir = \"/open", "walrus.conf:1: 'data-dir' has no value")]
    [InlineData("data-dir = /gr\u00F6\u00DFe", "not UTF-8")]
    public void File_WithAMistake_IsRejectedWithItsLine(string text, string error) =>
        Parse(Encoding.Latin1.GetBytes(text), []).ShouldBeOfType<OptionsOutcome.UsageError>().Line.ShouldContain(error);

    [Fact]
    public void Environment_OfKubernetesOrMisspelt_IsIgnored()
    {
        NodeOptions options =
            Parse([], new() { ["WALRUS_CLIENT_PORT"] = "tcp://10.0.0.1:80", ["WALRUS_NODE_NAM"] = "x", ["WALRUS_ADDR"] = "y" })
            .ShouldBeOfType<OptionsOutcome.Run>().Options;

        options.Client.Port.ShouldBe(8080);
        options.Warnings.ShouldHaveSingleItem().ShouldContain("WALRUS_NODE_NAME?");
    }

    [Fact]
    public void Environment_WithAnInvalidValue_IsRejectedByName() =>
        Parse([], new() { ["WALRUS_CLIENT_TLS"] = "requir" }).ShouldBeOfType<OptionsOutcome.UsageError>()
            .Line.ShouldStartWith("WALRUS_CLIENT_TLS");

    [Fact]
    public void Parse_AnyText_ReturnsSettingsOrNamesALine() =>
        Prop.ForAll(
            Gen.Elements("join", "=", " ", "#", "\"", "'", "\n", "\r", "x", "\t", "-").ArrayOf().ToArbitrary(),
            static pieces => SettingSources.Parse(string.Concat(pieces), "f", ["--join"], []) is null or ['f', ':', ..]).ShouldHold(500);

    private OptionsOutcome Parse(byte[] file, Dictionary<string, string> environment, params string[] arguments)
    {
        environment["WALRUS_CONFIG"] = _folder.File("walrus.conf");
        File.WriteAllBytes(environment["WALRUS_CONFIG"], file);
        return CommandLine.Parse(arguments, environment, "1");
    }
}
