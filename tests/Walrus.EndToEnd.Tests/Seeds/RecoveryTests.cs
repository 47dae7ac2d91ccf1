using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Load;
using Walrus.Testing.Histories;

namespace Walrus.EndToEnd.Tests.Seeds;

/// <summary>The whole cluster goes down and comes back.</summary>
public sealed class RecoveryTests
{
    private const string Topic = "events";

    [Fact]
    public Task Cluster_KilledAsAWhole_ComesBackWithEverything_AndTheCursorWhereItWas() => ComeBackAsync(isKilled: true);

    [Fact]
    [Trait("Run", "long")]
    public Task Cluster_StoppedAsAWhole_ComesBackWithEverything_AndTheCursorWhereItWas() => ComeBackAsync(isKilled: false);

    private static async Task ComeBackAsync(bool isKilled)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using (WalrusClient client = cluster[2].Connect())
        {
            await cluster.RegisterAsync(client, Topic);
        }

        SequenceLedger ledger = new(0);
        SequenceSet taken = new([ledger]);
        HistoryRecorder history = new(Topic, 1, TimeProvider.System);
        await WriteAsync(cluster, ledger, history, 100);
        int unknown = await TakeAsync(cluster, history, taken, 1, _ => taken.Count >= 40);

        if (isKilled)
        {
            await cluster.KillAsync(1, 2, 3);
        }
        else
        {
            foreach (int node in new[] { 3, 2, 1 })
            {
                (await cluster.StopAsync(node)).ShouldBe(0);
            }
        }

        await cluster.RestartAsync(1, 2, 3);

        HistoryReader reader = new(cluster, history, Topic, 3);
        await reader.ReadAllAsync(0);
        await WriteAsync(cluster, ledger, history, 120);
        // A GET of which nobody knows whether it moved the cursor may have cost an entry.
        await TakeAsync(cluster, history, taken, 0, more => taken.Missing().Count <= unknown + more);
        await reader.ReadAllAsync(0);
        HistoryContradictedException.ThrowIfContradicted(history.Snapshot());
    }

    private static async Task WriteAsync(TestCluster cluster, SequenceLedger ledger, HistoryRecorder history, int until)
    {
        await using SequenceWriter writer = new(cluster, Topic, ledger, [1, 2, 3], history);
        await writer.RunAsync(() => ledger.Acknowledged >= until);
    }

    /// <summary>Takes entries until it is enough, which is asked with the number of GETs of unknown outcome; returns that.</summary>
    private static async Task<int> TakeAsync(
        TestCluster cluster, HistoryRecorder history, SequenceSet taken, int first, Func<int, bool> isEnough)
    {
        await using SharedConsumer consumer = new(cluster, history, Topic, first, taken);
        await Wait.UntilAsync(
            async () =>
            {
                bool isMore = true;
                while (isMore && !isEnough(consumer.Unknown))
                {
                    isMore = await consumer.TakeAsync();
                }

                return isEnough(consumer.Unknown);
            },
            "enough entries are taken",
            () => $"{cluster.Logs}\nmissing: {string.Join(' ', taken.Missing())}");
        return consumer.Unknown;
    }
}
