using Walrus.Kafka.Transactions;
using Walrus.Testing;

namespace Walrus.Kafka.Tests.Transactions;

/// <summary>A job with a new transactional ID for each subtask and checkpoint, on one of a node's 16 coordinators.</summary>
public sealed class ShortLivedIdTests
{
    private const int Coordinators = 16;

    /// <summary>The transactions' share of a 768 MiB heap.</summary>
    private const long NodeLimit = (384L << 20) * 15 / 100;

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly TestCoordinator<TransactionTable> _coordinator;
    private long _limit = NodeLimit;
    private long _producers;

    public ShortLivedIdTests() => _coordinator = new(() => new(static () => 0)
    {
        TimeoutMax = TimeSpan.FromDays(1),
        IsShortOfMemory = () => NodeBytes > _limit / 2,
        MayGrow = (bytes, ownerBytes, isTransient) =>
            isTransient || NodeBytes + bytes <= _limit - Math.Min(_limit / 3, 16 * (ownerBytes + bytes)),
    });

    private long NodeBytes => Coordinators * _coordinator.Table.Bytes;

    [Fact]
    public void EightSubtasks_ForThreeWeeks_StayAtHalfOfTheLimitAndExpireOnlyTheirOwnIds()
    {
        TimeSpan interval = TimeSpan.FromSeconds(10) * Coordinators / 8;
        int perDay = (int)(TimeSpan.FromDays(1) / interval);
        ProducerIdentity weekly = Initialize("weekly-report-1", TimeSpan.FromMinutes(1)).Producer;
        for (int day = 1; day <= 21; day++)
        {
            for (int number = (day - 1) * perDay; number < day * perDay; number++)
            {
                Commit($"clicks-job-{number % 8}-{number}", Hour).ShouldBe(KafkaError.None);
                _coordinator.Pass(interval);
            }

            _coordinator.FailOver();
            NodeBytes.ShouldBeLessThan(NodeLimit * 51 / 100);
            _coordinator.Log.Sum(static record => record.Length).ShouldBeLessThan(650_000);
            _coordinator.Table.Find($"clicks-job-0-{(day - 1) * perDay}").ShouldNotBeNull("a day's IDs fit");
            if (day % 6 == 0)
            {
                Commit("weekly-report-1", weekly).ShouldBe(KafkaError.None);
            }
        }
    }

    [Theory]
    [InlineData("clicks-job-3-{0}")]
    [InlineData("clicks-job-{0:x8}")]
    public void Ids_WithinTheirTimeout_AreKeptAndLeaveRoomForOtherApplications(string format)
    {
        _limit = NodeLimit / 10;
        int count = 0;
        while (Commit(IdOf(count), Hour) == KafkaError.None)
        {
            count++;
        }

        _coordinator.Pass(Hour);
        _coordinator.FailOver();

        Commit(IdOf(count), Hour).ShouldBe(KafkaError.PolicyViolation);
        Enumerable.Range(0, 100).ShouldAllBe(number => Commit($"billing-{number}", Hour) == KafkaError.None);
        _coordinator.Table.All.Count().ShouldBe(count + 100);
        _coordinator.Pass(TimeSpan.FromMinutes(12));
        Commit(IdOf(count), Hour).ShouldBe(KafkaError.None);

        string IdOf(int number) => string.Format(null, format, ((uint)number * 0x9E3779B1) | 1);
    }

    [Fact]
    public void Id_ThatExpiredEarly_RejectsItsProducer_AndOpenTransactionsStay()
    {
        ProducerIdentity open = Initialize("job-0", TimeSpan.FromDays(1)).Producer;
        Add("job-0", open);
        ProducerIdentity finished = Initialize("job-1", Hour).Producer;
        Commit("job-1", finished);
        Enumerable.Range(2, 100).ShouldAllBe(number => Commit($"job-{number}", Hour) == KafkaError.None);
        _coordinator.Pass(2 * Hour);

        _limit = NodeBytes * 19 / 10;
        Initialize("job-200", Hour).Error.ShouldBe(KafkaError.None);
        _coordinator.FailOver();

        Add("job-1", finished).ShouldBe(KafkaError.InvalidProducerIdMapping);
        _coordinator.Request((table, now, effects) => table.Verify("job-1", finished, new(TopicId.First, 0), new(now, effects)))
            .Error.ShouldBe(KafkaError.InvalidProducerIdMapping);
        _coordinator.Table.Unfinished.ShouldHaveSingleItem().Producer.ShouldBe(open);
    }

    [Fact]
    public void Estimate_OfFinishedIds_IsNearTheirHeapUse()
    {
        for (int number = 0; number < 1_500; number++)
        {
            Commit($"clicks-job-{number % 8}-{number}", Hour);
            _coordinator.Pass(TimeSpan.FromSeconds(1));
        }

        ((double)HeapSize.Of(_coordinator.Table) / _coordinator.Table.Bytes).ShouldBeInRange(0.9, 1.1);
        (_coordinator.Table.Bytes / 1_500).ShouldBeLessThanOrEqualTo(300);
    }

    private TransactionResult Initialize(string id, TimeSpan timeout) => _coordinator.Request((table, now, effects) =>
        table.Initialize(id, timeout, ProducerIdentity.None, new(now, effects, UnusedId: ++_producers)));

    private KafkaError Add(string id, ProducerIdentity producer) =>
        _coordinator.Request((table, now, effects) => table.Add(id, producer, [new(TopicId.First, 0)], new(now, effects))).Error;

    private KafkaError Commit(string id, TimeSpan timeout) =>
        Initialize(id, timeout) is var result && result.Error == KafkaError.None ? Commit(id, result.Producer) : result.Error;

    private KafkaError Commit(string id, ProducerIdentity producer)
    {
        Add(id, producer).ShouldBe(KafkaError.None);
        TransactionResult ended = _coordinator.Request((table, now, effects) => table.End(new(id, producer, true), new(now, effects)));
        _coordinator.Table.Complete(id, ended.Number, _coordinator.Now);
        return ended.Error;
    }
}
