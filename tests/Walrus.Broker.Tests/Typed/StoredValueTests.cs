using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Client;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Typed;

/// <summary>An acknowledged record holds the value that the caller passed.</summary>
public sealed partial class StoredValueTests : TypedClientFixture
{
    private interface IDomainEvent;

    [JsonDerivedType(typeof(TwoNames), "first")]
    private interface IFirst;

    [JsonDerivedType(typeof(TwoNames), "second")]
    private interface ISecond;

    [Fact]
    public async Task Value_DeclaredAsABaseType_IsStoredWithAllMembers()
    {
        await ProduceAsync<IDomainEvent>(new Paid("a", 1));
        await ProduceAsync<Event>(new Paid("b", 2));
        await ProduceAsync<object>(new Paid("c", 3), "text", 4);

        (await StoredAsync()).ShouldBe(
            ["""{"amount":1,"id":"a"}""", """{"amount":2,"id":"b"}""", """{"amount":3,"id":"c"}""", "\"text\"", "4"]);
    }

    [Fact]
    public async Task Fields_WithTheApplicationsOwnJsonOptions_AreStoredAndRead()
    {
        await using WalrusConnection connection = Connect(static options => options.Json = new JsonSerializerOptions());

        await connection.Producer.ProduceAsync(Topic, "key", (Count: 7, Item: "herrings"));

        (await connection.Reader.ReadAsync<(int, string)>(Topic).SingleAsync().Soon()).Value.ShouldBe((7, "herrings"));
    }

    [Fact]
    public async Task Subtype_ThatItsBaseLists_IsStoredWithItsNameHoweverItIsDeclared()
    {
        Shipped shipped = new("o1", "DHL");

        await ProduceAsync(shipped);
        await ProduceAsync<OrderEvent>(shipped);
        await ProduceAsync<IDomainEvent>(shipped);
        await ProduceAsync<object>(shipped);

        (await StoredAsync()).ShouldBe(Enumerable.Repeat("""{"kind":7,"carrier":"DHL","id":"o1"}""", 4));
        (await ReadAsync<OrderEvent>()).ShouldAllBe(record => record.Value == shipped);
    }

    [Fact]
    public async Task Subtype_WithSourceGeneratedMetadata_IsStoredWithItsName()
    {
        await using WalrusConnection connection = Connect(static options => options.Json.TypeInfoResolver = EventJson.Default);

        await connection.Producer.ProduceAsync(Topic, "key", new Shipped("o1", "DHL"));

        (await connection.Reader.ReadAsync<OrderEvent>(Topic).SingleAsync().Soon()).Value.ShouldBe(new Shipped("o1", "DHL"));
    }

    [Fact]
    public async Task Value_ThatWouldLoseData_IsRejectedWithTheFix()
    {
        await ShouldFailAsync(new Envelope(new Marker()), "JsonDerivedType(typeof(Marker)");
        await ShouldFailAsync(new Envelope(new Paid("a", 1)), "JsonDerivedType(typeof(Paid)");
        await ShouldFailAsync<List<Event>>([new Paid("a", 1)], "declared as Event");
        await ShouldFailAsync(new Secretive(1), "JsonInclude");
        await ShouldFailAsync<object>(new Secretive(1), "JsonInclude");
        await ShouldFailAsync(new TwoNames(), "ProduceAsync<IFirst>");
        await Should.ThrowAsync<NotSupportedException>(() => ProduceAsync<OrderEvent>(new Unlisted("a", 1)));

        await ProduceAsync(new Marker());
        (await StoredAsync()).ShouldBe(["{}"]);

        async Task ShouldFailAsync<T>(T value, string term) =>
            (await Should.ThrowAsync<InvalidOperationException>(() => ProduceAsync<T>([value]))).Message.ShouldMention(term);
    }

    [Fact]
    public async Task Value_DeclaredAsAnInterface_UsesTheSerializerOfItsType()
    {
        await using WalrusConnection connection = Connect(static options => options.AddSerializer(new PaidSerializer()));

        await connection.Producer.ProduceAsync<IDomainEvent>(Topic, "key", new Paid("a", 65));

        (await StoredAsync()).ShouldBe(["A"]);
    }

    private WalrusConnection Connect(Action<WalrusOptions> configure)
    {
        WalrusOptions options = new() { ConnectionString = Server.Address };
        configure(options);
        return new(options);
    }

    private async Task<IEnumerable<string>> StoredAsync() => (await ReadAsync<string>()).Select(static record => record.Value);

    private abstract record Event(string Id);

    private sealed record Paid(string Id, int Amount) : Event(Id), IDomainEvent;

    private sealed record Marker : IDomainEvent;

    private sealed record Envelope(IDomainEvent Event);

    private sealed record TwoNames : IFirst, ISecond;

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Shipped), 7)]
    private record OrderEvent(string Id);

    private sealed record Shipped(string Id, string Carrier) : OrderEvent(Id), IDomainEvent;

    private sealed record Unlisted(string Id, int Amount) : OrderEvent(Id);

    private sealed class Secretive(int amount)
    {
        public override string ToString() => $"{amount}";
    }

    private sealed class PaidSerializer : IRecordSerializer<Paid>
    {
        public ValueTask<ReadOnlyMemory<byte>> SerializeAsync(Paid value, RecordContext context, CancellationToken cancellationToken) =>
            new(new[] { (byte)value.Amount });

        public ValueTask<Paid> DeserializeAsync(ReadOnlyMemory<byte> data, RecordContext context, CancellationToken cancellationToken) =>
            new(new Paid("", data.Span[0]));
    }

    [JsonSerializable(typeof(OrderEvent))]
    private sealed partial class EventJson : JsonSerializerContext;
}
