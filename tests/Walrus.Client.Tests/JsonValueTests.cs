using System.Collections;
using System.Collections.Immutable;
using System.Collections.Specialized;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Client.Tests;

/// <summary>A value is serialized whole, or the call throws. Each test runs with reflection and with generated metadata.</summary>
public abstract partial class JsonValueTests(JsonSerializerContext? context)
{
    private readonly JsonValues _values = new(context);

    private interface IHas
    {
        int V { get; }
    }

    [JsonDerivedType(typeof(NamedTwin), "twin")]
    private interface INamed;

    private interface IDescribed
    {
        string Kind => GetType().Name;
    }

    [Fact]
    public async Task Subtype_ThatItsBaseDoesNotList_ThrowsWithTheAttribute()
    {
        await ShouldFailAsync(new Unlisted(5));
        await ShouldFailAsync<OrderEvent>(new Unlisted(5));
        await ShouldFailAsync<object>(new Unlisted(5));
        await ShouldFailAsync(new PaidMore(3, "x"));
        await ShouldFailAsync<Paid>(new PaidMore(3, "x"));

        async Task ShouldFailAsync<T>(T value) => (await Should.ThrowAsync<NotSupportedException>(() => WriteAsync(value))).Message
            .ShouldContain($"[JsonDerivedType(typeof({value!.GetType().Name}), \"NAME\")] to OrderEvent");
    }

    [Fact]
    public async Task Subtype_ThatNeedsNoName_IsStoredWithoutOne()
    {
        (await WriteAsync(new OrderEvent())).ShouldBe("{}");
        (await WriteAsync(new Nameless(1))).ShouldBe("""{"z":1}""");
        (await WriteAsync(new Tolerated(1))).ShouldBe("""{"z":1}""");
    }

    [Fact]
    public async Task Union_AloneOrNested_IsStoredAsItsCase()
    {
        (await WriteAsync<Reply>("none")).ShouldBe("\"none\"");
        (await RoundTripAsync<Reply>(new Animal { Name = "walrus" })).Value.ShouldBeOfType<Animal>().Name.ShouldBe("walrus");
        (await RoundTripAsync(new Envelope<Reply>("none"))).Body.Value.ShouldBe("none");
    }

    [Fact]
    public async Task Union_WithACaseThatLosesData_Throws() =>
        await ShouldLoseAsync<Reply>(new Hider { Name = "hidden" }, nameof(Hider));

    [Fact]
    public async Task Union_WhoseCasesLookAlike_Throws()
    {
        await ShouldLoseAsync<Payment>(new Charge(12), "case Charge");
        await ShouldLoseAsync(new Envelope<Payment>(new Refund("broken")), "case Refund");
        await ShouldLoseAsync<Payment>(new Charge(13), nameof(JsonUnionTypeStructuralClassifier));

        (await RoundTripAsync<Payment>("cash")).Value.ShouldBe("cash");
    }

    [Fact]
    public async Task Union_WithAClassifier_IsReadBack()
    {
        (await RoundTripAsync<ClassifiedPayment>(new Charge(12))).Value.ShouldBe(new Charge(12));
        (await RoundTripAsync<ClassifiedPayment>(new Refund("broken"))).Value.ShouldBe(new Refund("broken"));
    }

    [Fact]
    public async Task Union_WhoseClassifierSelectsAnotherCase_Throws() =>
        await ShouldLoseAsync<MisreadPayment>(new Refund("broken"), "case Refund");

    [Fact]
    public async Task Union_WithAMisreadValueAfterAReadableOne_Throws()
    {
        (await RoundTripAsync<Shipment>(new Parcel("a", "post"))).Value.ShouldBe(new Parcel("a", "post"));

        await ShouldLoseAsync<Shipment>(new Parcel("a", null), "case Parcel as Letter");
    }

    [Fact]
    public async Task Union_ThatContainsItself_ReportsTheCycle()
    {
        Link link = new();
        link.Next = link;

        await Should.ThrowAsync<JsonException>(() => WriteAsync(link.Next));
    }

    [Fact]
    public async Task ClosedType_WithInferredNames_IsStoredWithItsName()
    {
        (await WriteAsync(new Opened(3))).ShouldBe("""{"$type":"Opened","gate":3}""");
        (await RoundTripAsync<GateEvent>(new Opened(3))).ShouldBe(new Opened(3));
    }

    [Fact]
    public async Task Value_DeclaredAsAnInterface_IsStoredAsItsOwnTypeOrThrows()
    {
        (await WriteAsync<IHas>(new TwoValues(4, "o"))).ShouldBe("""{"v":4,"other":"o"}""");
        (await WriteAsync<IHas>(new ExplicitAndMore("o"))).ShouldBe("""{"other":"o"}""");
        (await WriteAsync<IDescribed>(new Described(1))).ShouldBe("""{"z":1}""");

        await ShouldLoseAsync<IHas>(new Explicit(3), "no public members");
    }

