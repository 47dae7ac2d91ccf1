// <readme>
using Walrus.Broker;
using Walrus.Client;
using Walrus.Durable;
// </readme>

namespace Walrus.Samples.Recipes;

internal static class Outbox
{
    public static async Task RunAsync()
    {
        // <readme>
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        cluster.Kill(1);

        await using DurableProducer producer = await DurableProducer.OpenAsync(
            new DurableProducerOptions { Directory = "outbox", Address = cluster.BootstrapServers });
        await producer.PutAsync("orders", new EntryData("two herrings") { Key = "42"u8.ToArray() });   // On the local disk
        Console.WriteLine($"{producer.Waiting} pending");

        await cluster.RestartAsync(1);
        await producer.FlushAsync();                                                                   // On the broker
        Console.WriteLine((await cluster.TestKit.WaitForRecordsAsync("orders"))[0].Value);
        // </readme>
    }
}
