using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Client.Tests;

/// <summary>Values whose JSON is complete, but may not be read back. GeneratedTypeTests covers the plain shapes.</summary>
public sealed class JsonReadBackTests
{
    private readonly JsonValues _values = new();

    [Fact]
    public async Task Aggregate_WithViewsAndTypedIds_Arrives()
    {
        Order sent = Order.Place(new OrderId(7), "herring", "clam");

        Order read = await _values.RoundTripAsync(sent);

        read.Id.Value.ShouldBe(7);
        read.Lines.ShouldBe(["herring", "clam"]);
        read.Steps.Peek().ShouldBe("clam");
        read.CountEvents().ShouldBe(0, "the initializers have run");
    }

    [Fact]
    public async Task Views_OfFieldsWithOtherNames_Arrive()
    {
        Basket read = await _values.RoundTripAsync(new Basket("7", [new Sku("herring")]));

        (read.Owner, read.Items.ShouldHaveSingleItem().Value).ShouldBe(("7", "herring"));
    }

    [Fact]
    public async Task Record_WithoutAMemberWhoseInitializerCannotRun_IsInvalid()
    {
        JsonException invalid = await Should.ThrowAsync<JsonException>(() => _values.ReadAsync<Basket>("""{"owner":"7"}"""));

        invalid.Message.ShouldContain("items");
        invalid.Message.ShouldContain("note");
    }

    [Fact]
    public async Task Class_ThatCannotBeCreated_ThrowsWithTheFix()
    {
        await ShouldFailAsync(Status.Paid, "Status has fixed instances");
        await ShouldFailAsync(new Doubled(1), "Doubled has no constructor for JSON");
    }

    [Fact]
    public async Task Property_ThatChangesByItself_IsNoDifference() =>
        (await _values.RoundTripAsync(new List<Stamped> { new("a") })).ShouldBe([new Stamped("a")]);

    [Fact]
    public async Task ComputedProperty_WithTheNameOfAField_DoesNotOverwriteIt() =>
        (await _values.RoundTripAsync(new Share { Fraction = 0.5 })).Fraction.ShouldBe(0.5);

    [Fact]
    public async Task Value_ThatWouldArriveChanged_ThrowsWithTheMember()
    {
        await ShouldFailAsync(new Box<ImmutableStack<int>>([1, 2]), "Box`1.Content[]");
        await ShouldFailAsync(new Box<string>("half of \ud83e"), ".Content");
        await ShouldFailAsync(new Box<Switch>(new() { IsOn = false }), ".Content.IsOn");
        await ShouldFailAsync(new Dictionary<string, Discounted> { ["a"] = Discounted.By(1) }, "[].Price");
    }

    [Fact]
    public async Task Value_ThatNoHandlerCouldRead_ThrowsButMayBeSentAsJson()
    {
        Box<ReadOnlySet<int>> value = new(new(new HashSet<int> { 1 }));

        await ShouldFailAsync(value, "could not read");
        (await _values.WriteAsync(JsonSerializer.SerializeToElement(value))).ShouldBe("""{"Content":[1]}""");
    }

    [Fact]
    public async Task Member_DeclaredAsObject_MustHoldJson()
    {
        await ShouldFailAsync(new Dictionary<string, object> { ["count"] = 1 }, "would arrive as a JsonElement");

        Box<object> read = await _values.RoundTripAsync(new Box<object>(JsonElement.Parse("[1]")));
        read.Content.ShouldBeOfType<JsonElement>().GetRawText().ShouldBe("[1]");
    }

    private async Task ShouldFailAsync<T>(T value, string term) =>
        (await Should.ThrowAsync<InvalidOperationException>(() => _values.WriteAsync(value))).Message.ShouldContain(term);

    private sealed record Box<T>(T Content);

    private readonly struct OrderId(int number)
    {
        public int Value { get; } = number;
    }

    private sealed class Order
    {
        private readonly List<string> _lines = [];
        private readonly List<string> _events = [];

        private Order()
        {
        }

        public OrderId Id { get; private set; }

        public IReadOnlyCollection<string> Lines => _lines.AsReadOnly();

        public Stack<string> Steps { get; } = [];

        public static Order Place(OrderId id, params string[] lines)
        {
            Order order = new() { Id = id };
            order._lines.AddRange(lines);
            order._events.Add("placed");
            Array.ForEach(lines, order.Steps.Push);
            return order;
        }

        public int CountEvents() => _events.Count;
    }

    private sealed class Sku(string text)
    {
        public string Value => text;
    }

    private sealed class Basket(string customer, IEnumerable<Sku> content)
    {
        private readonly List<Sku> _content = [.. content];

        public string Owner { get; } = customer;

        public string? Note { get; set; }

        public ReadOnlyCollection<Sku> Items => _content.AsReadOnly();
    }

    private sealed class Status
    {
        public static readonly Status Paid = new("paid");

        private Status(string name) => Name = name;

        public string Name { get; }
    }

    private sealed class Doubled(int half)
    {
        public int Whole => half * 2;
    }

    private sealed record Stamped(string Name)
    {
        public string Trace => $"{Name} {Guid.NewGuid()}";
    }

    private sealed class Share
    {
        private double _percent;

        public double Fraction
        {
            get => _percent;
            set => _percent = value;
        }

        public double Percent => _percent * 100;
    }

    private sealed class Switch
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsOn { get; set; } = true;
    }

    private sealed class Discounted
    {
        private int _discount;

        public int Price => 10 - _discount;

        public static Discounted By(int discount) => new() { _discount = discount };
    }
}
