using Confluent.Kafka;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kafka.Moving;

[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class SlowSourceTests
{
    private const string Group = "billing";

    [Fact]
    public async Task Mirror_WhenACoordinatorIsFoundAfterTheTimeout_ContinuesAndCopiesTheOffsets()
    {
        using CoordinatorGate gate = new(Group);
        await using TestCluster source =
            await TestCluster.StartAsync(1, node => node with { Flags = ["--client-advertise", gate.Address] });
        await using TestCluster target = await TestCluster.StartAsync(1);
        gate.ForwardTo(source[1].Client);
        await source.CreateKafkaTopicAsync("orders", partitions: 1, replicas: 1);
        await WalrusCli.RunAsync("put", "orders", "first", "--addr", source.ClientAddress(1));
        using (IConsumer<Null, Null> old = Consumer(gate.Address))
        {
            old.Commit([new TopicPartitionOffset("orders", 0, 1)]);
        }

        gate.Close();
        await using ChildProcess mirror = ChildProcess.Start(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"),
            ["mirror", "run", gate.Address, "orders", "--addr", target.ClientAddress(1)], target.Folder);
        await mirror.Errors.FindAsync(static line => line.Contains($"group {Group}", StringComparison.Ordinal));
        gate.Open();

        using IConsumer<Null, Null> moved = Consumer(target.ClientAddress(1));
        await Wait.UntilAsync(() => moved.Committed([new("orders", 0)], Wait.Timeout)[0].Offset == 1);

        // The gate passes only the Kafka protocol, so the source's native groups are unknown.
        string[] promote = ["mirror", "promote", gate.Address, "orders", "--addr", target.ClientAddress(1)];
        (await WalrusCli.NotesAsync([.. promote, "--accept-losses"])).ShouldContain("without a Kafka proxy");
        (await mirror.WaitForExitAsync()).ShouldBe(0, mirror.Errors.Text);
    }

    private static IConsumer<Null, Null> Consumer(string address) =>
        new ConsumerBuilder<Null, Null>(new ConsumerConfig { BootstrapServers = address, GroupId = Group }).Build();
}
