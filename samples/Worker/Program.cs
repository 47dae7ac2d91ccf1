// The README shows the lines between the two markers. A test compares and runs them.
// <readme>
using System.Text.Json.Serialization;
using Walrus.Client;

var builder = Host.CreateApplicationBuilder(args);
builder.Services.AddWalrus(builder.Configuration.GetConnectionString("walrus") ?? "127.0.0.1:8080")
    .AddJsonContext(AppJson.Default)   // Only Native AOT needs the context.
    .AddQueueHandler<Order, Billing>("orders", group: "billing", queue => (queue.Concurrency, queue.OrderByKey) = (16, true));
await builder.Build().RunAsync();

internal sealed record Order(string Item, int Count);

internal sealed class Billing : IRecordHandler<Order>
{
    public Task HandleAsync(QueueRecord<Order> record, CancellationToken cancellationToken) =>   // Throw to retry.
        Console.Out.WriteLineAsync($"{record.Key} pays for {record.Value.Count} {record.Value.Item}", cancellationToken);
}

[JsonSerializable(typeof(Order))]
internal sealed partial class AppJson : JsonSerializerContext;
// </readme>
