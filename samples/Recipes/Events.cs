// <readme>
using System.Text.Json.Serialization;
using Microsoft.Extensions.Hosting;
using Walrus.Broker;
using Walrus.Client;
// </readme>

namespace Walrus.Samples.Recipes;

internal static class Events
{
    public static async Task RunAsync()
    {
        // <readme>
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusConnection walrus = new(broker.Address);
        await walrus.Producer.ProduceAsync("orders", "customer-7", new Placed("herrings"));
        await walrus.Producer.ProduceAsync("orders", "customer-7", new Paid(12));
        await walrus.Producer.ProduceAsync("orders", "customer-7", new Shipped("by sea"));

        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddWalrus(broker.ConnectionString)
            .AddQueueHandler<Placed, Billing>("orders", "billing", queue =>
            {
                queue.OrderByKey = true;           // The options apply to all handlers of this topic and group.
                queue.SkipUnhandledTypes = true;   // Otherwise, Shipped would become a dead letter.
            })
            .AddQueueHandler<Paid, Billing>("orders", "billing");
        using IHost host = builder.Build();

        await host.StartAsync();
        await broker.TestKit.WaitForGroupAsync("billing", "orders");   // A real service runs until its shutdown.
        await host.StopAsync();
        // </readme>
    }

    // <readme>
    [JsonDerivedType(typeof(Placed), "placed")]
    [JsonDerivedType(typeof(Paid), "paid")]
    [JsonDerivedType(typeof(Shipped), "shipped")]
    internal abstract record OrderEvent;

    internal sealed record Placed(string Item) : OrderEvent;

    internal sealed record Paid(decimal Amount) : OrderEvent;

    internal sealed record Shipped(string Route) : OrderEvent;

    internal sealed class Billing : IRecordHandler<Placed>, IRecordHandler<Paid>
    {
        public Task HandleAsync(QueueRecord<Placed> record, CancellationToken cancellationToken) =>
            Console.Out.WriteLineAsync($"invoice for {record.Value.Item}", cancellationToken);

        public Task HandleAsync(QueueRecord<Paid> record, CancellationToken cancellationToken) =>
            Console.Out.WriteLineAsync($"receipt for {record.Value.Amount}", cancellationToken);
    }
    // </readme>
}
