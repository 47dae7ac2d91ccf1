using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Client.Tests;

/// <summary>A record is read only as the type that it names. Each test runs with reflection and with generated metadata.</summary>
public abstract partial class TypeNameTests(JsonSerializerContext? context)
{
    private const string Header = RecordTypeNameAttribute.Header;

    private readonly JsonValues _values = new(context);

    [Fact]
    public async Task Header_OfEachKindOfValue_HasTheNameWithoutANamespace()
    {
        (await NameAsync(new Charge(1))).ShouldBe("TypeNameTests+Charge");
        (await NameAsync<object>(new Charge(1))).ShouldBe("TypeNameTests+Charge");
        (await NameAsync(new Payment(1))).ShouldBe("Debit");
        (await NameAsync(new Envelope<Payment>(new(1)))).ShouldBe("TypeNameTests+Envelope<Debit>");
        (await NameAsync<List<Charge>>([])).ShouldBe("TypeNameTests+Charge[]");
        (await NameAsync<Charge[]>([])).ShouldBe("TypeNameTests+Charge[]");
        (await NameAsync(new { Amount = 1 })).ShouldBeNull();
        (await NameAsync(7)).ShouldBeNull();
        (await NameAsync(JsonElement.Parse("{}"))).ShouldBe("copied");
    }

    [Fact]
    public async Task Record_OfAnotherType_IsUnknown()
    {
        await ShouldBeUnknownAsync<Refund, Charge>(new(1), "Refund");
        await ShouldBeUnknownAsync<Refund[], List<Charge>>([new(1)], "Refund[]");
        await ShouldBeUnknownAsync<Envelope<Refund>, Envelope<Charge>>(new(new(1)), "Envelope<Refund>");
        await ShouldBeUnknownAsync<Movement, Charge>(new Deposit(1), "Deposit");
    }

    [Fact]
    public async Task Record_WithADeclaredNameOrWithoutOne_IsRead()
    {
        (await _values.SendAsync<Charge, Payment>(new(1))).ShouldBe(new Payment(1));
        (await _values.ReadAsync<Payment>("""{"amount":1}""", new() { [Header] = "Payment" })).ShouldBe(new Payment(1));
        (await _values.ReadAsync<Charge>("""{"amount":1}""")).ShouldBe(new Charge(1));
        (await _values.SendAsync<Refund, JsonElement>(new(1))).GetProperty("amount").GetInt32().ShouldBe(1);
    }

    [Fact]
    public async Task ClosedType_WithoutNamesOfItsOwn_NamesItsCases()
    {
        (await _values.WriteAsync(new Withdrawal(4))).ShouldBe("""{"$type":"Payout","amount":4}""");
        (await _values.RoundTripAsync(new Envelope<Movement>(new Deposit(4)))).Body.ShouldBe(new Deposit(4));
        (await _values.ReadAsync<Movement>("""{"$type":"Withdrawal","amount":4}""")).ShouldBe(new Withdrawal(4));
        (await _values.ReadAsync<Deposit>("""{"amount":4}""")).ShouldBe(new Deposit(4));

        UnhandledTypeException other =
            await Should.ThrowAsync<UnhandledTypeException>(() => _values.SendAsync<Movement, Deposit>(new Withdrawal(4)));
        other.UnknownName.ShouldBeNull();
    }

    [Fact]
    public async Task Class_WithTheNameOfOneInAnotherClass_IsAnotherType()
    {
        await ShouldBeUnknownAsync<Orders.Created, Users.Created>(new(1), "Orders+Created");
        await ShouldBeUnknownAsync<Ticket, Account>(new Ticket.Opened(), "Opened");

        (await _values.ReadAsync<Users.Created>("""{"user":1}""", new() { [Header] = "Created" })).User.ShouldBe(1);
    }

    [Fact]
    public async Task ClosedType_ThatIsGeneric_NamesItsCases()
    {
        (await _values.RoundTripAsync<Result<int>>(new Good<int>(1))).ShouldBe(new Good<int>(1));
        (await _values.RoundTripAsync(new Envelope<Result<int>>(new Bad<int>("no")))).Body.ShouldBe(new Bad<int>("no"));
    }

    [Fact]
    public async Task Discriminator_ThatIsUnknown_IsNotReplacedByTheNameOfAListedClass()
    {
        RecordHeaders headers = new() { [Header] = "Deposit" };

        await Should.ThrowAsync<UnhandledTypeException>(() => _values.ReadAsync<Movement>("""{"$type":"deposit.v2"}""", headers));
    }

    private async Task<string?> NameAsync<T>(T value)
    {
        RecordHeaders headers = new() { [Header] = "copied" };
        await _values.WriteAsync(value, headers);
        return headers[Header];
    }

    private async Task ShouldBeUnknownAsync<TSent, TRead>(TSent value, string name) =>
        (await Should.ThrowAsync<UnhandledTypeException>(() => _values.SendAsync<TSent, TRead>(value)))
            .UnknownName!.Replace("TypeNameTests+", "", StringComparison.Ordinal).ShouldBe(name);

    public sealed class Reflected() : TypeNameTests(null);

    public sealed class Generated() : TypeNameTests(NameJson.Default);

    private sealed record Charge(int Amount);

    private sealed record Refund(int Amount);

    [RecordTypeName("Debit", "Charge")]
    private sealed record Payment(int Amount);

    private sealed record Envelope<T>(T Body);

    private closed record Movement;

    private sealed record Deposit(int Amount) : Movement;

    private closed record Outflow : Movement;

    [RecordTypeName("Payout")]
    private sealed record Withdrawal(int Amount) : Outflow;

    private closed record Result<T>;

    private sealed record Good<T>(T Value) : Result<T>;

    private sealed record Bad<T>(string Reason) : Result<T>;

    private closed record Ticket
    {
        public sealed record Opened : Ticket;
    }

    private closed record Account
    {
        public sealed record Opened : Account;
    }

    private static class Orders
    {
        public sealed record Created(int Order);
    }

    private static class Users
    {
        public sealed record Created(int User);
    }

    [JsonSerializable(typeof(Charge[]))]
    [JsonSerializable(typeof(Refund))]
    [JsonSerializable(typeof(Payment))]
    [JsonSerializable(typeof(Envelope<Movement>))]
    [JsonSerializable(typeof(Deposit))]
    [JsonSerializable(typeof(Withdrawal))]
    private sealed partial class NameJson : JsonSerializerContext;
}
