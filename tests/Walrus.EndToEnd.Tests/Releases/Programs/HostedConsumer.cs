// Compiled against release 0.1.1873. ADDRESS ORDER fails an order and prints its dead letter. ADDRESS retry handles all dead letters.
using System.Threading.Channels;
using Walrus.Client;

const string DeadLetters = "orders.billing.dead";
Orders orders = new(Fail: args[1] != "retry", Channel.CreateUnbounded<string?>());
HostApplicationBuilder builder = Host.CreateApplicationBuilder();
builder.Logging.AddConsole(options => options.LogToStandardErrorThreshold = LogLevel.Trace);
builder.Services.AddSingleton(orders);
builder.Services.AddWalrusClient(options => options.Address = args[0]);
builder.Services.AddWalrusConsumer<Billing>(
    "orders", "billing", options => (options.TriesMax, options.RetryAfter) = (2, TimeSpan.FromMilliseconds(20)));
using IHost host = builder.Build();
WalrusClient client = host.Services.GetRequiredService<WalrusClient>();
await client.RegisterAsync("orders");
await client.RegisterAsync(DeadLetters);
await host.StartAsync();

if (orders.Fail)
{
    await client.PutAsync("orders", new EntryData(args[1]));
    LogEntry letter = await client.ReadAsync(DeadLetters, ReadFrom.Start, new ReadOptions { Follow = true })
        .FirstAsync(record => record.Data.Text == args[1]);
    await host.StopAsync();
    string[] headers =
        [DeadLetter.TopicHeader, DeadLetter.OffsetHeader, DeadLetter.GroupHeader, DeadLetter.TriesHeader, DeadLetter.MessageHeader];
    Console.WriteLine(string.Join(' ', headers.Select(letter.Data.FindHeader)));
}
else
{
    int returned = await DeadLetter.ReturnAsync(client, DeadLetters);
    string?[] handled = await orders.Handled.Reader.ReadAllAsync().Take(returned).Order().ToArrayAsync();
    await host.StopAsync();
    Console.WriteLine($"handled {string.Join(' ', handled)}, lag {(await client.GroupAsync("orders", "billing")).Partitions.Single().Lag}");
}

internal sealed record Orders(bool Fail, Channel<string?> Handled);

internal sealed class Billing(Orders orders) : IWalrusHandler
{
    public Task HandleAsync(Delivery entry, CancellationToken cancellationToken) => orders.Fail
        ? throw new InvalidOperationException("declined")
        : orders.Handled.Writer.WriteAsync(entry.Data.Text, cancellationToken).AsTask();
}
