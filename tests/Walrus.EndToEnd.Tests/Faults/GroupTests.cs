using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Load;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Histories;

namespace Walrus.EndToEnd.Tests.Faults;

/// <summary>
/// Workers of one group at all nodes, while one vanishes with entries and every node, the group's owner with them, is killed once.
/// </summary>
public sealed class GroupTests
{
    private const string Topic = "orders";
    private const string Group = "billing";

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    public async Task Workers_WhileNodesDieAndOneOfThemVanishes_AcknowledgeEveryEntry_AndGetNoneAgain()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic, 2);
        }

        await cluster.StrongAsync();
        await using Writing writing = Writing.Start(cluster, Topic, [[1, 2, 3], [2, 3, 1]], partitions: 2);
        await writing.MoreAsync(10);

        // It has a batch and is never heard of again.
        await using WalrusClient vanished =
            new(new WalrusClientOptions { Address = cluster.ClientAddress(1), RequestTimeout = ClusterSizes.RequestTimeout });
        (await GroupWorker.ReceiveAsync(cluster, vanished, writing.History, (Topic, Group), "vanished", TimeSpan.Zero)).ShouldNotBeEmpty();

        DeliveryLedger ledger = new();
        using CancellationTokenSource stop = new();
        Task working = Task.WhenAll(
            Enumerable.Range(0, 3).Select(first =>
                Task.Run(() => new GroupWorker(cluster, writing.History, (Topic, Group), first, ledger).RunAsync(stop.Token))));
        for (int victim = 1; victim <= 3; victim++)
        {
            await MovesOnAsync(cluster, writing, ledger);
            await cluster.KillAsync(victim);
            await MovesOnAsync(cluster, writing, ledger);
            await cluster.RestartAsync(victim);
            await cluster.StrongAsync();
        }

        await MovesOnAsync(cluster, writing, ledger);
        await writing.StopAsync();
        GroupDocument group = await DrainedAsync(cluster);
        await stop.CancelAsync();
        await working;
        await writing.VerifyAsync();
        foreach (GroupPartitionDocument partition in group.Partitions)
        {
            partition.Position.ShouldBe(partition.End);
            ledger.Missing(partition.Partition, partition.End).ShouldBeEmpty();
        }

        group.Partitions.Sum(partition => partition.End).ShouldBeGreaterThanOrEqualTo(writing.Ledgers.Sum(written => written.Acknowledged));
    }

    /// <summary>
    /// One consumer reaches only a node that the others do not: a group's owner that was replaced and does not know it must not give what
    /// others have acknowledged at its successor.
    /// </summary>
    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    public async Task Consumer_OfANodeThatIsCutOffFromTheOthers_GetsNothingThatIsAcknowledged()
    {
        await using PeerRoads roads = new();
        await using TestCluster cluster = await TestCluster.StartAsync(3, settings =>
        {
            roads.Add(settings.NodeId, settings.RaftPort);
            return settings with { Flags = ["--raft-advertise-host", PeerRoads.Host] };
        });
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic, 2);
        }

        await cluster.StrongAsync();
        await using Writing writing = Writing.Start(cluster, Topic, [[1], [2], [3]], partitions: 2);
        DeliveryLedger ledger = new();
        foreach (int victim in cluster.Running)
        {
            await writing.MoreAsync(100);
            await using WalrusClient hoarder = cluster[victim].Connect();
            (await GroupWorker.ReceiveAsync(cluster, hoarder, writing.History, (Topic, Group), "hoarder", TimeSpan.FromSeconds(1)))
                .ShouldNotBeEmpty();
            int[] others = [.. cluster.Running.Where(node => node != victim)];
            int[] served = [.. others.Select(static node => node - 1)]; // The victim's writer is refused until the cut heals.
            foreach (int other in others)
            {
                roads.Cut(victim, other);
                roads.Cut(other, victim);
            }

            using CancellationTokenSource stop = new();
            Task working = Task.WhenAll(
                others.Select(node =>
                    Task.Run(() =>
                        new GroupWorker(cluster, writing.History, (Topic, Group), node, ledger) { Node = node }.RunAsync(stop.Token))));
            await MovesOnAsync(cluster, writing, ledger, served);
            Task hoarding = Task.Run(() => HoardAsync(cluster, hoarder, writing.History, stop.Token));
            await MovesOnAsync(cluster, writing, ledger, served);
            await MovesOnAsync(cluster, writing, ledger, served);
            await stop.CancelAsync();
            roads.Heal();
            await working;
            await hoarding;
            await cluster.StrongAsync();
        }

        await writing.StopAsync();
        await writing.VerifyAsync();
    }

    /// <summary>Asks for entries again and again, and does nothing with them.</summary>
    private static async Task HoardAsync(TestCluster cluster, WalrusClient client, HistoryRecorder history, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                _ = await GroupWorker.ReceiveAsync(cluster, client, history, (Topic, Group), "hoarder", TimeSpan.FromMilliseconds(100));
            }
            catch (WalrusException)
            {
                // Refused, or without an answer: that is right for a node that is cut off.
            }
        }
    }

    /// <summary>Entries are written, by <paramref name="writers"/> or else by all, and acknowledged.</summary>
    private static async Task MovesOnAsync(TestCluster cluster, Writing writing, DeliveryLedger ledger, params int[] writers)
    {
        int before = ledger.Count;
        await writing.MoreAsync(10, writers);
        await Wait.UntilAsync(
            () => Task.FromResult(ledger.Count >= before + 10), $"more than {before} entries are acknowledged", () => cluster.Logs);
    }

    /// <summary>Waits until the group has done with everything, that of the vanished worker too.</summary>
    private static async Task<GroupDocument> DrainedAsync(TestCluster cluster)
    {
        await using WalrusClient client = cluster[2].Connect();
        GroupDocument? last = null;
        await Wait.UntilAsync(
            async () =>
            {
                last = await client.GroupAsync(Topic, Group);
                return last.Partitions.All(partition => partition.Lag == 0);
            },
            "the group has done with everything",
            () => $"{string.Join('\n', last?.Partitions ?? [])}\n{cluster.Logs}");
        return last!;
    }
}
