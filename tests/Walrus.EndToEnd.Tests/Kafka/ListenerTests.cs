using Confluent.Kafka;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka;

public sealed class ListenerTests
{
    [Fact]
    public async Task Metadata_OnEachListener_HasEveryNodesAddressForThatListener()
    {
        int[] ports = [FreePorts.Next(), FreePorts.Next()];
        string[] external = [.. ports.Select(static port => $"localhost:{port}")];
        await using TestCluster cluster = await TestCluster.StartAsync(2, settings => settings with
        {
            Flags =
            [
                "--listener", $"external://127.0.0.1:{ports[settings.NodeId - 1]}",
                "--advertised-listener", $"external://{external[settings.NodeId - 1]}",
            ],
        });

        await Wait.UntilAsync(
            () => Task.FromResult(external.All(address => Brokers(address).SequenceEqual(external))),
            "both nodes advertise both external addresses",
            () => cluster.Logs);
        Brokers(cluster.ClientAddress(1)).ShouldBe(cluster.Running.Select(cluster.ClientAddress));
    }

    private static IEnumerable<string> Brokers(string bootstrap)
    {
        AdminClientConfig config = new() { BootstrapServers = bootstrap, BrokerAddressFamily = BrokerAddressFamily.V4 };
        using IAdminClient admin = new AdminClientBuilder(config).Build();
        return admin.GetMetadata(Wait.Timeout).Brokers.OrderBy(broker => broker.BrokerId).Select(broker => $"{broker.Host}:{broker.Port}");
    }
}
