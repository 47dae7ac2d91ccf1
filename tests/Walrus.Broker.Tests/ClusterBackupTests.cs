using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Walrus.Client;
using Walrus.Testing;

namespace Walrus.Broker.Tests;

/// <summary>
/// Backups of three nodes under load, one of which dies meanwhile. Each holds what was acknowledged before it began, and no position is
/// beyond its data.
/// </summary>
[Trait("Run", "long")]
public sealed class ClusterBackupTests : IDisposable
{
    private const string Topic = "orders";
    private const string Group = "billing";
    private const int Partitions = 3;
    private const int Backups = 3;

    private readonly TempDirectory _folder = new();
    private readonly ConcurrentDictionary<(int Partition, long Offset), string> _stored = new();
    private readonly ConcurrentDictionary<(int Partition, long Offset), bool> _done = new();
    private readonly ConcurrentDictionary<string, bool> _taken = new(StringComparer.Ordinal);

    private string Target => _folder.File("backups");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Restore_OfBackupsUnderLoad_HasWhatWasAcknowledgedBeforeEachBegan()
    {
        List<Moment> moments = [];
        await using (WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3))
        {
            using CancellationTokenSource over = new();
            await using (WalrusClient client = new(new WalrusClientOptions { Address = cluster.BootstrapServers }))
            {
                await client.RegisterAsync(Topic, Partitions);
            }

            Task load = Task.WhenAll(ProduceAsync(cluster, over.Token), ConsumeAsync(cluster, over.Token), TakeAsync(cluster, over.Token));
            for (int backup = 0; backup < Backups; backup++)
            {
                int wanted = _done.Count + 200;
                await UntilAsync(() => _done.Count > wanted, load);
                Dictionary<(int, long), string> stored = _stored.ToDictionary();
                HashSet<(int, long)> done = [.. _done.Keys];
                HashSet<string> taken = [.. _taken.Keys];
                Task<string> running = WalrusCli.RunAsync("backup", Target, "--json", "--addr", cluster.BootstrapServers);
                if (backup == 1)
                {
                    cluster.Kill(2);
                }

                moments.Add(new Moment(JsonElement.Parse(await running).GetProperty("time").GetString()!, stored, done, taken));
                if (backup == 1)
                {
                    await cluster.RestartAsync(2);
                }
            }

            await over.CancelAsync();
            await load;
        }

        await WalrusCli.RunAsync("backup", "verify", Target);
        foreach (Moment moment in moments)
        {
            await using (WalrusBroker one = await WalrusBroker.StartAsync())
            {
                await CheckAsync(one.Address, moment);
            }

            await using WalrusCluster three = await WalrusCluster.StartAsync(nodes: 3);
            await CheckAsync(three.BootstrapServers, moment);
        }
    }

    private async Task CheckAsync(string address, Moment moment)
    {
        string report = await WalrusCli.RunAsync("restore", Target, "--at", moment.Time, "--json", "--addr", address);
        JsonElement.Parse(report).GetProperty("notes").GetArrayLength().ShouldBe(0, report);
        await using WalrusClient client = new(new WalrusClientOptions { Address = address });
        Dictionary<(int, long), string> found = [];
        for (int partition = 0; partition < Partitions; partition++)
        {
            await foreach (LogEntry entry in client.ReadAsync(Topic, ReadFrom.Start, new ReadOptions { Partition = partition }))
            {
                found.Add((partition, entry.Offset), Encoding.UTF8.GetString(entry.Payload.Span));
            }
        }

        moment.Stored.Where(entry => found.GetValueOrDefault(entry.Key) != entry.Value).ShouldBeEmpty();
        HashSet<(int, long)> left = [];
        while (await client.TakeBatchAsync(Topic, Group, 1_000) is { Count: > 0 } some)
        {
            left.UnionWith(some.Select(static entry => (entry.Partition, entry.Offset)));
        }

        left.Intersect(moment.Done).ShouldBeEmpty();
        left.ShouldNotBeEmpty();
        (await client.GroupAsync(Topic, Group)).Partitions.ShouldAllBe(static partition => partition.Position <= partition.End);
        while (await client.GetAsync(Topic) is { } entry)
        {
            moment.Taken.ShouldNotContain(Encoding.UTF8.GetString(entry.Span));
        }
    }

    private async Task ProduceAsync(WalrusCluster cluster, CancellationToken over)
    {
        await using WalrusProducer producer = new(new WalrusProducerOptions { Servers = ServersOf(cluster) });
        for (int number = 0; !over.IsCancellationRequested; number++)
        {
            string text = $"order {number}";
            ProducedEntry[] some = await Task.WhenAll(
                Enumerable.Range(0, Partitions).Select(partition =>
                    producer.PutAsync(
                        Topic, Encoding.UTF8.GetBytes(text + $" of {partition}"), PutTarget.Partition(partition), CancellationToken.None)));
            foreach (ProducedEntry entry in some)
            {
                _stored[(entry.Partition, entry.Offset)] = text + $" of {entry.Partition}";
            }
        }
    }

    /// <summary>Acknowledges all but each tenth, so that there are entries above the position that are done with.</summary>
    private async Task ConsumeAsync(WalrusCluster cluster, CancellationToken over)
    {
        await using WalrusClient client = new(new WalrusClientOptions { Servers = ServersOf(cluster) });
        while (!over.IsCancellationRequested)
        {
            try
            {
                IReadOnlyList<Delivery> some = await client.ReceiveBatchAsync(
                    Topic, Group, 50, TimeSpan.FromHours(1), TimeSpan.FromMilliseconds(100), CancellationToken.None);
                Delivery[] good = [.. some.Where(static entry => entry.Offset % 10 != 3)];
                if (good.Length > 0)
                {
                    HashSet<string> late =
                    [
                        .. (await client.AckAsync(
                            Topic, Group, [.. good.Select(static entry => entry.Entry.Receipt)], CancellationToken.None)).Late,
                    ];
                    foreach (Delivery entry in good.Where(entry => !late.Contains(entry.Entry.Receipt)))
                    {
                        _done[(entry.Partition, entry.Offset)] = true;
                    }
                }
            }
            catch (WalrusException)
            {
                // A node died: what was not acknowledged comes again.
            }
        }
    }

    private async Task TakeAsync(WalrusCluster cluster, CancellationToken over)
    {
        await using WalrusClient client = new(new WalrusClientOptions { Servers = ServersOf(cluster) });
        while (!over.IsCancellationRequested)
        {
            try
            {
                if (await client.GetAsync(Topic, CancellationToken.None) is { } entry)
                {
                    _taken[Encoding.UTF8.GetString(entry.Span)] = true;
                }
            }
            catch (WalrusException)
            {
                // An entry may have been handed out to nobody.
            }
        }
    }

    private static ServerAddress[] ServersOf(WalrusCluster cluster) => [.. cluster.BootstrapServers.Split(',').Select(ServerAddress.Parse)];

    private static async Task UntilAsync(Func<bool> isSo, Task load)
    {
        while (!isSo())
        {
            await Task.WhenAny(load, Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System));
            load.IsFaulted.ShouldBeFalse(load.Exception?.ToString());
        }
    }

    /// <summary>What was acknowledged before a backup began.</summary>
    private sealed record Moment(string Time, Dictionary<(int, long), string> Stored, HashSet<(int, long)> Done, HashSet<string> Taken);
}
