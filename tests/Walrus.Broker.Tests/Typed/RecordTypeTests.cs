using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client;
using Walrus.Client.Tests;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Typed;

/// <summary>Several record types on one topic.</summary>
public sealed class RecordTypeTests : TypedClientFixture
{
    private const string Unknown = """{"$type":"gift","id":9}""";
    private const string Unnamed = """{"id":8}""";

    private readonly ConcurrentQueue<string> _calls = [];

    [Fact]
    public async Task Handlers_OfDerivedTypes_ShareOneKeyOrder()
    {
        OrderEvent[] events = [.. Enumerable.Range(0, 30).Select(static OrderEvent (id) => id % 2 == 0 ? new Placed(id) : new Paid(id))];
        await ProduceAsync(events);

        await DrainAsync(static walrus => walrus
            .AddQueueHandler<Placed, Handler<Placed>>(Topic, Group, static queue => queue.Concurrency = 8)
            .AddQueueHandler<Paid, Handler<Paid>>(Topic, Group, static queue => queue.OrderByKey = true));

        _calls.ShouldBe(events.Select(static one => $"{one.GetType().Name}: {one}"));
    }

    [Fact]
    public async Task Handler_OfTheBaseType_GetsWhatHasNoHandlerOfItsOwn()
    {
        await ProduceAsync<OrderEvent?>(new Placed(1), new Paid(2), null);
        await ProduceAsync(Unnamed, """{"id":3,"$type":"paid"}""", Unknown);

        await DrainAsync(static walrus => walrus
            .AddQueueHandler<OrderEvent, Handler<OrderEvent>>(Topic, Group, RetryAtOnce)
            .AddQueueHandler<Paid, Handler<Paid>>(Topic, Group));

        _calls.ShouldBe(
        [
            "OrderEvent: Placed { Id = 1 }", "Paid: Paid { Id = 2 }", "OrderEvent: ", "OrderEvent: OrderEvent { Id = 8 }",
            "Paid: Paid { Id = 3 }",
        ]);
        (await ReasonsAsync()).ShouldHaveSingleItem().ShouldMention("does not know", "gift");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Record_OfATypeWithoutAHandler_IsADeadLetterOrSkipped(bool skips)
    {
        await ProduceAsync<OrderEvent>(new Shipped(1), new Paid(2));
        await ProduceAsync(Unknown, Unnamed, """{"$type":[]}""");

        await DrainAsync(walrus => walrus
            .AddQueueHandler<Placed, Handler<Placed>>(Topic, Group, queue => queue.SkipUnhandledTypes = skips)
            .AddQueueHandler<Paid, Handler<Paid>>(Topic, Group, RetryAtOnce));

        _calls.ShouldBe(["Paid: Paid { Id = 2 }"]);
        string[] neverSkipped = ["'gift'", "has no $type", "neither a string nor a number"];
        string[] terms = skips ? neverSkipped : ["'shipped' (Shipped)", .. neverSkipped];
        List<string> reasons = await ReasonsAsync();
        reasons.Count.ShouldBe(terms.Length);
        terms.ShouldAllBe(term => reasons.Count(reason => reason.Contains(term)) == 1); // Letters have the order of their failures.
    }

    [Theory]
    [InlineData(false, false, 2)]
    [InlineData(true, false, 1)]
    [InlineData(false, true, 1)]
    [InlineData(true, true, 0)]
    public async Task OnlyHandler_OfADerivedType_GetsUnnamedRecordsButNoOtherType(bool skipsUnhandled, bool skipsUnknown, int letters)
    {
        await ProduceAsync<OrderEvent>(new Placed(1), new Paid(2));
        await ProduceAsync(Unknown, Unnamed);

        await DrainAsync(walrus => walrus.AddQueueHandler<Paid, Handler<Paid>>(Topic, Group, queue =>
        {
            RetryAtOnce(queue);
            queue.SkipUnhandledTypes = skipsUnhandled;
            queue.SkipUnknownTypes = skipsUnknown;
        }));

        _calls.ShouldBe(["Paid: Paid { Id = 2 }", "Paid: Paid { Id = 8 }"]);
        (await ReasonsAsync()).Count.ShouldBe(letters);
    }

    [Fact]
    public async Task Handler_WithAClassThatDeclaresTheName_GetsItsRecords()
    {
        await ProduceAsync(new Placed(1));

        await DrainAsync(static walrus => walrus.AddQueueHandler<Summary, Handler<Summary>>(Topic, Group));

        _calls.ShouldBe(["Summary: Summary { Id = 1 }"]);
    }

    [Fact]
    public async Task LoopAndReader_OfADerivedType_ReturnNoOtherType()
    {
        await ProduceAsync<OrderEvent>(new Placed(1), new Paid(2));
        QueueOptions skipping = new() { SkipUnhandledTypes = true };

        (await Connection.Consumer.ReceiveAsync<Paid>(Topic, Group, skipping).FirstAsync().Soon()).Value.ShouldBe(new Paid(2));
        (await ReadAsync<Paid>()).ShouldHaveSingleItem().Value.ShouldBe(new Paid(2));
    }

    [Fact]
    public async Task Reader_OfAPlainType_SkipsOtherTypesButFailsAtACorruptValue()
    {
        await ProduceAsync<object>(new Refund(1), new Charge(2), new Paid(3));
        (await ReadAsync<Charge>()).ShouldHaveSingleItem().Value.ShouldBe(new Charge(2));

        await ProduceAsync("{");

        (await Should.ThrowAsync<RecordDeserializationException>(() => ReadAsync<Charge>())).Position.Offset.ShouldBe(3);
    }

    [Fact]
    public async Task Handlers_OfPlainTypes_EachGetTheirOwn()
    {
        await ProduceAsync<object>(new Refund(1), new Charge(2), new Paid(3));

        await DrainAsync(static walrus => walrus
            .AddQueueHandler<Charge, Handler<Charge>>(Topic, Group)
            .AddQueueHandler<Refund, Handler<Refund>>(Topic, Group)
            .AddQueueHandler<Paid, Handler<Paid>>(Topic, Group));

        _calls.ShouldBe(["Refund: Refund { Id = 1 }", "Charge: Charge { Id = 2 }", "Paid: Paid { Id = 3 }"]);
    }

    [Fact]
    public async Task UnknownType_InADeployment_HoldsItsKeyUntilANewInstanceHandlesIt()
    {
        using EventLog log = new();
        await ProduceAsync<object>(new Refund(1), new Charge(2));
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_calls).AddWalrus(Server.Address, options => options.LoggerFactory = log)
            .AddQueueHandler<Charge, Handler<Charge>>(Topic, Group, static queue => queue.OrderByKey = true);
        using IHost old = builder.Build();
        await old.StartAsync();
        await log.Seen(21);
        await old.StopAsync();

        await DrainAsync(static walrus => walrus
            .AddQueueHandler<Charge, Handler<Charge>>(Topic, Group)
            .AddQueueHandler<Refund, Handler<Refund>>(Topic, Group));

        _calls.ShouldBe(["Refund: Refund { Id = 1 }", "Charge: Charge { Id = 2 }"]);
    }

