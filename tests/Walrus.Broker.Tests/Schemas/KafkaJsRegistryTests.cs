using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests.Schemas;

[Trait("Run", "long")]
public sealed class KafkaJsRegistryTests
{
    [Fact]
    public async Task KafkaJs_InEachFormat_MakesRoundTrips()
    {
        Skip.IfMissing(InstalledClients.KafkaJsMissing);
        WalrusBrokerOptions options = new() { SchemaRegistry = true, Topics = [new("before"), new("after")] };
        await using WalrusBroker broker = await WalrusBroker.StartAsync(options);
        await RoundTripAsync(broker.Address, broker.SchemaRegistryUrl, "before");

        await using WalrusCluster cluster = await WalrusCluster.StartAsync(options);
        await RoundTripAsync(cluster.BootstrapServers, cluster.SchemaRegistryUrl.Split(',')[0], "before");
        cluster.Kill(1);
        await RoundTripAsync(cluster.BootstrapServers, cluster.SchemaRegistryUrl.Split(',')[1], "after");
    }

    private static async Task RoundTripAsync(string servers, string registry, string topic)
    {
        await using ChildProcess client = ChildProcess.Start(
            "node",
            [InstalledClients.ProgramOf("schemas.js"), servers, registry, topic],
            Path.GetTempPath(),
            new Dictionary<string, string> { ["NODE_PATH"] = InstalledClients.NodeModules });
        Finished run = await client.FinishAsync();
        run.Output.Trim().ShouldBe("AVRO PROTOBUF JSON", run.Errors);
    }
}
