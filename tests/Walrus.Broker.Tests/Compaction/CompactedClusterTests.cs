using Walrus.Client;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Compaction;

public sealed class CompactedClusterTests
{
    [Fact]
    public async Task Replica_AwayLongerThanDeleteRetention_DoesNotReviveTheKey()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync();
        await using WalrusClient client = Connect(cluster.AddressOf(1));
        await client.CreateTableAsync("delete.retention.ms=0");
        await client.WriteAsync("a=1", "b=1");
        await client.CompactAsync();
        await cluster.WaitForCopiesAsync();

        // A write that is forwarded to a dying leader has an unknown outcome.
        int away = await cluster.LeaderOfAsync(Topic) == 3 ? 2 : 3;
        cluster.Kill(away);
        await client.WriteAsync("a", "c=1");
        await client.CompactAsync();
        await client.WaitForAsync(static partition => partition.Compaction!.LastPass!.Kept == 2);
        await cluster.RestartAsync(away);

        await using WalrusClient returned = Connect(cluster.AddressOf(away));
        (await returned.ScanAfterRestartAsync()).ShouldBe(["1:b=1", "3:c=1"]);
        await cluster.WaitForCopiesAsync();
        cluster.Kill(1);
        Consume(cluster.AddressOf(away), from: 0).ShouldBe(["1:b=1", "3:c=1"]);
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task Retention_OfCompactedRecords_CountsFromTheirArrival()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync();
        await using WalrusClient client = Connect(cluster.AddressOf(1));
        await client.CreateTableAsync("cleanup.policy=compact,delete", "retention.ms=10000");
        await client.WriteAsync("old=1");

        // If a pass reset the ages, these frequent passes would keep the first record forever.
        await Wait.UntilAsync(async () =>
        {
            await client.WriteAsync("busy=1");
            await client.CompactAsync();
            return (await client.DescribeAsync(Topic)).Partitions[0].Start > 0;
        });

        (await client.ScanAsync()).ShouldHaveSingleItem().ShouldEndWith(":busy=1");
    }
}
