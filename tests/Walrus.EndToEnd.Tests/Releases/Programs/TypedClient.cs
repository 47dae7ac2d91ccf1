// Compiled against release 0.2.2070. The arguments are ADDRESS, then produce, consume or fakes, then CUSTOMER.
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Serialization;
using Walrus.Client;

string customer = args[2];
if (args[1] == "fakes")
{
    await Shop.ProduceAsync(new FakeProducer(), customer);
    QueueRecord<OrderPlaced> record = new(customer, new OrderPlaced { Item = "clams" }) { DeliveryCount = 2 };
    await new Billing(new Ledger()).HandleAsync(record, CancellationToken.None);
    Console.WriteLine($"handler: {record.Outcome}, {record.RejectReason}");
    await Shop.ConsumeAsync(new FakeConsumer(), new FakeReader(customer), customer);
    return;
}

Ledger ledger = new();
HostApplicationBuilder builder = Host.CreateApplicationBuilder();
builder.Logging.AddConsole(options => options.LogToStandardErrorThreshold = LogLevel.Trace);
builder.Configuration["Billing:Concurrency"] = "4";
builder.Configuration["Billing:Backoff"] = "00:00:00.020";
builder.Services.AddSingleton(ledger);
WalrusBuilder walrus = builder.Services.AddWalrus(args[0], options => options.ConnectTimeout = TimeSpan.FromMinutes(1))
    .AddSerializer<Money, MoneySerializer>();
if (args[1] == "consume")
{
    walrus.AddQueueHandler<OrderPlaced, Billing>(
        "orders", "billing", builder.Configuration.GetSection("Billing"), queue => queue.OrderByKey = true);
}

using IHost host = builder.Build();
await host.StartAsync();
if (args[1] == "produce")
{
    await Shop.ProduceAsync(host.Services.GetRequiredService<IRecordProducer>(), customer);
}
else
{
    // The last order has the same key as the rejected one, so the dead letter is stored by then.
    await ledger.LastOrder.Task;
    ledger.Lines.ForEach(Console.WriteLine);
    IRecordReader reader = host.Services.GetRequiredService<IRecordReader>();
    TopicRecord<OrderPlaced> letter = await reader.ReadAsync<OrderPlaced>("billing.dead").SingleAsync(record => record.Key == customer);
    Console.WriteLine($"dead letter: {letter.Value.Item}, {letter.Headers["__dlq.errors.message"]}");
    await foreach (TopicRecord<string> record in reader.ReadAsync<string>("orders").Concat(reader.ReadAsync<string>("payments")))
    {
        if (record.Key == customer)
        {
            Console.WriteLine($"stored: {record.Value}");
        }
    }

    await Shop.ConsumeAsync(host.Services.GetRequiredService<IQueueConsumer>(), reader, customer);
}

await host.StopAsync();

internal static class Shop
{
    public static async Task ProduceAsync(IRecordProducer producer, string customer)
    {
        await producer.ProduceBatchAsync<Sales.OrderPlaced>("orders",
        [
            new(customer, new Sales.OrderPlaced("herrings", 2, "Oslo")) { Headers = { ["source"] = "web" } },
            new(customer, new Sales.OrderPlaced("clams", 0, "Oslo")),
        ]);
        await producer.ProduceAsync("orders", customer, new { Item = "shrimps", Quantity = 3 });
        await producer.ProduceAsync<IShopEvent>("orders", customer, new Shipping.OrderPlaced("mussels", 6, "Bergen"));
        await producer.ProduceAsync("payments", new ProducerRecord<Money>(customer, new Money(12, "EUR")));
        await producer.ProduceAsync("notes", customer, $"thanks, {customer}");
    }

    public static async Task ConsumeAsync(IQueueConsumer consumer, IRecordReader reader, string customer)
    {
        await foreach (QueueRecord<Money> payment in consumer.ReceiveAsync<Money>("payments", "accounting").Take(1))
        {
            payment.Accept();
            Console.WriteLine($"received: {payment.Value.Amount} {payment.Value.Currency}, {payment.Outcome}");
        }

        using CancellationTokenSource stopping = new();
        TaskCompletionSource<string> note = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task processing = consumer.ProcessAsync<string>("notes", "mail", HandleNoteAsync, new() { Concurrency = 2 }, stopping.Token);
        await Task.WhenAny(note.Task, processing);
        await stopping.CancelAsync();
        await processing;
        Console.WriteLine($"processed: {await note.Task}");

        List<string> items = await reader.ReadAsync<OrderPlaced>("orders", new ReaderOptions { Start = StartPosition.Earliest })
            .Where(record => record.Key == customer).Select(record => record.Value.Item).ToListAsync();
        Console.WriteLine($"read: {string.Join(' ', items)}");

        Task HandleNoteAsync(QueueRecord<string> record, CancellationToken cancellationToken)
        {
            note.SetResult(record.Value);
            return Task.CompletedTask;
        }
    }
}

