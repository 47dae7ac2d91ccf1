using System.Text;
using Walrus.Broker.Configuration;
using Walrus.Client;
using Walrus.Peers;
using Walrus.Testing.Disks;

namespace Walrus.Node.Tests.Clustering;

public sealed class DiskBalancingTests
{
    private const long DiskBytes = 16 << 20;
    private const int RecordBytes = 48 << 10;

    [Fact]
    public Task Cluster_OfThreeFullNodes_IsWritableAfterAFourthJoins() => FillAndAddNodeAsync(topics: 1, segmentEntries: 12);

    [Fact]
    [Trait("Run", "long")]
    public Task Cluster_FullOfOpenSegments_IsWritableAfterAFourthNodeJoins() => FillAndAddNodeAsync(topics: 16, segmentEntries: 1_000);

    private static async Task FillAndAddNodeAsync(int topics, int segmentEntries)
    {
        await using NodeFixture first = await StartAsync(1, null);
        await using NodeFixture second = await StartAsync(2, first);
        await using NodeFixture third = await StartAsync(3, first);
        NodeFixture[] old = [first, second, third];
        using RawConnection writer = await first.ConnectAsync();
        _ = await ClusterTopics.SettleAndFindLedByFirstAsync(first, writer);
        Dictionary<string, List<string>> acknowledged = [];
        foreach (string topic in Enumerable.Range(0, topics).Select(static number => $"t{number}"))
        {
            acknowledged[topic] = [];
            (await writer.AskAllAsync($"REGISTER {topic}", $$"""CONFIGURE {{topic}} {"segment_entries": {{segmentEntries}}}"""))
                .ShouldAllBe(response => response == "OK");
        }

        Random random = new(1);
        int written = 0;
        await Wait.UntilAsync(async () => !await TryPutAsync($"t{written++ / 12 % topics}") && old.Count(IsFull) >= 2);

        await using WalrusClient admin = new(new WalrusClientOptions { Address = first.Host.Client.ToString() });
        await Wait.UntilAsync(async () => (await admin.ClusterAsync()).Nodes.Any(static node => node.Condition == "disk_full"));

        await using NodeFixture fourth = await StartAsync(4, first);
        await using WalrusClient client = new(new WalrusClientOptions { Address = fourth.Host.Client.ToString() });
        await Wait.UntilAsync(async () => (await client.ClusterAsync()).Balancing is { PendingBytes: > 0 });
        await Wait.UntilAsync(async () => (await client.ClusterAsync()).Balancing is null && !old.Any(IsFull));

        foreach ((string topic, List<string> values) in acknowledged)
        {
            await Wait.UntilAsync(() => TryPutAsync(topic));
            List<string> read =
                await client.ReadAsync(topic, ReadFrom.Start).Select(entry => Encoding.UTF8.GetString(entry.Payload.Span)).ToListAsync();
            read.Where(values.Contains).SequenceEqual(values).ShouldBeTrue(topic);
        }

        await Wait.UntilAsync(async () => (await client.ClusterAsync()).UnderReplicatedSegments == 0);

        async Task<bool> TryPutAsync(string topic)
        {
            byte[] bytes = new byte[RecordBytes];
            random.NextBytes(bytes);
            string value = Convert.ToBase64String(bytes);
            bool isAcknowledged = await writer.AskAsync($"PUT {topic} {value}") == "OK";
            if (isAcknowledged)
            {
                acknowledged[topic].Add(value);
            }

            return isAcknowledged;
        }
    }

    private static bool IsFull(NodeFixture node) => node.Part.View.IsFull(node.Part.View.Own.Node);

    private static Task<NodeFixture> StartAsync(int node, NodeFixture? member) => NodeFixture.StartAsync(
        new NodeOptions
        {
            NodeId = new NodeId(node),
            Join = member is null ? null : new PeerAddress(member.Host.Raft.Address.ToString(), member.Host.Raft.Port),
            JournalFileBytes = 512 << 10,
            MonitorInterval = TimeSpan.FromMilliseconds(50),
            BalanceBytesPerSecond = 4 << 20,
        },
        openEngine: new SmallDisk(DiskBytes).OpenAsync);
}
