// Writes a SQLite database with two inbox IDs and three pending outbox rows. eng/release-stores compiles it against a release.
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Broker;
using Walrus.Client;
using Walrus.EntityFrameworkCore;
using Walrus.EntityFrameworkCore.Tests.Fixtures;

await using WalrusBroker broker = await WalrusBroker.StartAsync(new WalrusBrokerOptions { Topics = [new WalrusTopic("orders")] });

using (IHost handling = Build())
{
    await using AsyncServiceScope scope = handling.Services.CreateAsyncScope();
    await scope.ServiceProvider.GetRequiredService<ShopContext>().Database.EnsureCreatedAsync();
    await handling.StartAsync();
    await handling.Services.GetRequiredService<IRecordProducer>().ProduceBatchAsync(
        "orders",
        [
            new ProducerRecord<string>("7", "herrings") { Headers = { [OutboxRecord.IdHeader] = "first" } },
            new ProducerRecord<string>("7", "clams") { Headers = { ["walrus-scheduled-from"] = "1/0/17" } },
        ]);
    await broker.TestKit.WaitForGroupAsync("billing", "orders", TimeSpan.FromMinutes(1));
    await handling.StopAsync();
}

// This host never starts, so no relay publishes the rows.
using IHost saving = Build();
await using AsyncServiceScope request = saving.Services.CreateAsyncScope();
IOutbox outbox = request.ServiceProvider.GetRequiredService<IOutbox>();
outbox.Add("invoices", new ProducerRecord<string>("7", "first") { Headers = { ["shop"] = "Tromsø" } });
outbox.Add("invoices", "7", "second");
outbox.Add("receipts", key: null, "without a key");
await request.ServiceProvider.GetRequiredService<ShopContext>().SaveChangesAsync();

IHost Build()
{
    HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
    builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite($"Data Source={args[0]};Pooling=False"));
    builder.Services.AddWalrus(broker.ConnectionString)
        .AddOutbox<ShopContext>()
        .AddQueueHandler<string, Billing>("orders", "billing", queue => queue.UseInbox<ShopContext>());
    return builder.Build();
}

internal sealed class Billing(ShopContext db) : IRecordHandler<string>
{
    public Task HandleAsync(QueueRecord<string> record, CancellationToken cancellationToken)
    {
        db.Notes.Add(new Note(record.Value));
        return Task.CompletedTask;
    }
}
