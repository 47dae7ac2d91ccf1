using System.Net;
using System.Runtime.Versioning;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;

namespace Walrus.EndToEnd.Tests.Workers;

/// <summary>Runs real hosts with two queues and three record types. <see cref="WorkerAudit"/> has the rules.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class WorkerFaultTests
{
    private const int Rounds = 6;
    private const int EventsPerRound = 100;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Run", "long")]
    public async Task Hosts_WithFaultyHandlersDeploymentsAndNodeRestarts_KeepEveryRule(int seed)
    {
        Random random = new(seed);
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        string servers = string.Join(',', cluster.Running.Select(cluster.ClientAddress));
        await using WalrusConnection walrus = new(servers);
        await walrus.Admin.CreateTopicAsync("orders", partitions: 3);
        await using WorkerInstance first = new(cluster.Folder, servers);
        await using WorkerInstance second = new(cluster.Folder, servers);
        WorkerInstance[] instances = [first, second];
        ShopEvent[] events = Generate(random);

        foreach ((int round, ShopEvent[] batch) in events.Chunk(EventsPerRound).Index())
        {
            await ProduceAsync(walrus, batch);
            await Wait.UntilAsync(() => instances.SelectMany(static one => one.Calls).Any(call => call.Value.Id >= batch[0].Id));
            instances[random.Next(instances.Length)].Replace(isGraceful: round != 0);
            if (round % 2 == 1)
            {
                await RestartNodeAsync(cluster, random.Next(1, 4), isGraceful: random.Next(2) == 0);
            }
        }

        (await AuditAsync(walrus, events, instances)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Handlers_ThatBlockEveryPoolThread_KeepTheirLocks(bool hasFixedPool)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await using WalrusConnection walrus = new(cluster.ClientAddress(1));
        ShopEvent[] events = Jobs(ShopWorker.Concurrency, static _ => Behaviour.BlocksBeyondItsLock);
        await ProduceAsync(walrus, events);

        await using WorkerInstance worker = new(cluster.Folder, cluster.ClientAddress(1), hasFixedPool: hasFixedPool);

        // A record whose lock has expired would run in this second instance too.
        await Wait.UntilAsync(async () => await InFlightAsync(walrus) == 2 * events.Length);
        await using WorkerInstance idle = new(cluster.Folder, cluster.ClientAddress(1));
        (await AuditAsync(walrus, events, [worker, idle])).ShouldBeEmpty();
        worker.Calls.Concat(idle.Calls).Count(static call => call.Step == CallStep.Began).ShouldBe(2 * events.Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Run", "long")]
    public async Task Neighbours_OfARecordThatCrashes_ArePunishedOnlyWithoutIsolation(bool hasBug)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await using FaultyProxy proxy = new(IPEndPoint.Parse(cluster.ClientAddress(1)));
        proxy.Rewrite = hasBug ? RemoveIsolation : null;
        await using WalrusConnection walrus = new(cluster.ClientAddress(1));
        ShopEvent[] events = Jobs(6, static id => id == 2 ? Behaviour.Crashes : Behaviour.Blocks);
        await ProduceAsync(walrus, events);

        await using WorkerInstance worker = new(cluster.Folder, $"{proxy.EndPoint}");

        RulesIn(await AuditAsync(walrus, events, [worker])).ShouldBe(hasBug ? [WorkerAudit.HealthyIsNotPunished] : []);

        static void RemoveIsolation(Span<byte> request)
        {
            if (request.IndexOf("isolate"u8) is >= 0 and var at)
            {
                request.Slice(at, "isolate".Length).Fill((byte)' ');
            }
        }
    }

    [Theory]
    [InlineData(WorkerAudit.ValueIsWhole)]
    [InlineData(WorkerAudit.KeyStaysInOrder)]
    [Trait("Run", "long")]
    public async Task Audit_WithAnInjectedBug_ReportsItsRule(string rule)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        WalrusOptions options = new() { ConnectionString = cluster.ClientAddress(1) };
        if (rule == WorkerAudit.ValueIsWhole)
        {
            options.AddSerializer(new BaseMembersOnly());
        }

        await using WalrusConnection walrus = new(options);
        await using WalrusConnection auditor = new(cluster.ClientAddress(1));
        ShopEvent[] jobs = Jobs(6, static id => id == 0 ? Behaviour.Blocks : Behaviour.Quick);
        ShopEvent[] events = Array.ConvertAll(jobs, static job => job with { Key = "k" });
        await ProduceAsync(walrus, events);

        await using WorkerInstance worker = new(cluster.Folder, cluster.ClientAddress(1), ordersByKey: rule != WorkerAudit.KeyStaysInOrder);

        RulesIn(await AuditAsync(auditor, events, [worker])).ShouldBe([rule]);
    }

    private static string[] RulesIn(List<string> violations) => [.. violations.Select(static text => text.Split(':')[0]).Distinct()];

    private static ShopEvent[] Jobs(int count, Func<int, Behaviour> behaviourOf) =>
        [.. Enumerable.Range(0, count).Select(id => new Placed(id, $"k{id}", behaviourOf(id), $"item {id}"))];

    private static ShopEvent[] Generate(Random random)
    {
        Behaviour[] behaviours = new Behaviour[Rounds * EventsPerRound];
        (Behaviour Behaviour, int Count)[] mix =
        [
            (Behaviour.Slow, 60), (Behaviour.Blocks, 30), (Behaviour.BlocksBeyondItsLock, 2), (Behaviour.HangsOnce, 2),
            (Behaviour.ThrowsOnce, 30), (Behaviour.Hangs, 1), (Behaviour.Throws, 6), (Behaviour.Crashes, 1),
        ];
        mix.SelectMany(static one => Enumerable.Repeat(one.Behaviour, one.Count)).ToArray().CopyTo(behaviours, 0);
        random.Shuffle(behaviours);
        return [.. behaviours.Select((behaviour, id) => Create(id, $"k{random.Next(60)}", behaviour))];

        ShopEvent Create(int id, string key, Behaviour behaviour) => random.Next(20) switch
        {
            0 => new Audited(id, key, behaviour),
            < 10 => new Placed(id, key, behaviour, $"item {random.Next()}"),
            _ => new Paid(id, key, behaviour, random.Next() / 100m),
        };
    }

    /// <summary>Declares each event as its own type for one topic, and as the base type for the other.</summary>
    private static Task<RecordPosition[]> ProduceAsync(WalrusConnection walrus, ShopEvent[] events) => Task.WhenAll(
    [
        .. events.Select(value => value switch
        {
            Placed placed => walrus.Producer.ProduceAsync("orders", value.Key, placed),
            Paid paid => walrus.Producer.ProduceAsync("orders", value.Key, paid),
            _ => walrus.Producer.ProduceAsync<object>("orders", value.Key, value),
        }),
        .. events.Select(value => walrus.Producer.ProduceAsync("mail", value.Key, value)),
    ]);

    private static async Task RestartNodeAsync(TestCluster cluster, int node, bool isGraceful)
    {
        await cluster.StrongAsync();
        if (isGraceful)
        {
            await cluster.StopAsync(node);
        }
        else
        {
            await cluster.KillAsync(node);
        }

        await cluster.RestartAsync(node);
    }

    private static async Task<long> InFlightAsync(WalrusConnection walrus)
    {
        long inFlight = 0;
        foreach ((string topic, string group) in ShopWorker.Queues)
        {
            if ((await walrus.Admin.ListGroupsAsync(topic)).Any(listed => listed.Group == group))
            {
                inFlight += (await walrus.Admin.GroupAsync(topic, group)).Partitions.Sum(static partition => partition.InFlight);
            }
        }

        return inFlight;
    }

    private static async Task<List<string>> AuditAsync(WalrusConnection walrus, ShopEvent[] events, WorkerInstance[] instances)
    {
        List<string> violations = [];
        foreach ((string topic, string group) in ShopWorker.Queues)
        {
            await Wait.UntilAsync(() => IsDrainedAsync(topic, group), Wait.LongTimeout);
        }

        foreach (WorkerInstance instance in instances)
        {
            await instance.StopAsync();
            instance.Errors.ShouldBeEmpty();
        }

        foreach ((string topic, string group) in ShopWorker.Queues)
        {
            WorkerAudit audit = new(topic, events, instances.SelectMany(static instance => instance.Calls));
            violations.AddRange(await audit.FindViolationsAsync(walrus.Reader, group));
        }

        return violations;

        async Task<bool> IsDrainedAsync(string topic, string group)
        {
            try
            {
                return (await walrus.Admin.GroupAsync(topic, group)).Partitions.All(static partition => partition.Lag == 0);
            }
            catch (WalrusException)
            {
                return false; // The group does not exist yet, or its coordinator is moving.
            }
        }
    }

    /// <summary>Stores what System.Text.Json stores for a value that is declared as its base type, and the type's name.</summary>
    private sealed class BaseMembersOnly : IRecordSerializer<ShopEvent>
    {
        public ValueTask<ReadOnlyMemory<byte>> SerializeAsync(ShopEvent value, RecordContext context, CancellationToken cancellationToken)
        {
            JsonObject json = JsonSerializer.SerializeToNode(value, JsonSerializerOptions.Web)!.AsObject();
            json.Remove("item");
            return new(JsonSerializer.SerializeToUtf8Bytes(json));
        }

        public ValueTask<ShopEvent> DeserializeAsync(
            ReadOnlyMemory<byte> data, RecordContext context, CancellationToken cancellationToken) =>
            new(JsonSerializer.Deserialize<ShopEvent>(data.Span, JsonSerializerOptions.Web)!);
    }
}
