// The manual shows the lines between the two markers. A test compares and runs them.
// <readme>
using Walrus.Client;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddWalrus(builder.Configuration.GetConnectionString("walrus") ?? "127.0.0.1:8080")
    .AddQueueHandler<Order, Billing>("orders", group: "billing", queue =>
    {
        queue.Concurrency = 16;
        queue.OrderByKey = true;
    });
builder.Services.AddHealthChecks().AddCheck<WalrusHealthCheck>("walrus");

WebApplication app = builder.Build();
app.MapHealthChecks("/health");
app.MapPost("/orders", (Order order, IRecordProducer producer) => producer.ProduceAsync("orders", order.Customer, order));
await app.RunAsync();

internal sealed record Order(string Customer, string Item);

internal sealed class Billing(ILogger<Billing> log) : IRecordHandler<Order>
{
    public Task HandleAsync(QueueRecord<Order> record, CancellationToken cancellationToken)
    {
        log.LogInformation("charged for {Item}", record.Value.Item);   // Return to accept, or throw to retry.
        return Task.CompletedTask;
    }
}
// </readme>
