using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Clients register and delete schemas at any node while nodes fail. An ID must never name two schemas, an acknowledged version must be
/// readable at every node, and of two incompatible schemas at most one may be accepted.
/// </summary>
internal sealed class SchemaWorkload(ClusterWorld world) : IWorkload
{
    public const int FirstSeed = 90_000_000;

    private const int Clients = 3;
    private const string Deleted = "deleted";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(12);

    private readonly Dictionary<int, string> _texts = [];
    private readonly List<RegisteredSchema> _kept = [];
    private Task _clients = Task.CompletedTask;
    private bool _isStopped;

    public static bool Includes(int seed) => seed is >= FirstSeed and < FirstSeed + TransactionPlan.SeedCount;

    public static ClusterPlan PlanFrom(ClusterPlan plan) => TransactionPlan.From(plan) with { Workloads = Workloads.Schemas };

    public void Start() => _clients = Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => world.WatchAsync(RunAsync())));

    public async Task StopAsync()
    {
        await world.UntilAsync(() => _kept.Count > 0, "a registration to succeed", 3 * RequestTimeout);
        _isStopped = true;
        await _clients;
        await world.UntilAsync(
            () => world.Up.Values.All(node => _kept.TrueForAll(one => Has(node.View.State.Schemas, one))),
            "all nodes to have all acknowledged schemas",
            RequestTimeout);
    }

    private static bool Has(SchemaTable table, RegisteredSchema one) =>
        table.Find(one.At) is not null && table.SchemaOf(one.At) == one.Schema;

    private static void Require(bool holds, string rule, RegisteredSchema one)
    {
        if (!holds)
        {
            throw new ClusterViolationException(rule, $"{one.At} with schema {one.Schema.Id}.");
        }
    }

    private async Task RunAsync()
    {
        while (!_isStopped)
        {
            SimRandom random = world.Loop.Random;
            await Task.Delay(TimeSpan.FromMilliseconds(random.Between(1, 60)), world.Clock);
            if (random.Chance(150))
            {
                bool isPermanent = random.Chance(500);
                _ = await AskAsync(service => service.UpdateAsync(table => SchemaPlans.DeleteSubject(table, Deleted, isPermanent)));
                continue;
            }

            // Different sizes are incompatible. Clients compete for the first version of the next subject.
            string subject = random.Chance(300) ? Deleted : $"subject-{_kept.DistinctBy(static one => one.At.Subject).Count()}";
            string text = $$"""{"type":"fixed","name":"F","doc":"{{subject}}{{random.Below(3)}}","size":{{random.Below(2)}}}""";
            SchemaRegistration request = new(subject, new SchemaContent(SchemaType.Avro, text, []));
            if (await AskAsync(service => service.UpdateAsync(table => SchemaPlans.Register(table, request))) is { } registered)
            {
                await CheckAsync(registered, text);
            }
        }
    }

    private async Task CheckAsync(RegisteredSchema one, string text)
    {
        Require(_texts.TryAdd(one.Schema.Id, text) || _texts[one.Schema.Id] == text, "OneSchemaPerId", one);
        if (one.At.Subject != Deleted)
        {
            Require(_kept.TrueForAll(other => other.At.Subject != one.At.Subject || other.Schema.Content.Text[^2] == text[^2]),
                "Compatible", one);
            _kept.Add(one);
            Require(await AskAsync(static service => service.ReadAsync()) is not { } table || Has(table, one), "ReadableAtOnce", one);
        }
    }

    /// <summary>Sends one request to any node. Returns null after an error or a timeout.</summary>
    private async Task<T?> AskAsync<T>(Func<SchemaService, ValueTask<Result<T>>> request)
        where T : class
    {
        ImmutableArray<Result<T>>? response = world.Any() is not { HasEntered: true } node ? null : await node.AskAsync(
            async at => ImmutableArray.Create(
                await request(new SchemaService(at.View, new(at.View, at.Proposer, at.Clock), at.CatchUpAsync))),
            world.Clock,
            RequestTimeout);
        return response is [{ Error: null } result] ? result.Value : null;
    }
}
