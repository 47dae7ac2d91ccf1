using Walrus.Kafka.Transactions;

namespace Walrus.Kafka.Tests.Transactions;

public sealed class TransactionLimitTests
{
    private readonly TestCoordinator<TransactionTable> _coordinator;
    private bool _isFull;
    private long _producers;

    public TransactionLimitTests() => _coordinator =
        new(() => new(static () => 0) { MayGrow = (_, _, isTransient) => !_isFull || isTransient });

    [Fact]
    public void Ids_WithDailyFailoversAndRollovers_EachExpireAfterSevenDays()
    {
        for (int day = 0; day < 20; day++)
        {
            Initialize($"{day}");
            _coordinator.Pass(TimeSpan.FromHours(12));
            _coordinator.RollOver();
            _coordinator.Pass(TimeSpan.FromHours(12.5));
            _coordinator.FailOver();

            _coordinator.Table.All.Select(static state => state.Id)
                .ShouldBe(Enumerable.Range(0, day + 1).TakeLast(6).Select(static number => $"{number}"), ignoreOrder: true);
        }

        _coordinator.Pass(TimeSpan.FromDays(7));
        (_coordinator.Table.Bytes, _coordinator.Table.NextDeadline).ShouldBe((0, null));
    }

    [Fact]
    public void NewId_WhenMemoryIsFull_IsRejectedAndEvictsNothing()
    {
        ProducerIdentity billing = Initialize("billing").Producer;
        Enumerable.Range(0, 200).ShouldAllBe(number => Initialize(new string('x', 32_000) + number).Error == KafkaError.None);
        _isFull = true;

        Initialize("new").Error.ShouldBe(KafkaError.PolicyViolation);
        _coordinator.FailOver();

        _coordinator.Table.Bytes.ShouldBeGreaterThan(200 * 64_000);
        _coordinator.Request((table, now, effects) => table.Add("billing", billing, [new(TopicId.First, 0)], new(now, effects)))
            .Error.ShouldBe(KafkaError.None);
    }

    private TransactionResult Initialize(string id) => _coordinator.Request((table, now, effects) =>
        table.Initialize(id, TimeSpan.FromMinutes(1), ProducerIdentity.None, new(now, effects, UnusedId: ++_producers)));
}
