// <readme>
using Walrus.Broker;
using Walrus.Client;
// </readme>

namespace Walrus.Samples.Recipes;

internal static class Renaming
{
    public static async Task RunAsync()
    {
        // <readme>
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusConnection walrus = new(broker.Address);
        await walrus.Producer.ProduceAsync("orders", "customer-7", new Bought("herrings"));
        await walrus.Producer.ProduceAsync("orders", "customer-7", new Purchased("sprats", Count: 3));

        await foreach (TopicRecord<Bought> record in walrus.Reader.ReadAsync<Bought>("orders"))
        {
            Console.WriteLine($"old version: {record.Value.Item}");
        }

        await foreach (TopicRecord<Purchased> record in walrus.Reader.ReadAsync<Purchased>("orders"))
        {
            Console.WriteLine($"new version: {record.Value.Count} {record.Value.Item}");
        }
        // </readme>
    }

    // <readme>
    internal sealed record Bought(string Item);

    [RecordTypeName("Bought")]
    internal sealed record Purchased(string Item, int Count = 1);
    // </readme>
}
