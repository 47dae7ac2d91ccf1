using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client;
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
            .AddQueueHandler<OrderEvent, Handler<OrderEvent>>(Topic, Group)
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
            .AddQueueHandler<Paid, Handler<Paid>>(Topic, Group));

        _calls.ShouldBe(["Paid: Paid { Id = 2 }"]);
        string[] invalid = ["has no $type", "neither a string nor a number"];
        string[] terms = skips ? invalid : ["'shipped' (Shipped)", "'gift'", .. invalid];
        List<string> reasons = await ReasonsAsync();
        reasons.Count.ShouldBe(terms.Length);
        terms.ShouldAllBe(term => reasons.Count(reason => reason.Contains(term)) == 1); // Letters have the order of their failures.
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 0)]
    public async Task OnlyHandler_OfADerivedType_GetsUnnamedRecordsButNoOtherType(bool skips, int letters)
    {
        await ProduceAsync<OrderEvent>(new Placed(1), new Paid(2));
        await ProduceAsync(Unknown, Unnamed);

        await DrainAsync(walrus => walrus.AddQueueHandler<Paid, Handler<Paid>>(Topic, Group, queue => queue.SkipUnhandledTypes = skips));

        _calls.ShouldBe(["Paid: Paid { Id = 2 }", "Paid: Paid { Id = 8 }"]);
        (await ReasonsAsync()).Count.ShouldBe(letters);
    }

    [Fact]
    public async Task Handler_WithAClassOfItsOwn_GetsNamedRecords()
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
        (await Should.ThrowAsync<RecordDeserializationException>(() => ReadAsync<Paid>())).Message.ShouldMention("placed");
    }

    [Fact]
    public async Task Handlers_OfUnrelatedTypes_StopTheHostAtItsStart()
    {
        InvalidOperationException failure = await Should.ThrowAsync<InvalidOperationException>(() => DrainAsync(static walrus => walrus
            .AddQueueHandler<Paid, Handler<Paid>>(Topic, Group)
            .AddQueueHandler<Summary, Handler<Summary>>(Topic, Group)));

        failure.Message.ShouldMention("Paid and Summary", "JsonDerivedType");
    }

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

    private sealed record Summary(int Id);

    private sealed class Handler<T>(ConcurrentQueue<string> calls) : IRecordHandler<T>
    {
        public async Task HandleAsync(QueueRecord<T> record, CancellationToken cancellationToken)
        {
            await Task.Yield();
            calls.Enqueue($"{typeof(T).Name}: {record.Value}");
        }
    }
}