    [Fact]
    public async Task Member_ThatHidesAnotherValue_Throws()
    {
        Hider hider = new() { Name = "new" };
        ((Animal)hider).Name = "old";

        await ShouldLoseAsync<Animal>(hider, "Hider.Name hides Animal.Name");
        await ShouldLoseAsync(new Envelope<Hider>(hider), "Hider.Name hides Animal.Name");
        await ShouldLoseAsync(new Envelope<Animal>(new Proxy { Name = "n" }), "JsonDerivedType(typeof(Proxy)");
    }

    [Fact]
    public async Task Value_WhosePropertiesOnlyDescribeIt_Throws()
    {
        await ShouldLoseAsync(BigInteger.Pow(10, 30), "BigInteger");
        await ShouldLoseAsync(new Envelope<BigInteger>(12), "JsonConverter");
        await ShouldLoseAsync(new Envelope<BigInteger?>(12), "JsonConverter");
        await ShouldLoseAsync(new StringBuilder("text"), "StringBuilder");
    }

    [Fact]
    public async Task Collection_WithMoreThanItems_Throws()
    {
        await ShouldLoseAsync(new Page { 1 }, "member Next");
        await ShouldLoseAsync(new Envelope<List<int>>(new Page { 1 }), "member Next");
        await ShouldLoseAsync(new Cart("c"), "member Customer");
        await ShouldLoseAsync(new Labels(), "member Owner");
        await ShouldLoseAsync(Enumerable.Range(1, 3).ToLookup(static number => number % 2), "ToDictionary");
        await ShouldLoseAsync<object>(Enumerable.Range(1, 3).GroupBy(static number => number % 2), "ToDictionary");
        await ShouldLoseAsync(new NameValueCollection { ["a"] = "b" }, "without its values");
    }

    [Fact]
    public async Task Collection_WithOnlyItems_IsStored()
    {
        (await WriteAsync(new Totalled { 1, 2 })).ShouldBe("[1,2]");
        (await WriteAsync<IEnumerable<int>>(new Wrapper([1, 2]))).ShouldBe("[1,2]");
        (await WriteAsync(ImmutableArray.Create(1, 2))).ShouldBe("[1,2]");
        (await WriteAsync(CountTo(2))).ShouldBe("[1,2]");
        (await WriteAsync<IEnumerable<int>>(CountTo(2).GroupBy(static _ => 0).Single())).ShouldBe("[1,2]");

        static IEnumerable<int> CountTo(int last)
        {
            for (int number = 1; number <= last; number++)
            {
                yield return number;
            }
        }
    }

    [Fact]
    public async Task Members_WithoutAPublicSetter_AreReadBack()
    {
        Guarded read = await RoundTripAsync(Guarded.Of(7));

        (read.Private, read.GetOnly, read.Field).ShouldBe((7, 7, 7));
        read.Items.ShouldBe([0, 7]);
        (await _values.ReadAsync<Guarded>("""{"part":{"v":1},"private":2}""")).Private.ShouldBe(2);
    }

    [Fact]
    public async Task Field_WithTheNameOfAProperty_IsStoredOnce()
    {
        const string Json = """{"name":"x","age":3}""";
        Twin twin = new() { name = "x", age = 3 };

        (await WriteAsync(twin)).ShouldBe(Json);
        (await WriteAsync<object>(twin)).ShouldBe(Json);
        (await WriteAsync(new Envelope<Twin>(twin))).ShouldBe($$"""{"body":{{Json}}}""");
        (Twin read, int number) = await RoundTripAsync((twin, 1));
        (read.Name, read.age, number).ShouldBe(("x", 3, 1));
        (await RoundTripAsync<INamed>(new NamedTwin { name = "x" })).ShouldBeOfType<NamedTwin>().Name.ShouldBe("x");
    }

    [Fact]
    public async Task Field_ThatHoldsNoData_IsOmitted()
    {
        using SemaphoreSlim gate = new(1);
        Job job = new() { Id = 1, Gate = gate, Callbacks = [static () => { }], Tries = 2 };

        (await WriteAsync(job)).ShouldBe("""{"id":1,"tries":2}""");
        (await RoundTripAsync(job)).Tries.ShouldBe(2);
    }

    private Task<string> WriteAsync<T>(T value) => _values.WriteAsync(value);

    private Task<T> RoundTripAsync<T>(T value) => _values.RoundTripAsync(value);

    private async Task ShouldLoseAsync<T>(T value, string term) =>
        (await Should.ThrowAsync<InvalidOperationException>(() => WriteAsync(value))).Message.ShouldContain(term);

    public sealed class Reflected() : JsonValueTests(null);

    public sealed class Generated() : JsonValueTests(ValueJson.Default);

    [JsonDerivedType(typeof(Paid), "paid")]
    [JsonDerivedType(typeof(Nameless))]
    private record OrderEvent;

    private record Paid(int Amount) : OrderEvent;

    private sealed record PaidMore(int Amount, string More) : Paid(Amount);

