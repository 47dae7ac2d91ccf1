using System.Net;
using Walrus.Broker.Tests.Outages;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Testing;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests.Transactions;

public sealed class TransactionTimeoutTests
{
    [Theory]
    [InlineData(null, 3_600_000)]
    [InlineData(1, 60_000)]
    [InlineData(7 * 24 * 60, 604_800_000)]
    public async Task Limit_OfABroker_IsReportedAndEnforced(int? minutes, int limitMs)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(
            minutes is { } limit ? new() { TransactionTimeoutMax = TimeSpan.FromMinutes(limit) } : new WalrusBrokerOptions());
        using KafkaLine kafka = await KafkaLine.ConnectAsync(IPEndPoint.Parse(broker.Address));
        await CallAsync(kafka, "FindCoordinator", 1, "'key':'job','kind':1");

        (await CallAsync(kafka, "InitProducerId", 1, $"'txn':'job','txnTimeout':{limitMs}")).Error().ShouldBe(KafkaError.None);
        (await CallAsync(kafka, "InitProducerId", 1, $"'txn':'job','txnTimeout':{limitMs + 1}")).Error()
            .ShouldBe(KafkaError.InvalidTransactionTimeout);
        (await CallAsync(kafka, "DescribeConfigs", 1, "'resources':[{'type':4,'name':'1','keys':['transaction.max.timeout.ms']}]"))
            .ToJsonString().ShouldContain($"\"{limitMs}\"");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8)]
    [InlineData(10_000)]
    public async Task Limit_OutOfRange_IsRejected(int days) =>
        (await Should.ThrowAsync<ArgumentException>(
            () => WalrusBroker.StartAsync(new() { TransactionTimeoutMax = TimeSpan.FromDays(days) })))
            .Message.ShouldContain(nameof(WalrusBrokerOptions.TransactionTimeoutMax));

    [Fact]
    public async Task Transaction_AboveALoweredLimit_CanBeAborted()
    {
        using TempDirectory folder = new();
        await using (WalrusBroker first = await WalrusBroker.StartAsync(new() { DataDirectory = folder.Path }))
        {
            using IDisposable producer = await Payments.Start(first.Address).BeginAsync("a=1");
        }

        await using WalrusBroker broker =
            await WalrusBroker.StartAsync(new() { DataDirectory = folder.Path, TransactionTimeoutMax = TimeSpan.FromSeconds(1) });
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        (await client.ListTransactionsAsync()).ShouldHaveSingleItem().State.ShouldBe("Ongoing");

        await client.AbortTransactionAsync(Payments.Id);

        (await client.ListTransactionsAsync()).ShouldBeEmpty();
    }
}
