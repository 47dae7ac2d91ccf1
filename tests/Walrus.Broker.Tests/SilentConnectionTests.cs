using System.Net;
using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests;

/// <summary>A NAT or a load balancer has forgotten a connection: its bytes vanish, and new connections work.</summary>
public sealed class SilentConnectionTests
{
    [Theory]
    [Trait("Run", "long")]
    [InlineData("tail", "orders", "--follow")]
    [InlineData("consume", "orders", "--follow", "--group", "billing", "--ack", "--visibility", "2s")]
    public async Task Follower_WhoseConnectionFallsSilent_GoesOnOverANewOne(params string[] command)
    {
        using TempDirectory home = new();
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        await client.RegisterAsync("orders");
        await client.PutAsync("orders", "before");
        ProxyRoad[] road = [new()];
        await using FaultyProxy proxy =
            new(new IPEndPoint(IPAddress.Loopback, 0), IPEndPoint.Parse(broker.Address), choose: _ => Volatile.Read(ref road[0]));
        await using ChildProcess follower = ChildProcess.Start(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"),
            [.. command, "--addr", proxy.EndPoint.ToString(), "--timeout", "3s"],
            home.Path);
        await follower.Output.FindAsync(static line => line == "before");

        Interlocked.Exchange(ref road[0], new ProxyRoad()).Set(ProxyFault.Drop, ProxyFault.Drop);
        await client.PutAsync("orders", "after");

        await follower.Output.FindAsync(static line => line == "after");
    }
}
