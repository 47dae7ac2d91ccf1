using Walrus.Broker.Security;
using Walrus.Security;
using Walrus.Testing;

namespace Walrus.Node.Tests.Access;

/// <summary>Users that send or are sent more than they may, while the clock stands still.</summary>
public sealed class QuotaTrackerTests
{
    private const int BytesMax = 1_000;

    private readonly ManualTime _time = new();
    private readonly QuotaTracker _rates;

    public QuotaTrackerTests()
    {
        AccessTable table = AccessTable.Empty with
        {
            Users = AccessTable.Empty.Users.Add("busy", new User("busy") { SentBytesMax = BytesMax, ReceivedBytesMax = BytesMax })
                .Add("other", new User("other")),
        };
        _rates = new QuotaTracker(() => table, _time);
    }

    [Fact]
    public async Task User_ThatSendsMoreThanItMay_WaitsOnAllItsConnections_AndOthersDoNot()
    {
        (ClientSession first, ClientSession second, ClientSession other) = (Of("busy"), Of("busy"), Of("other"));
        _rates.Record(first, QuotaKind.Produce, BytesMax).ShouldBe(TimeSpan.Zero);
        _rates.Record(first, QuotaKind.Produce, BytesMax).ShouldBe(TimeSpan.FromSeconds(1));
        Task waits = _rates.WaitAsync(first, QuotaKind.Produce, CancellationToken.None).AsTask();
        Task waitsToo = _rates.WaitAsync(second, QuotaKind.Produce, CancellationToken.None).AsTask();
        (waits.IsCompleted, waitsToo.IsCompleted).ShouldBe((false, false));
        _rates.Record(other, QuotaKind.Produce, 1_000 * BytesMax).ShouldBe(TimeSpan.Zero);

        for (int tick = 0; tick < 5; tick++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        await Task.WhenAll(waits, waitsToo).WaitAsync(Wait.Timeout);
    }

    [Fact]
    public void User_ThatIsSentMoreThanItMay_WaitsBeforeItsNextFetchOnly()
    {
        ClientSession session = Of("busy");
        _rates.Record(session, QuotaKind.Fetch, 3 * BytesMax).ShouldBe(TimeSpan.FromSeconds(2));
        _rates.WaitAsync(session, QuotaKind.Fetch, CancellationToken.None).AsTask().IsCompleted.ShouldBeFalse();
        _rates.WaitAsync(session, QuotaKind.Produce, CancellationToken.None).AsTask().IsCompleted.ShouldBeTrue();
    }

    [Fact]
    public void Decision_MadeBefore_AllocatesNothing()
    {
        AccessTable table = AccessTable.Empty with
        {
            Grants = [new Grant("busy", Grant.Any, ResourceKind.Topic, "orders", NamePattern.Literal, Operation.Write, IsDenied: false)],
        };
        ClientSession session = Of("busy");
        session.May(table, Operation.Write, ResourceKind.Topic, "orders").ShouldBeTrue();
        session.May(table, Operation.Read, ResourceKind.Topic, "orders").ShouldBeFalse();

        _ = AskAgain(); // The runtime compiles it meanwhile.
        AskAgain().ShouldBeLessThan(1, "bytes for each decision");

        double AskAgain()
        {
            const int Times = 10_000;
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int i = 0; i < Times; i++)
            {
                _ = session.May(table, Operation.Write, ResourceKind.Topic, "orders")
                    ^ session.May(table, Operation.Read, ResourceKind.Topic, "orders");
            }

            return (GC.GetAllocatedBytesForCurrentThread() - before) / (double)Times;
        }
    }

    private static ClientSession Of(string user)
    {
        ClientSession session = new("10.0.0.1", isSecure: true);
        session.Enter(user);
        return session;
    }
}
