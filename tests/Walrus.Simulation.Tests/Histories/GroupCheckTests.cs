using Walrus.Testing.Histories;

namespace Walrus.Simulation.Tests.Histories;

/// <summary>Consumer groups in histories of a few operations: what may happen, and each fault that must be found.</summary>
public sealed class GroupCheckTests
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);
    private static readonly TimeSpan Short = TimeSpan.FromTicks(1);

    private readonly HistoryRecorder _recorder = new("events", 1, new TickingTime());

    public GroupCheckTests()
    {
        for (int i = 0; i < 4; i++)
        {
            _recorder.Append("w", Value(i)).Appended();
        }
    }

    [Fact]
    public void Group_ThatGivesInOrderAndAgainWhatWasGivenBackOrExpired_IsRight()
    {
        Receive(Long, 0, 1);
        Settle(0, isAcknowledgement: true);
        Settle(1, isAcknowledgement: false);
        Receive(Short, (1, 2), (2, 1));
        Receive(Short, (2, 2));
        _recorder.Receive("c", "g", 8, null).Received([Entry(3, 1)]);
        _recorder.Receive("c", "g", 8, Long).Received([]);
        Verify();
    }

    [Fact]
    public void Group_WhoseOwnerChanged_MayGiveAgainWhatIsWithConsumers()
    {
        Receive(Long, 0, 1);
        Receive(Long, 0, 1);
        Verify();
    }

    [Fact]
    public void Entry_GivenAgainAfterItsAcknowledgement_IsFound()
    {
        Receive(Long, 0);
        Settle(0, isAcknowledgement: true);
        Receive(Long, 0);
        Verify(Breach.DeliveredAgain);
    }

    [Fact]
    public void Entry_GivenAgainWhileItsAcknowledgementIsUnderWay_IsRight()
    {
        Receive(Long, 0);
        Invocation acknowledgement = _recorder.Settle("c", "g", Entry(0, 1), isAcknowledgement: true);
        Receive(Long, 0);
        acknowledgement.Settled();
        Verify();
    }

    [Fact]
    public void Entry_TakenForGoodTwice_IsFound()
    {
        _recorder.Receive("c", "g", 8, null).Received([Entry(0, 1)]);
        _recorder.Receive("d", "g", 8, null).Received([Entry(0, 1)]);
        Verify(Breach.DeliveredAgain);
    }

    [Fact]
    public void Entry_CountedOnWhileItIsAnothers_IsFound()
    {
        Receive(Long, (0, 1));
        Receive(Long, (0, 2));
        Verify(Breach.DeliveredTooSoon);
    }

    [Fact]
    public void Entry_PassedOver_NeedsAQuestionThatMayHaveTakenIt()
    {
        Invocation lost = _recorder.Receive("c", "g", 1, Long);
        Receive(Long, 1);
        lost.Unknown();
        Verify();
        Receive(Long, 3);
        Verify(Breach.PassedOver);
    }

    [Fact]
    public void Entry_PassedOver_MayHaveGoneToTheLostAnswerOfARepeatedQuestion()
    {
        _recorder.Receive("c", "g", 1, Long).Received([Entry(1, 1)], mayBeRepeated: true);
        Verify();
        Receive(Long, 3);
        Verify(Breach.PassedOver);
    }

    [Fact]
    public void Entry_AtAnotherPlace_OrOfNobody_IsFound()
    {
        _recorder.Receive("c", "g", 8, Long).Received([new GivenEntry(0, 0, 1, Value(1)), new GivenEntry(0, 1, 1, "nobody's")]);
        Verify(Breach.Differs, Breach.Invented);
    }

    [Fact]
    public void Nothing_SaidWhileAnEntryWaits_IsFound()
    {
        Receive(Long, 0, 1, 2);
        _recorder.Receive("c", "g", 8, Long).Received([]);
        Verify(Breach.EmptyUnjustified);
    }

    [Fact]
    public void Groups_DoNotKnowOfOneAnother()
    {
        Receive(Long, 0);
        Settle(0, isAcknowledgement: true);
        _recorder.Receive("c", "other", 8, Long).Received([Entry(0, 1)]);
        Verify();
    }

    private static string Value(int offset) => $"entry {offset}";

    private static GivenEntry Entry(int offset, int count) => new(0, offset, count, Value(offset));

    private void Receive(TimeSpan visibility, params IReadOnlyList<int> offsets) =>
        _recorder.Receive("c", "g", 8, visibility).Received([.. offsets.Select(offset => Entry(offset, 1))]);

    private void Receive(TimeSpan visibility, params IReadOnlyList<(int Offset, int Count)> entries) =>
        _recorder.Receive("c", "g", 8, visibility).Received([.. entries.Select(entry => Entry(entry.Offset, entry.Count))]);

    private void Settle(int offset, bool isAcknowledgement) => _recorder.Settle("c", "g", Entry(offset, 1), isAcknowledgement).Settled();

    private void Verify(params Breach[] breaches)
    {
        _recorder.Read("r", 0, 0).Found([.. Enumerable.Range(0, 4).Select(Value)], saidEnd: true);
        HistoryChecker.Check(_recorder.Snapshot()).Select(contradiction => contradiction.Breach).Distinct().Order()
            .ShouldBe(breaches.Order());
    }
}