// The producer's classes.
internal static class Sales
{
    internal sealed record OrderPlaced(string Item, int Quantity, string Shop);
}

[JsonDerivedType(typeof(Shipping.OrderPlaced), "shipped")]
internal interface IShopEvent;

internal static class Shipping
{
    internal sealed record OrderPlaced(string Item, int Quantity, string Shop) : IShopEvent;
}

// The consumer's class of the same name. It has no Shop, and knows no $type.
internal sealed class OrderPlaced
{
    public required string Item { get; init; }

    public long Quantity { get; init; }
}

internal sealed record Money(int Amount, string Currency);

internal sealed class MoneySerializer : IRecordSerializer<Money>
{
    public ValueTask<ReadOnlyMemory<byte>> SerializeAsync(Money value, RecordContext context, CancellationToken cancellationToken) =>
        new(Encoding.UTF8.GetBytes($"{value.Amount} {value.Currency}"));

    public ValueTask<Money> DeserializeAsync(ReadOnlyMemory<byte> data, RecordContext context, CancellationToken cancellationToken)
    {
        string[] fields = Encoding.UTF8.GetString(data.Span).Split(' ');
        return new(new Money(int.Parse(fields[0], CultureInfo.InvariantCulture), fields[1]));
    }
}

internal sealed class Ledger
{
    public List<string> Lines { get; } = [];

    public TaskCompletionSource LastOrder { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

internal sealed class Billing(Ledger ledger) : IRecordHandler<OrderPlaced>
{
    public Task HandleAsync(QueueRecord<OrderPlaced> record, CancellationToken cancellationToken)
    {
        OrderPlaced order = record.Value;
        string source = record.Headers["source"] ?? "none";
        ledger.Lines.Add($"handled: {record.Key} {order.Quantity} {order.Item}, attempt {record.DeliveryCount}, source {source}");
        if (order.Quantity == 0)
        {
            record.Reject("no quantity");
        }
        else if (order.Item == "herrings" && record.DeliveryCount == 1)
        {
            throw new IOException("declined");
        }
        else if (order.Item == "mussels")
        {
            ledger.LastOrder.SetResult();
        }

        return Task.CompletedTask;
    }
}

// Each fake has only the members that the release requires, so it fails to load if an interface gains one without a default.
internal sealed class FakeProducer : IRecordProducer
{
    public Task<RecordPosition> ProduceAsync<T>(string topic, ProducerRecord<T> record, CancellationToken cancellationToken = default)
    {
        string type = typeof(T).IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) ? "anonymous" : typeof(T).Name;
        Console.WriteLine($"produced {topic} {record.Key} {type}");
        return Task.FromResult(new RecordPosition(Partition: 0, Offset: 0));
    }
}

internal sealed class FakeConsumer : IQueueConsumer
{
    public Task ProcessAsync<T>(
        string topic,
        string group,
        Func<QueueRecord<T>, CancellationToken, Task> handler,
        QueueOptions? options = null,
        CancellationToken cancellationToken = default) => handler(new QueueRecord<T>(null, (T)(object)"fake"), cancellationToken);

    public IAsyncEnumerable<QueueRecord<T>> ReceiveAsync<T>(
        string topic, string group, QueueOptions? options = null, CancellationToken cancellationToken = default) =>
        new[] { new QueueRecord<T>(null, (T)(object)new Money(1, "NOK")) }.ToAsyncEnumerable();
}

internal sealed class FakeReader(string key) : IRecordReader
{
    public IAsyncEnumerable<TopicRecord<T>> ReadAsync<T>(
        string topic, ReaderOptions? options = null, CancellationToken cancellationToken = default) =>
        new[] { new TopicRecord<T>(key, (T)(object)new OrderPlaced { Item = "fake" }) { Topic = topic } }.ToAsyncEnumerable();
}
