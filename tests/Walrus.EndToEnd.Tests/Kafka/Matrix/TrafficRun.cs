using Confluent.Kafka;
using Walrus.Testing;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Takes all installed clients through rollovers, drains and failovers of one cluster, at the same time.</summary>
internal sealed class TrafficRun
{
    private const int RecordsPerStep = 10;

    private static readonly TimeSpan BurstInterval = TimeSpan.FromMilliseconds(50);

    private readonly IMatrixCluster _cluster;
    private readonly List<ClientTraffic> _clients = [];

    private TrafficRun(IMatrixCluster cluster) => _cluster = cluster;

    private ClientTraffic[] Active => [.. _clients.Where(static client => client.Faults.Count == 0)];

    /// <summary>Starts the cluster, runs the clients, and disposes of both.</summary>
    public static async Task<IReadOnlyList<ClientTraffic>> RunAsync(IMatrixCluster cluster)
    {
        using TempDirectory folder = new();
        await using IMatrixCluster owned = cluster;
        TrafficRun run = new(owned);
        try
        {
            await cluster.StartAsync();
            foreach (MatrixClient client in MatrixClient.All.Where(static client => client.Missing is null))
            {
                run._clients.Add(new ClientTraffic(client, await client.StartAsync(client.Name, folder.Path), cluster.Servers));
                await cluster.CreateRollingTopicAsync(run._clients[^1].Topic, ClientTraffic.Partitions);
            }

            run._clients.ForEach(static client => client.Start());
            await run.StepAsync("rollovers", leadersChange: false, run.RollOverAsync);
            await run.StepAsync("drain", leadersChange: true, step => run.MoveLeadersAsync(step, cluster.DrainAsync, cluster.UndrainAsync));
            await run.StepAsync(
                "failover", leadersChange: true, step => run.MoveLeadersAsync(step, cluster.KillAsync, cluster.RestartAsync));
            return run._clients;
        }
        finally
        {
            await Task.WhenAll(run._clients.Select(static client => client.Driver.DisposeAsync().AsTask()));
        }
    }

    private static IEnumerable<(string Topic, int Leader)> LeadersIn(Metadata metadata, IEnumerable<string> topics) =>
        from topic in metadata.Topics
        where topics.Contains(topic.Topic, StringComparer.Ordinal)
        from partition in topic.Partitions
        select (topic.Topic, partition.Leader);

    /// <summary>Sends while <paramref name="work"/> runs, and then audits.</summary>
    private async Task StepAsync(string step, bool leadersChange, Func<string, Task> work)
    {
        ClientTraffic[] clients = Active;
        Task working = work(step);
        using PeriodicTimer timer = new(BurstInterval);
        for (int burst = 0; !working.IsCompleted && await timer.WaitForNextTickAsync(); burst++)
        {
            Array.ForEach(Active, client => client.SendBurst(burst % ClientTraffic.Partitions));
        }

        await working;
        await Task.WhenAll(clients.Select(client => client.AuditAsync(step, leadersChange)));
    }

    private async Task RollOverAsync(string step)
    {
        await FlowAsync(step);
        for (int partition = 0; partition < ClientTraffic.Partitions; partition++)
        {
            await Task.WhenAll(Active.Select(
                client => client.ExpectAsync(step, "the segments roll over", () => _cluster.HasRolledOverAsync(client.Topic, partition))));
        }

        await FlowAsync(step);
    }

    /// <summary>Takes nodes out one at a time, until each topic has lost a leader.</summary>
    private async Task MoveLeadersAsync(string step, Func<int, Task> takeOut, Func<int, Task> bringBack)
    {
        for (HashSet<string> unmoved = [.. Active.Select(static client => client.Topic)]; unmoved.Count > 0;)
        {
            await FlowAsync(step);
            Metadata metadata = await _cluster.UntilMetadataAsync(
                each => LeadersIn(each, unmoved).All(static partition => partition.Leader > 0), "all partitions have leaders");
            IGrouping<int, string> node = LeadersIn(metadata, unmoved).Distinct()
                .GroupBy(static partition => partition.Leader, static partition => partition.Topic).MaxBy(Enumerable.Count)!;
            await takeOut(node.Key);
            await _cluster.UntilMetadataAsync(
                each => LeadersIn(each, node).All(partition => partition.Leader > 0 && partition.Leader != node.Key),
                $"other nodes lead the partitions of node {node.Key}");
            await FlowAsync(step);
            await bringBack(node.Key);
            unmoved.ExceptWith(node);
        }

        await FlowAsync(step);
    }

    /// <summary>Waits until each client has written and read some more records of each partition.</summary>
    private Task<bool[]> FlowAsync(string step) => Task.WhenAll(Active.Select(client =>
    {
        long[] before = client.Progress;
        return client.ExpectAsync(
            step,
            "records flow",
            () => Task.FromResult(client.Progress.Zip(before).All(static count => count.First >= count.Second + RecordsPerStep)));
    }));
}
