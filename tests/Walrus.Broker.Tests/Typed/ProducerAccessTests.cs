using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Broker.Tests.Typed;

public sealed class ProducerAccessTests
{
    private const string Password = "a-long-password";

    [Fact]
    public async Task Produce_WithoutAWriteGrant_FailsWithoutRetries()
    {
        WalrusUser user = new("shop", Password) { Grants = [new("write", "topic", "orders"), new("read", "topic", "prices")] };
        await using WalrusBroker broker = await WalrusBroker.StartAsync(
            new() { AdminPassword = Password, Topics = [new("orders"), new("prices"), new("salaries")], Users = [user] });
        await using WalrusConnection shop = new(new WalrusOptions
        {
            ConnectionString = $"walrus://shop:{Password}@{broker.Address}",
            DeliveryTimeout = Wait.LongTimeout,
        });

        foreach (string topic in (string[])["prices", "salaries"])
        {
            var denied = await Should.ThrowAsync<ServerErrorException>(() => shop.Producer.ProduceAsync(topic, "key", 7).Soon());
            denied.Code.ShouldBe(ServerErrorCode.AccessDenied);
        }

        (await shop.Producer.ProduceAsync("orders", "key", 7)).Offset.ShouldBe(0);
    }
}
