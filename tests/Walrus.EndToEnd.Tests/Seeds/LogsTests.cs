using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Load;
using Walrus.Testing.Histories;

namespace Walrus.EndToEnd.Tests.Seeds;

/// <summary>The smoke test of the seeds: three nodes, any of them serves.</summary>
public sealed class LogsTests
{
    private const string Topic = "events";

    [Fact]
    [Trait("Run", "long")]
    public async Task ThreeNodes_EachServesWhatAnotherTook_AndNoEntryIsHandedOutTwice()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic);
        }

        SequenceLedger[] ledgers = [.. cluster.Running.Select(node => new SequenceLedger(node))];
        HistoryRecorder history = new(Topic, 1, TimeProvider.System);
        SequenceWriter[] writers = [.. ledgers.Select(ledger => new SequenceWriter(cluster, Topic, ledger, [ledger.Writer], history))];
        for (int round = 1; round <= 10; round++)
        {
            foreach ((SequenceWriter writer, SequenceLedger ledger) in writers.Zip(ledgers))
            {
                await writer.RunAsync(() => ledger.Acknowledged == round);
            }
        }

        // Each takes what was written through the node before it.
        SequenceSet taken = new(ledgers);
        SharedConsumer[] consumers = [.. new[] { 1, 2, 0 }.Select(first => new SharedConsumer(cluster, history, Topic, first, taken))];
        await Wait.UntilAsync(
            async () =>
            {
                bool isAll = taken.Missing().Count <= consumers.Sum(consumer => consumer.Unknown);
                foreach (SharedConsumer consumer in consumers)
                {
                    await consumer.TakeAsync();
                }

                return isAll;
            },
            "every entry is taken, and everybody has asked once more",
            () => $"{cluster.Logs}\nmissing: {string.Join(' ', taken.Missing())}");

        await new HistoryReader(cluster, history, Topic, 1).ReadAllAsync(0);
        HistoryContradictedException.ThrowIfContradicted(history.Snapshot());
        foreach (IAsyncDisposable client in writers.Concat<IAsyncDisposable>(consumers))
        {
            await client.DisposeAsync();
        }
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task Metrics_OfThreeNodes_AgreeOnLeaderAndVoters()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);

        List<ClusterMetrics> metrics = [];
        await Wait.UntilAsync(
            async () =>
            {
                // One after another: on a busy machine another may have come to lead between.
                metrics.Clear();
                foreach (int node in cluster.Running)
                {
                    await using WalrusClient client = cluster[node].Connect();
                    metrics.Add(await client.MetricsAsync());
                }

                return metrics.Count(seen => seen.State == "Leader") == 1
                    && metrics.TrueForAll(seen =>
                        seen.CurrentLeader is { } leader && leader == metrics[0].CurrentLeader && seen.VoterConfigs[0].Count == 3);
            },
            "all nodes know the one leader and the voters",
            () => cluster.Logs);
        metrics.ShouldAllBe(seen => seen.VoterConfigs[0].SequenceEqual(new long[] { 1, 2, 3 }));
        metrics.Single(seen => seen.State == "Leader").Replication!.Keys.Order().ShouldBe([1, 2, 3]);
    }
}
