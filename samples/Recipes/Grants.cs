// <readme>
using Confluent.Kafka;
using Walrus.Broker;
// </readme>

namespace Walrus.Samples.Recipes;

internal static class Grants
{
    public static async Task RunAsync()
    {
        // <readme>
        WalrusUser shop = new("shop", "shop-secret") { Grants = [WalrusGrant.Produce("orders")] };
        await using WalrusBroker broker = await WalrusBroker.StartAsync(
            new() { AdminPassword = "admin-secret", Users = [shop], Topics = [new("orders"), new("payroll")] });
        using var producer = new ProducerBuilder<Null, string>(new ProducerConfig
        {
            BootstrapServers = broker.Address,
            SecurityProtocol = SecurityProtocol.SaslPlaintext,
            SaslMechanism = SaslMechanism.ScramSha512,
            SaslUsername = shop.Name,
            SaslPassword = shop.Password,
        }).Build();

        var stored = await producer.ProduceAsync("orders", new() { Value = "two herrings" });
        Console.WriteLine($"orders: offset {stored.Offset}");
        try
        {
            await producer.ProduceAsync("payroll", new() { Value = "a raise" });
        }
        catch (KafkaException denied)
        {
            Console.WriteLine($"payroll: {denied.Error.Code}");
        }
        // </readme>
    }
}
