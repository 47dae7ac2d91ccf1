using Walrus.Client;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Typed;

public sealed class DeadLetterSetupTests : TypedClientFixture
{
    private const string Letters = "workers.dead";

    [Fact]
    public async Task DeadLetterTopic_CreatedByAReaderOrDeleted_GetsTheNextLetter()
    {
        await Connection.Admin.CreateTopicAsync(Letters);
        await RejectAsync("first");
        await Connection.Admin.DeleteAsync(Letters);

        await RejectAsync("second");

        (await ReadAsync<string>(Letters)).ShouldHaveSingleItem().Value.ShouldBe("second");
    }

    [Fact]
    public async Task RetriedRecord_ForwardedWithItsHeaders_ReachesAnotherGroup()
    {
        await RejectAsync("order");
        await Connection.Admin.RetryDeadLettersAsync(Topic, Group);
        QueueRecord<string> received = await Connection.Consumer.ReceiveAsync<string>(Topic, Group).FirstAsync().Soon();

        await Connection.Producer.ProduceAsync(
            "shipments", new ProducerRecord<string>(null, received.Value) { Headers = received.Headers });

        received.Headers[RetriedRecords.OnlyGroupHeader].ShouldBeNull();
        (await Connection.Consumer.ReceiveAsync<string>("shipments", "shipping").FirstAsync().Soon()).Value.ShouldBe("order");
    }

    private async Task RejectAsync(string value)
    {
        await ProduceAsync(value);
        await foreach (QueueRecord<string> record in Connection.Consumer.ReceiveAsync<string>(Topic, Group).Take(1))
        {
            record.Reject("invalid");
        }

        await Server.TestKit.WaitForGroupAsync(Group, Topic, Wait.Timeout);
    }
}
