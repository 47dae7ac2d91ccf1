using System.Text.Json;
using Confluent.Kafka;
using Walrus.Broker.Tests.Compaction;
using Walrus.Client;
using Walrus.Kafka;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Transactions;

public sealed class TransactionTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Transaction_AcrossLeaderChangesAndARestartOfAllNodes_CommitsItsRecordsAndOffsets()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        using IProducer<string, string> producer = Payments.Start(cluster.BootstrapServers, log: output.WriteLine);
        using IConsumer<string, string> consumer =
            new ConsumerBuilder<string, string>(new ConsumerConfig { BootstrapServers = cluster.BootstrapServers, GroupId = "billing" })
                .SetLogHandler(static (_, _) => { }).Build();
        await producer.BeginAsync("a=1");
        await cluster.MoveLeaderAsync(Topic);
        await producer.SendAsync("b=2");
        producer.SendOffsetsToTransaction([new TopicPartitionOffset(Topic, 0, 2)], consumer.ConsumerGroupMetadata, Wait.Timeout);

        int[] nodes = [1, 2, 3];
        Array.ForEach(nodes, cluster.Kill);
        await Task.WhenAll(nodes.Select(node => cluster.RestartAsync(node)));
        await producer.SendAsync("c=3");
        await using WalrusClient client = Connect(cluster.AddressOf(2));
        (await client.ScanAfterRestartAsync()).ShouldBeEmpty();
        producer.CommitTransaction(Wait.Timeout);

        (await client.ScanAsync()).ShouldBe(["0:a=1", "1:b=2", "2:c=3"]);
        consumer.Committed([new TopicPartition(Topic, 0)], Wait.Timeout)[0].Offset.Value.ShouldBe(2);
    }

    [Fact]
    public async Task Producer_WithTheIdOfARunningOne_AbortsItsTransactionAndFencesIt()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        using IProducer<string, string> old = await Payments.Start(broker.Address).BeginAsync("a=zombie");

        using IProducer<string, string> current = Payments.Start(broker.Address);
        await current.CommitAsync("a=1");

        Should.Throw<KafkaException>(() => old.CommitTransaction(Wait.Timeout)).Error.Code.ShouldBe(ErrorCode.Local_Fenced);
        Consume(broker.Address, from: 0).ShouldBe(["2:a=1"]);
    }

    [Fact]
    public async Task Lag_OfAGroupBeforeAMarker_IsZero()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        using IProducer<string, string> producer = Payments.Start(broker.Address);
        await producer.CommitAsync("a=1");
        await producer.AbortAsync("a=2");
        await using WalrusClient client = Connect(broker.Address);

        await client.ResetOffsetsAsync(
            new ResetOffsetsRequest("billing", GroupKind.Kafka, Topic, new LogPosition(LogPositionKind.Offset, 1)));

        (await client.DescribeGroupAsync("billing"))[0].Offsets[0].Lag.ShouldBe(0);
    }

    [Fact]
    public async Task Cli_WithAnOpenTransaction_ListsDescribesAndAbortsIt()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        using HttpClient http = new() { BaseAddress = broker.HttpAddress };
        (await CliAsync("list")).ShouldBeEmpty();
        using IProducer<string, string> idle = Payments.Start(broker.Address, "idle [red]");
        using IProducer<string, string> producer = await Payments.Start(broker.Address).BeginAsync("a=1");

        JsonElement open = JsonElement.Parse(await CliAsync("list", "--output", "json"));
        open.GetProperty("transactional_id").GetString().ShouldBe(Payments.Id);
        open.GetProperty("topics").ToString().ShouldBe("""[{"topic":"table","partitions":[0]}]""");
        (await CliAsync("list", "--all")).ShouldContain("idle [red]");
        (await CliAsync("describe", Payments.Id)).ShouldMatch(@"(?s)Ongoing.*table");
        (await http.GetStringAsync("api/v1/transactions")).ShouldContain("Ongoing");
        (await http.GetStringAsync("metrics")).ShouldMatch(@"walrus_transaction_oldest_age_seconds(\{.*\})? (0\.0*)?[1-9]");

        await CliAsync("abort", Payments.Id);

        (await CliAsync("list")).ShouldBeEmpty();
        Should.Throw<KafkaException>(() => producer.CommitTransaction(Wait.Timeout)).Error.IsFatal.ShouldBeTrue();
        await using WalrusClient client = Connect(broker.Address);
        (await Should.ThrowAsync<ServerErrorException>(() => client.AbortTransactionAsync(Payments.Id))).Message.ShouldContain("no open");

        Task<string> CliAsync(params string[] arguments) => WalrusCli.RunAsync(["transactions", .. arguments, "--addr", broker.Address]);
    }

    [Fact]
    public async Task Cluster_ToldToFailTransactions_MakesTheProducerAbortAndThenFencesIt()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        using IProducer<string, string> producer = await Payments.Start(cluster.BootstrapServers).BeginAsync("a=1");

        cluster.AnswerNext(ClientRequest.Commit, Payments.Id, KafkaError.TransactionAbortable);
        Should.Throw<KafkaTxnRequiresAbortException>(() => producer.CommitTransaction(Wait.Timeout));
        producer.AbortTransaction(Wait.Timeout);
        await producer.CommitAsync("a=2");
        await producer.BeginAsync("a=3");
        await cluster.AbortTransactionAsync(Payments.Id);

        Should.Throw<KafkaException>(() => producer.CommitTransaction(Wait.Timeout)).Error.IsFatal.ShouldBeTrue();
        Consume(cluster.BootstrapServers, from: 0).ShouldBe(["2:a=2"]);
    }
}
