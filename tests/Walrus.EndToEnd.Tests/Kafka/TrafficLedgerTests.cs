using Walrus.EndToEnd.Tests.Kafka.Traffic;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>The judge of the long runs finds what it is there for.</summary>
public sealed class TrafficLedgerTests
{
    [Theory]
    [InlineData(2, 1, "offset 2 holds entry 1")]
    [InlineData(2, 3, "offset 2 holds entry 3")]
    [InlineData(3, 3, "went to offset 3 in place of 2")]
    [InlineData(0, 0, "went to offset 0 in place of 2")]
    public void Read_OfAnEntryThatIsNotTheNext_IsAFault(long offset, long number, string words)
    {
        TrafficLedger ledger = AfterTwoEntries();
        ledger.Read(0, offset, number, default, default);
        ledger.Faults.ShouldHaveSingleItem().ShouldEndWith(words);
    }

    [Fact]
    public void Read_AgainAfterANewAssignment_IsOnlyCounted()
    {
        TrafficLedger ledger = AfterTwoEntries();
        ledger.Assigned(0, "a", [0]);
        ledger.Read(0, 1, 1, default, default);
        (ledger.Faults.Count, ledger.Figures.ReadAgain, ledger.Figures.ReadGap).ShouldBe((0, 1, TimeSpan.FromSeconds(4)));
    }

    [Fact]
    public void Assigned_UnderAnotherId_IsAFaultUnlessTheMemberLeft()
    {
        TrafficLedger ledger = AfterTwoEntries();
        ledger.Left(0);
        ledger.Assigned(0, "b", [0]);
        ledger.Assigned(0, "c", [0]);
        ledger.Faults.ShouldBe(["the group lost member b, which is back as c"]);
    }

    private static TrafficLedger AfterTwoEntries()
    {
        TrafficLedger ledger = new();
        ledger.Assigned(0, "a", [0]);
        ledger.Read(0, 0, 0, default, TimeSpan.FromSeconds(1));
        ledger.Read(0, 1, 1, default, TimeSpan.FromSeconds(5));
        return ledger;
    }
}
