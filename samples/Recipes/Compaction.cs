// <readme>
using Walrus.Broker;
using Walrus.Client;
// </readme>

namespace Walrus.Samples.Recipes;

internal static class Compaction
{
    public static async Task RunAsync()
    {
        // <readme>
        Dictionary<string, string> settings = new(StringComparer.Ordinal) { ["cleanup.policy"] = "compact" };
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = [new("prices") { Settings = settings }] });
        await using WalrusConnection walrus = new(broker.Address);
        await walrus.Producer.ProduceAsync("prices", "herring", 3);
        await walrus.Producer.ProduceAsync("prices", "mussels", 5);
        await walrus.Producer.ProduceAsync("prices", "herring", 4);
        await walrus.Producer.ProduceAsync<int?>("prices", "mussels", value: null);   // A tombstone

        Dictionary<string, int> prices = [];
        await foreach (TopicRecord<int> record in walrus.Reader.ReadAsync<int>("prices"))
        {
            if (record.IsTombstone)
            {
                prices.Remove(record.Key!);
            }
            else
            {
                prices[record.Key!] = record.Value;
            }
        }

        Console.WriteLine(string.Join(", ", prices));
        // </readme>
    }
}
