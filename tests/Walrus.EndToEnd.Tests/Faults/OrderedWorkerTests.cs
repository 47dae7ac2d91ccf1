using System.Collections.Concurrent;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka;
using Walrus.Protocol;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Faults;

/// <summary>
/// Two instances with 16 workers each share 1,000 keys on one partition. Handlers fail, each node is killed in turn, and one instance
/// stops. Four consecutive jobs have the same key, so a queue without key order fails at once.
/// </summary>
[Trait("Run", "long")]
[Trait("Part", "faults")]
public sealed class OrderedWorkerTests
{
    private const int Nodes = 3;
    private const int Workers = 16;
    private const int Keys = 1_000;
    private const int RunLength = 4;
    private const int JobsPerRound = Keys * RunLength;

    [Fact]
    public async Task TypedWorkers_UnderFaults_KeepEachKeysOrderAndLoseNothing()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(Nodes);
        ConcurrentQueue<int> successes = [];

        await CheckAsync(cluster, () => [.. successes], async (servers, stop) =>
        {
            await using WalrusConnection connection = new(servers);
            QueueOptions options = new() { Concurrency = Workers, OrderByKey = true, LockDuration = TimeSpan.FromSeconds(8) };
            await connection.Consumer.ProcessAsync<int>("jobs", "workers", HandleAsync, options, stop);
        });

        async Task HandleAsync(QueueRecord<int> record, CancellationToken cancellationToken)
        {
            await Task.Yield();
            if (record.Value % 100 == 0)
            {
                record.Reject("invalid");
            }
            else if (record.Value % 100 == 1 || (record.Value % 7 == 0 && record.DeliveryCount == 1))
            {
                throw new InvalidDataException("declined");
            }
            else
            {
                successes.Enqueue(record.Value);
            }
        }
    }

    [Fact]
    public async Task JavaShareConsumers_UnderFaults_KeepEachKeysOrderAndLoseNothing()
    {
        Skip.IfMissing(ShareProgram.Missing);
        await using TestCluster cluster = await TestCluster.StartAsync(Nodes);
        string successes = Path.Combine(cluster.Folder, "successes");
        await Task.WhenAll(ShareProgram.CompileAsync(cluster.Folder), File.WriteAllTextAsync(successes, ""));

        await CheckAsync(cluster, () => [.. File.ReadAllText(successes).Split('\n')[..^1].Select(int.Parse)], async (servers, stop) =>
        {
            await using ChildProcess java = ShareProgram.Start(cluster.Folder, servers, "record", $"{Workers}");
            await using CancellationTokenRegistration killing = stop.Register(java.Kill);
            (await java.FinishAsync(Wait.LongTimeout)).Errors.ShouldNotContain("Exception in thread", customMessage: java.Errors.Text);
        });
    }

    private static string KeyOf(int job) => $"{job / RunLength % Keys}";

    private static async Task CheckAsync(TestCluster cluster, Func<int[]> successes, Func<string, CancellationToken, Task> runInstance)
    {
        string servers = string.Join(',', cluster.Running.Select(cluster.ClientAddress));
        await using WalrusConnection walrus = new(servers);
        await CreateQueueAsync(walrus.Admin);
        using CancellationTokenSource stopBoth = new();
        using CancellationTokenSource stopOne = CancellationTokenSource.CreateLinkedTokenSource(stopBoth.Token);
        Task instances = Task.WhenAll(runInstance(servers, stopBoth.Token), runInstance(servers, stopOne.Token));
        int[] jobs = [.. Enumerable.Range(0, Nodes * JobsPerRound)];
        try
        {
            foreach ((int node, int[] round) in cluster.Running.Zip(jobs.Chunk(JobsPerRound)))
            {
                await cluster.StrongAsync();
                Task producing = walrus.Producer.ProduceBatchAsync("jobs", round.Select(job => new ProducerRecord<int>(KeyOf(job), job)));
                await Wait.UntilAsync(() => successes().Count(job => job >= round[0]) >= JobsPerRound / 10);
                await Task.WhenAll(cluster.KillAsync(node), node == 2 ? stopOne.CancelAsync() : Task.CompletedTask, producing);
                await Wait.UntilAsync(() => successes().Count(job => job >= round[0]) >= JobsPerRound * 3 / 4);
                await cluster.RestartAsync(node);
            }

            await Wait.UntilAsync(
                async () => (await walrus.Admin.GroupAsync("jobs", "workers")).Partitions[0].Lag == 0, "no lag", () => cluster.Logs);
        }
        finally
        {
            await stopBoth.CancelAsync();
            await instances.Soon();
        }

        foreach (IGrouping<string, int> key in successes().Distinct().GroupBy(KeyOf))
        {
            key.ShouldBeInOrder();
        }

        List<int> letters = await walrus.Reader.ReadAsync<int>("dead").Select(static letter => letter.Value).ToListAsync();
        letters.Distinct().Order().ShouldBe(jobs.Where(static job => job % 100 <= 1));
        jobs.Except(successes()).Except(letters).ShouldBeEmpty();
    }

    private static async Task CreateQueueAsync(WalrusClient admin)
    {
        await admin.CreateTopicAsync("jobs");
        await admin.CreateTopicAsync("dead", 1, new SettingsPatch().WithConfig("errors.deadletterqueue.group.enable", "true"));
        await admin.ConfigureGroupAsync("workers", new Dictionary<string, string?>
        {
            ["walrus.share.order"] = "key",
            ["walrus.share.backoff.ms"] = "20",
            ["share.delivery.count.limit"] = "5", // The typed workers' default of 11 would block a key for a minute of backoffs.
            ["errors.deadletterqueue.topic.name"] = "dead",
            ["errors.deadletterqueue.copy.record.enable"] = "true",
            ["share.auto.offset.reset"] = "earliest",
            ["share.record.lock.duration.ms"] = "8000",
        });
    }
}
