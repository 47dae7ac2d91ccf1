using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests.Outages;

public sealed class CutOffConsumerTests
{
    [Fact]
    [Trait("Run", "long")]
    public async Task ConsumeFollow_WhoseNodeIsCutOff_ReportsItAndUsesTheNextAddress()
    {
        using TempDirectory home = new();
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(2) });
        await client.RegisterAsync("orders");
        await client.PutAsync("orders", "before");
        await cluster.WaitForCopiesAsync();
        await using ChildProcess consumer = ChildProcess.Start(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"),
            ["consume", "orders", "--follow", "--addr", cluster.BootstrapServers, "--timeout", "1m"],
            home.Path);
        await consumer.Output.FindAsync(static line => line == "before");

        cluster.CutLink(1, 2);
        cluster.CutLink(1, 3);
        await consumer.Errors.FindAsync(static line => line == "partition 0 of topic orders has no reachable leader; retrying");
        await WalrusCli.RunAsync("put", "orders", "after", "--retry-for", "1m", "--addr", cluster.AddressOf(2));

        await consumer.Output.FindAsync(static line => line == "after");
    }
}
