using System.Net;
using System.Threading.Channels;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Testing.Network;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Typed;

/// <summary>A following reader on a log that ends in transaction markers and aborted records.</summary>
public sealed class TransactionalReaderTests : TypedClientFixture
{
    [Theory]
    [InlineData(1_000, "commit")]
    [InlineData(1_000, "commit abort")]
    [InlineData(2, "commit")]
    [InlineData(2, "commit abort")]
    [InlineData(2, "abort")]
    public async Task IdleReader_AfterTransactions_RequestsOnlyTheStateAndSurvivesTheirDeletion(int segmentEntries, string outcomes)
    {
        await Connection.Admin.CreateTopicAsync(Topic, settings: new() { SegmentEntries = new(segmentEntries) });
        await WriteAsync(outcomes.Split(' '));
        using RawConnection broker = await RawConnection.ConnectAsync(IPEndPoint.Parse(Server.Address));
        using RawConnection admin = await RawConnection.ConnectAsync(IPEndPoint.Parse(Server.Address));
        Channel<string> commands = Channel.CreateUnbounded<string>();
        await using FakeServer relay = new();
        await using WalrusConnection following = new($"127.0.0.1:{relay.Port}");
        Task<List<string>> reading = following.Reader.ReadAsync<string>(Topic, new() { Follow = true })
            .Select(static record => record.Value).TakeWhile(static value => value != "last").ToListAsync().AsTask();
        Task relaying = RelayAsync(await relay.AcceptAsync(), broker, commands.Writer);

        // A round that reads a partition has at most three STATE requests in a row.
        int states = 0;
        await commands.Reader.ReadAllAsync().FirstAsync(command =>
        {
            states = command == "STATE" ? states + 1 : 0;
            return states == 5;
        }).Soon();
        (await admin.AskAsync($$"""DELETE-RECORDS {"topic":"{{Topic}}","before":"end"}""")).ShouldNotStartWith("ERR");
        await ProduceAsync("next", "last");

        (await reading.Soon()).ShouldBe(outcomes.StartsWith("commit", StringComparison.Ordinal) ? ["commit", "commit", "next"] : ["next"]);
        (await ReadAsync<string>()).Select(static record => record.Value).ShouldBe(["next", "last"]);
        await following.DisposeAsync();
        await relaying.Soon();
    }

    /// <summary>Passes a client's requests to the broker, and reports their commands.</summary>
    private static async Task RelayAsync(FakePeer client, RawConnection broker, ChannelWriter<string> commands)
    {
        while (await client.TryReadAsync() is { } request)
        {
            await broker.SendAsync(request);
            await client.SendRawAsync(RawConnection.Frame(await broker.ReceiveBytesAsync()));
            await commands.WriteAsync(request.Split(' ')[0]);
        }
    }

    /// <summary>Writes two records in each transaction, and waits until all markers are stored.</summary>
    private async Task WriteAsync(string[] outcomes)
    {
        ProducerConfig config = new() { BootstrapServers = Server.Address, TransactionalId = "writer" };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        await Task.Run(() => producer.InitTransactions(Wait.Timeout));
        foreach (string outcome in outcomes)
        {
            producer.BeginTransaction();
            await producer.ProduceAsync(Topic, new() { Value = outcome });
            await producer.ProduceAsync(Topic, new() { Value = outcome });
            Action<TimeSpan> end = outcome == "commit" ? producer.CommitTransaction : producer.AbortTransaction;
            await Task.Run(() => end(Wait.Timeout));
        }

        await Wait.UntilAsync(async () => (await Connection.Admin.StateAsync(Topic)).Partitions[0].StableOffset == 3 * outcomes.Length);
    }
}
