using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Access;

[Trait("Run", "long")]
public sealed class ProtectedClusterTests
{
    private const string Topic = "orders";
    private const string Password = "a long password";

    /// <summary>Cuts off each node in turn, so that one of them is the group coordinator and one the Raft leader.</summary>
    [Fact]
    public async Task KafkaTraffic_WhileANodeIsCutOffFromItsPeers_ContinuesOnEveryPartition()
    {
        using NodeNetwork? network = NodeNetwork.TryCreate(3, out string reason);
        Assert.SkipWhen(network is null, reason);
        await using TestCluster cluster =
            await TestCluster.StartAsync(3, settings => network.Place(settings) with { AdminPassword = Password });
        await using WalrusClient admin = cluster[1].Connect();
        await cluster.RegisterAsync(admin, Topic, KafkaTraffic.Partitions);
        await using ConfluentTraffic traffic = new(string.Join(',', cluster.Running.Select(cluster.ClientAddress)), Topic, Password);
        await traffic.FlowAsync(10);

        foreach (int node in cluster.Running)
        {
            await cluster.StrongAsync();
            network.Cut(node);
            await traffic.FlowAsync(30);
            network.Heal(node);
        }

        await traffic.FinishAsync();
        traffic.Ledger.Faults.ShouldBeEmpty($"{traffic.Log}\n{cluster.Logs}");
    }

    [Fact]
    public async Task WipedNode_WithItsOldFlags_RejoinsButAUserWhoIsNoAdministratorCannotJoin()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, settings => settings with { AdminPassword = Password });
        await cluster.StrongAsync();
        await cluster.KillAsync(3);
        cluster.DeleteDirectory(3);
        await cluster.RestartAsync(3);
        await cluster.StrongAsync();

        string file = Path.Combine(cluster.Folder, "password");
        await File.WriteAllTextAsync(file, Password);
        await using WalrusClient admin = cluster[3].Connect();
        await using ChildProcess create = ChildProcess.Start(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"),
            [
                "users", "create", "shop", "--new-password-file", file, "--user", "admin", "--password-file", file, "--addr",
                cluster.ClientAddress(3),
            ],
            cluster.Folder);
        (await create.FinishAsync()).ExitCode.ShouldBe(0);
        NodeSettings user = cluster.StrangerOf(member: 1, node: 4) with { Flags = ["--admin-user", "shop", "--recover-access"] };

        (await NodeStarts.RefusedAsync(user)).ExitCode.ShouldBe(1);
        (await admin.ClusterAsync()).Nodes.Count.ShouldBe(3);
    }
}
