using Walrus.Cluster.Replication.Producers;
using Walrus.Testing;

namespace Walrus.Cluster.Tests.Producers;

/// <summary>What a leader does with batches that come again while they are on their way.</summary>
public sealed class LeaderSequencesTests : IDisposable
{
    private static readonly ProducerStamp First = new(new ProducerId(1), new ProducerEpoch(0), SequenceNumber.First);
    private static readonly ProducerStamp Second = First with { First = new SequenceNumber(3) };
    private static readonly ProducerStamp Third = First with { First = new SequenceNumber(6) };

    private readonly ManualTime _time = new();
    private readonly ProducerMeter _meter = new(new NodeMeters(new NodeId(1)));
    private readonly LeaderSequences _sequences;
    private readonly List<ProducerStamp> _appended = [];

    public LeaderSequencesTests() => _sequences = new LeaderSequences(new ProducerTable(), new ReplicaProducers(_time), _meter, _time);

    public void Dispose() => _meter.Dispose();

    /// <summary>
    /// The wall clock says that the first have been silent for long, and others need places: a retry is known all the same.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void Decide_AgainOfABatchAfterTheWallClockStepped_KnowsItHoweverManyOthersCame(int days)
    {
        Store(First);
        _time.JumpWallClock(TimeSpan.FromDays(days));
        for (int producer = 2; producer <= 5 * ProducerTable.ProducersKeptSilentMax; producer++)
        {
            Store(First with { Id = new ProducerId(producer) });
        }

        Decide(First).Verdict.ShouldBe(SequenceVerdict.Duplicate);

        void Store(ProducerStamp stamp)
        {
            (SequenceVerdict verdict, TaskCompletionSource<AppendOutcome>? own, _) = Decide(stamp);
            verdict.ShouldBe(SequenceVerdict.Append);
            _sequences.Stored(new(stamp, 3), new Offset(3 * stamp.Id.Value));
            _sequences.Finish(new(stamp, 3), own!, new AppendOutcome(AppendStatus.Acknowledged, new Offset(3 * stamp.Id.Value)));
        }
    }

    /// <summary>
    /// The disk was full for the first one only (docs/internals/decisions/0010). The client sends both again, perhaps before the second is
    /// in the log: the first must not be stored behind it.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Decide_AgainOfABatchThatGotInAlthoughTheOneBeforeItFailed_AppendsNeitherAgain(bool isOnItsWay)
    {
        (_, TaskCompletionSource<AppendOutcome>? first, _) = Decide(First);
        (_, TaskCompletionSource<AppendOutcome>? second, _) = Decide(Second);
        _sequences.Failed(new(First, 3));
        _sequences.Finish(new(First, 3), first!, new AppendOutcome(AppendStatus.Failed));

        Task<AppendOutcome>? end = null;
        if (isOnItsWay)
        {
            Decide(First).ShouldBe((SequenceVerdict.UnderWay, null, null), "nobody can tell yet what comes next");
            end = Decide(Second).End.ShouldNotBeNull();
        }

        _sequences.Stored(new(Second, 3), new Offset(10));
        _sequences.Finish(new(Second, 3), second!, new AppendOutcome(AppendStatus.Acknowledged, new Offset(10)));

        Decide(First).Verdict.ShouldBe(SequenceVerdict.OutOfOrder);
        Decide(Second).Verdict.ShouldBe(SequenceVerdict.Duplicate);
        Decide(Third).Verdict.ShouldBe(SequenceVerdict.Append);
        _appended.ShouldBe([First, Second, Third]);
        if (end is not null)
        {
            (await end).Offset.ShouldBe(new Offset(10));
        }
    }

    [Fact]
    public void Decide_AgainOfBatchesThatFailedTogether_AppendsThemInOrder()
    {
        (_, TaskCompletionSource<AppendOutcome>? first, _) = Decide(First);
        (_, TaskCompletionSource<AppendOutcome>? second, _) = Decide(Second);
        _sequences.Failed(new(First, 3));
        _sequences.Finish(new(First, 3), first!, new AppendOutcome(AppendStatus.Failed));
        _sequences.Failed(new(Second, 3));
        _sequences.Finish(new(Second, 3), second!, new AppendOutcome(AppendStatus.Failed));

        Decide(First).Verdict.ShouldBe(SequenceVerdict.Append);
        Decide(Second).Verdict.ShouldBe(SequenceVerdict.Append);
        _appended.ShouldBe([First, Second, First, Second]);
    }

    [Theory]
    [InlineData(true, 5)]
    [InlineData(false, 8)]
    public void StableEnd_AfterAFailedTransactionalWrite_StopsBeforeItIfItMayBeStored(bool mayBeStored, long expected)
    {
        ProducerBatch batch = new(First, 3) { IsTransactional = true };
        _sequences.Decide(batch, new SequenceContext(true, 1) { LogEnd = new Offset(5) }, First, _appended.Add, out _, out _);

        _sequences.Failed(batch, mayBeStored);

        _sequences.FindStableEnd(new Offset(8)).Value.ShouldBe(expected);
    }

    private (SequenceVerdict Verdict, TaskCompletionSource<AppendOutcome>? Own, Task<AppendOutcome>? End) Decide(ProducerStamp stamp)
    {
        SequenceVerdict verdict = _sequences.Decide(
            new ProducerBatch(stamp, 3),
            default,
            stamp,
            _appended.Add,
            out TaskCompletionSource<AppendOutcome>? own,
            out Task<AppendOutcome>? end).Verdict;
        return (verdict, own, end);
    }
}
