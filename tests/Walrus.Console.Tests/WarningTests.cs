using Confluent.Kafka;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Console.Tests;

/// <summary>The console reports forms without effect, doubtful input and incomplete reads.</summary>
[Collection(SceneCollection.Name)]
public sealed class WarningTests(Scene scene)
{
    private const string ParseIds = """
        async () => {
            const { parseExact } = await import('/api.js');
            return JSON.stringify(parseExact(String.raw`{"replicas":[1,9007199254740993],"text":"{\"id\":9007199254740993}"}`));
        }
        """;

    [Fact]
    public async Task Pages_WithAnOpenTransaction_ShowItsOffsetAndExactProducerId()
    {
        Skip.IfMissing(Browser.Missing);
        await scene.Client.RegisterAsync("undecided");
        ProducerConfig config = new() { BootstrapServers = scene.Cluster.BootstrapServers, TransactionalId = "undecided" };
        config.TransactionTimeoutMs = 600_000;
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        producer.InitTransactions(Wait.Timeout);
        producer.BeginTransaction();
        await producer.ProduceAsync("undecided", new() { Value = "herring" });

        await using Visitor visitor = await scene.VisitAsync("/messages?topic=undecided&from=start&contains=herring");
        await visitor.SeesAsync("open transaction: partition 0, offset 0");

        await visitor.GoAsync("/transactions");
        await visitor.SeesAsync($"{(await scene.Client.ListTransactionsAsync(new("undecided")))[0].ProducerId}, epoch");
        (await visitor.Page.EvaluateFunctionAsync<string>(ParseIds))
            .ShouldBe("""{"replicas":[1,"9007199254740993"],"text":"{\"id\":9007199254740993}"}""");
        producer.AbortTransaction(Wait.Timeout);
    }

    [Fact]
    public async Task Forms_WithDoubtfulInput_ReportIt()
    {
        Skip.IfMissing(Browser.Missing);
        await OlderTopic.CreateAsync(scene.Cluster.AddressOf(1), "doubts");
        await using Visitor visitor = await scene.VisitAsync("/topics?name=doubts");
        await visitor.ClickAsync("button", "Settings");
        foreach ((string typed, string report) in new[] { ("3M", "not a unit"), ("7", "add a unit"), ("", "No setting was changed") })
        {
            await visitor.SubmitAsync("Save", ("retention_age", typed));
            await visitor.IsNotifiedAsync(report);
        }

        await visitor.GoAsync("/messages?topic=doubts");
        await visitor.ClickAsync("button", "New record");
        await visitor.SubmitAsync("Send", ("key", "k"), ("tombstone", "on"));
        await visitor.IsNotifiedAsync("another partition");

        await visitor.GoAsync("/users");
        await visitor.ClickAsync("button", "New grant");
        await visitor.SubmitAsync("Add", ("user", "User:nobody"), ("name", "doubts"));
        await visitor.IsNotifiedAsync("nobody does not exist");
        GrantDocument grant = new("nobody", "read", "topic", "doubts");
        (await scene.Client.AccessAsync()).Grants.ShouldContain(grant);
        await scene.Client.ChangeAccessAsync(new AccessPatch { DropGrants = [grant] });
    }
}
