// The manual shows the lines between the two markers. A test compares and runs them.
// <readme>
using Walrus.Client;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddWalrusClient(options => options.Address = builder.Configuration["Walrus"] ?? "127.0.0.1:8080");
builder.Services.AddWalrusConsumer<Billing>("orders", group: "billing");

WebApplication app = builder.Build();
app.MapPost("/orders/{what}", async (string what, WalrusClient walrus) => await walrus.PutAsync("orders", new EntryData(what)));
await app.RunAsync();

internal sealed class Billing(ILogger<Billing> log) : IWalrusHandler
{
    public Task HandleAsync(Delivery entry, CancellationToken cancellationToken)
    {
        log.LogInformation("charged for {Order}", entry.Data.Text);   // Return to acknowledge, or throw to retry.
        return Task.CompletedTask;
    }
}
// </readme>
