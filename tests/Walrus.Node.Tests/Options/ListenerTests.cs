using System.Net;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Links;
using Walrus.Node.Options;

namespace Walrus.Node.Tests.Options;

public sealed class ListenerTests
{
    [Theory]
    [InlineData("--client-host 0.0.0.0", 8080, "192.0.2.1:8080")]
    [InlineData("--client-host node1.example", 8080, "node1.example:8080")]
    [InlineData("--client-host node1.example --kafka-port 9092", 9092, "node1.example:9092")]
    [InlineData("--client-host 0.0.0.0 --raft-advertise-host node1.example", 8080, "node1.example:8080")]
    [InlineData("--client-advertise outside:1 --kafka-port 9092", 9092, "outside:1")]
    [InlineData("--kafka-port 9092 --advertised-listener kafka://localhost:19092", 9092, "localhost:19092")]
    [InlineData("--kafka-port 9092 --advertised-listener kafka://localhost:19092", 8080, "192.0.2.1:8080")]
    [InlineData("--client-advertise-host inside --listener a://:1,B://[::1]:2", 1, "inside:1")]
    [InlineData("--listener a://:1,B://[::1]:2", 2, "[::1]:2")]
    [InlineData("--listener a://:1 --listener B://:2 --advertised-listener b://outside:3", 2, "outside:3")]
    public void OwnAddress_ForTheListenerThatAClientUses_FollowsTheFlags(string flags, int localPort, string expected)
    {
        NodeOptions options = Parse(flags).ShouldBeOfType<OptionsOutcome.Run>().Options;
        Advertisement advertised = Advertisement.Of(options, 6000, 8080, options.Listeners.Select(named => named.Bind.Port), "machine");

        advertised.OwnAddress(new IPEndPoint(IPAddress.Parse("192.0.2.1"), localPort)).ToString().ShouldBe(expected);
    }

    [Theory]
    [InlineData("--listener localhost:1", "--listener:")]
    [InlineData("--listener a://localhost", "--listener:")]
    [InlineData("--listener a.b://localhost:1", "--listener:")]
    [InlineData("--listener a://:8080", "--listener:")]
    [InlineData("--listener a://:1,b://:1", "--listener:")]
    [InlineData("--advertised-listener a://localhost:1", "--advertised-listener:")]
    [InlineData("--listener a://:1 --advertised-listener a://0.0.0.0:1", "--advertised-listener:")]
    [InlineData("--listener a://:1 --advertised-listener a://localhost:0", "--advertised-listener:")]
    public void Parse_InvalidListener_IsAUsageErrorThatNamesTheFlag(string flags, string flag) =>
        Parse(flags).ShouldBeOfType<OptionsOutcome.UsageError>().Line.ShouldStartWith(flag);

    private static OptionsOutcome Parse(string flags) => CommandLine.Parse(flags.Split(' '), new Dictionary<string, string>(), "0");
}