    [Fact]
    public async Task Handlers_OfWhichOneTakesAnyRecord_StopTheHostAtItsStart()
    {
        InvalidOperationException failure = await Should.ThrowAsync<InvalidOperationException>(() => DrainAsync(static walrus => walrus
            .AddQueueHandler<Paid, Handler<Paid>>(Topic, Group)
            .AddQueueHandler<string, Handler<string>>(Topic, Group)));

        failure.Message.ShouldMention("several handlers", "String");
    }

    private static void RetryAtOnce(QueueOptions queue) => queue.Backoff = TimeSpan.Zero;

    private async Task DrainAsync(Action<WalrusBuilder> addHandlers)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        addHandlers(builder.Services.AddSingleton(_calls).AddWalrus(Server.Address));
        using IHost host = builder.Build();
        await host.StartAsync();
        await Server.TestKit.WaitForGroupAsync(Group, Topic, Wait.Timeout);
        await host.StopAsync();
    }

    private async Task<List<string>> ReasonsAsync() =>
        (await ReadAsync<byte[]>("workers.dead")).ConvertAll(static letter => letter.Headers["__dlq.errors.message"]!);

    [JsonDerivedType(typeof(Placed), "placed")]
    [JsonDerivedType(typeof(Paid), "paid")]
    [JsonDerivedType(typeof(Shipped), "shipped")]
    private record OrderEvent(int Id);

    private sealed record Placed(int Id) : OrderEvent(Id);

    private sealed record Paid(int Id) : OrderEvent(Id);

    private sealed record Shipped(int Id) : OrderEvent(Id);

    [RecordTypeName("Placed")]
    private sealed record Summary(int Id);

    private sealed record Charge(int Id);

    private sealed record Refund(int Id);

    private sealed class Handler<T>(ConcurrentQueue<string> calls) : IRecordHandler<T>
    {
        public async Task HandleAsync(QueueRecord<T> record, CancellationToken cancellationToken)
        {
            await Task.Yield();
            calls.Enqueue($"{typeof(T).Name}: {record.Value}");
        }
    }
}