    private sealed record Unlisted(int Z) : OrderEvent;

    private sealed record Nameless(int Z) : OrderEvent;

    [JsonPolymorphic(UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType)]
    [JsonDerivedType(typeof(Tolerant), "base")]
    private record Tolerant;

    private sealed record Tolerated(int Z) : Tolerant;

    private sealed record Envelope<T>(T Body);

    private union Reply(string, Animal);

    private union Payment(string, Charge, Refund);

    [JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))]
    private union ClassifiedPayment(Charge, Refund);

    [JsonUnion(TypeClassifier = typeof(ChargeClassifier))]
    private union MisreadPayment(Charge, Refund);

    private sealed class ChargeClassifier : JsonTypeClassifierFactory
    {
        public override bool CanClassify(JsonTypeClassifierContext context) => true;

        public override JsonTypeClassifier CreateJsonClassifier(JsonTypeClassifierContext context, JsonSerializerOptions options) =>
            static (ref _) => typeof(Charge);
    }

    private sealed record Charge(int Amount);

    private sealed record Refund(string Reason);

    [JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))]
    private union Shipment(Letter, Parcel);

    private sealed record Letter(string Name, int Pages);

    private sealed record Parcel(
        string Name,
        [property: JsonRequired, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Carrier);

    private union Chain(string, Link);

    private sealed class Link
    {
        public Chain Next { get; set; }
    }

    [JsonPolymorphic(InferClosedTypePolymorphism = true)]
    private closed record GateEvent;

    private sealed record Opened(int Gate) : GateEvent;

    private sealed record Described(int Z) : IDescribed;

    private sealed class Explicit(int value) : IHas
    {
        int IHas.V => value;
    }

    private sealed record ExplicitAndMore(string Other) : IHas
    {
        int IHas.V => 3;
    }

    private sealed record TwoValues(int V, string Other) : IHas
    {
        int IHas.V => 3;
    }

    private class Animal
    {
        public virtual string? Name { get; set; }
    }

    private sealed class Hider : Animal
    {
        public new string? Name { get; set; }
    }

    private sealed class Proxy : Animal
    {
        public override string? Name { get; set; }
    }

    private sealed class Page : List<int>
    {
        public string Next { get; set; } = "cursor";
    }

    private sealed class Labels : Dictionary<string, string>
    {
        public string Owner { get; } = "owner";
    }

    private sealed class Totalled : List<int>
    {
        public int Total => this.Sum();

        [JsonIgnore]
        public string? Note { get; set; }
    }

    private class Wrapper(List<int> items) : IEnumerable<int>
    {
        public List<int> Items => items;

        public IEnumerator<int> GetEnumerator() => items.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    private sealed class Cart(string customer) : Wrapper([1])
    {
        public string Customer => customer;
    }

    private sealed class Guarded
    {
        public readonly int Field;

        public Guarded()
        {
        }

        private Guarded(int value)
        {
            Field = value;
            GetOnly = value;
        }

        public int Private { get; private set; }

        public int GetOnly { get; }

        public List<int> Items { get; } = [0];

        // It cannot be deserialized, so reading must skip it.
        public IHas? Part { get; }

        public static Guarded Of(int value) => new(value) { Private = value, Items = { value } };
    }

    private sealed class NamedTwin : Twin, INamed;

    private class Twin
    {
        public string? name;
        public int age;

        public string? Name => name;
    }

    private sealed class Job
    {
        public SemaphoreSlim? Gate;
        public List<Action>? Callbacks;
        public int Tries;

        public int Id { get; set; }
    }

    [JsonSerializable(typeof(OrderEvent))]
    [JsonSerializable(typeof(Unlisted))]
    [JsonSerializable(typeof(IHas))]
    [JsonSerializable(typeof(IDescribed))]
    [JsonSerializable(typeof(Explicit))]
    [JsonSerializable(typeof(ExplicitAndMore))]
    [JsonSerializable(typeof(TwoValues))]
    [JsonSerializable(typeof(Envelope<Animal>))]
    [JsonSerializable(typeof(Envelope<BigInteger?>))]
    [JsonSerializable(typeof(Envelope<List<int>>))]
    [JsonSerializable(typeof(Envelope<Reply>))]
    [JsonSerializable(typeof(ClassifiedPayment))]
    [JsonSerializable(typeof(MisreadPayment))]
    [JsonSerializable(typeof(Shipment))]
    [JsonSerializable(typeof(Chain))]
    [JsonSerializable(typeof(GateEvent))]
    [JsonSerializable(typeof(Hider))]
    [JsonSerializable(typeof(Proxy))]
    [JsonSerializable(typeof(Page))]
    [JsonSerializable(typeof(Cart))]
    [JsonSerializable(typeof(Guarded))]
    [JsonSerializable(typeof(Twin))]
    [JsonSerializable(typeof(Job))]
    private sealed partial class ValueJson : JsonSerializerContext;
}
