using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Load;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Membership;

/// <summary>
/// A rolling redeploy as docs/containers/kubernetes.yaml makes it, while clients write: each pod comes back at another address with its
/// data, and one whose volume was lost comes back empty, under its name.
/// </summary>
public sealed class RedeployedPodsTests
{
    [Fact]
    [Trait("Run", "long")]
    public async Task Writers_OfPodsThatAreRedeployed_LoseNothing()
    {
        await using TestCluster cluster = await TestCluster.FoundTogetherAsync(3);
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, "events");
        }

        await cluster.StrongAsync();
        SequenceLedger[] ledgers = [.. Enumerable.Range(0, 3).Select(writer => new SequenceLedger(writer))];
        using CancellationTokenSource stop = new();
        Task writing = Task.WhenAll(ledgers.Select(ledger => Task.Run(async () =>
        {
            await using SequenceWriter writer = new(cluster, "events", ledger, [1, 2, 3]);

            // A pod's old address never answers again, so a line may wait for a whole time-out at each of the three.
            await writer.RunAsync(() => false, SequenceWriter.RetryMax + (3 * ClusterSizes.RequestTimeout), stop.Token);
        })));
        foreach (int node in new[] { 3, 2, 1 })
        {
            (await cluster.StopAsync(node)).ShouldBe(0);
            cluster.Configure(node, static settings => settings with { RaftPort = FreePorts.Next(), ClientPort = FreePorts.Next() });
            await cluster.RestartAsync(node);
            await cluster.StrongAsync();
        }

        await cluster.StopAsync(2);
        cluster.DeleteDirectory(2);

        // Names lead to where pods are now; here the list of first members has to say it.
        string[] peers =
            [.. new[] { 1, 2, 3 }.SelectMany(node => new[] { "--initial-peer", $"127.0.0.1:{cluster.SettingsOf(node).RaftPort}" })];
        cluster.Configure(2, settings => settings with { Flags = peers });
        await cluster.RestartAsync(2);
        await cluster.StrongAsync();

        await stop.CancelAsync();
        await writing;
        await TopicReading.VerifyAsync(cluster, 2, "events", ledgers);
    }
}
