using Walrus.Kafka.Coordination;
using Walrus.Kafka.Transactions;

namespace Walrus.Kafka.Tests.Transactions;

public sealed class TransactionTableTests
{
    private const string Id = "payments";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly Participant Orders = new(TopicId.First, 0);

    private readonly CoordinatorEffects _effects = new();
    private TransactionTable _table;
    private TimeSpan _now;
    private long _unusedId = 7;

    public TransactionTableTests() => _table = NewTable();

    private TransactionState State => _table.Find(Id)!;

    [Fact]
    public void Transaction_AfterAFailover_TimesOutAtItsOriginalDeadline()
    {
        ProducerIdentity producer = Initialize().Producer;
        _table.Add(Id, producer, [Orders], Call()).Error.ShouldBe(KafkaError.None);
        _now += Timeout / 2;
        FailOver();

        _table.NextDeadline.ShouldBe(Timeout);
        _table.Advance(Timeout, _effects);

        State.Phase.ShouldBe(TransactionPhase.PrepareAbort);
        End(producer, commits: true, bumpsEpoch: false).Error.ShouldBe(KafkaError.ProducerFenced);
    }

    [Fact]
    public void Participants_AddedAroundAFailover_AllGetTheMarker()
    {
        ProducerIdentity producer = Initialize().Producer;
        _ = _table.Add(Id, producer, [Orders], Call());
        _ = _table.Add(Id, producer, [Participant.OfGroup("billing")], Call());
        FailOver();
        _ = _table.Add(Id, producer, [Orders with { Partition = 1 }], Call());

        End(producer, commits: true, bumpsEpoch: false).Error.ShouldBe(KafkaError.None);
        FailOver();

        _table.Unfinished.Single().Participants.Count.ShouldBe(3);
        _table.Add(Id, producer, [Orders], Call()).Error.ShouldBe(KafkaError.ConcurrentTransactions);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Epoch_WhenExhausted_ContinuesWithANewProducerId(bool timesOut)
    {
        ProducerIdentity producer = Initialize().Producer;
        long first = producer.Id;
        for (long number = 1; producer.Id == first; number++)
        {
            _table.Add(Id, producer, [Orders], Call()).Number.ShouldBe(number);
            bool isLast = producer.Epoch == short.MaxValue - 1;
            if (isLast && timesOut)
            {
                _table.Advance(_now += Timeout, _effects);
            }
            else
            {
                End(producer, commits: true, bumpsEpoch: true).Error.ShouldBe(KafkaError.None);
            }

            // The marker must end the records of the old producer ID, and fence its epoch.
            State.Marker.ShouldBe(producer with { Epoch = (short)(producer.Epoch + 1) });
            _table.Complete(Id, number, _now);
            producer = End(producer, commits: !(isLast && timesOut), bumpsEpoch: true).Producer;
        }

        producer.Epoch.ShouldBe((short)0);
        _table.Add(Id, producer, [Orders], Call()).Error.ShouldBe(KafkaError.None);
    }

    [Fact]
    public void Initialize_RetriedByARunningProducer_ReturnsTheSameEpoch()
    {
        ProducerIdentity producer = Initialize().Producer;
        ProducerIdentity bumped = _table.Initialize(Id, Timeout, producer, Call()).Producer;

        _table.Initialize(Id, Timeout, producer, Call()).Producer.ShouldBe(bumped);
        _ = Initialize();
        _table.Initialize(Id, Timeout, bumped, Call()).Error.ShouldBe(KafkaError.ProducerFenced);
    }

    [Fact]
    public void Initialize_TwoProducersWithTheSameClaimToAnUnknownId_FencesTheSecond()
    {
        ProducerIdentity claim = new(Id: 0, Epoch: 0);

        _table.Initialize(Id, Timeout, claim, Call()).Error.ShouldBe(KafkaError.None);

        _table.Initialize(Id, Timeout, claim, Call()).Error.ShouldBe(KafkaError.ProducerFenced);
    }

    [Theory]
    [InlineData(3_600_000, KafkaError.None)]
    [InlineData(3_600_001, KafkaError.InvalidTransactionTimeout)]
    public void Timeout_ByDefault_MayBeAnHour(int milliseconds, KafkaError expected) =>
        _table.Initialize(Id, TimeSpan.FromMilliseconds(milliseconds), ProducerIdentity.None, Call()).Error.ShouldBe(expected);

    [Fact]
    public void Transaction_OnACoordinatorWithALowerLimit_KeepsItsTimeout()
    {
        TimeSpan hour = TimeSpan.FromHours(1);
        ProducerIdentity producer = _table.Initialize(Id, hour, ProducerIdentity.None, Call()).Producer;
        _ = _table.Add(Id, producer, [Orders], Call());
        _table = new(static () => 0) { TimeoutMax = Timeout };
        _effects.Records.ShouldAllBe(record => _table.TryApply(record.Encode(), _now));

        _now = hour - TimeSpan.FromSeconds(1);
        _table.Advance(_now, _effects);

        End(producer, commits: true, bumpsEpoch: false).Error.ShouldBe(KafkaError.None);
        _table.Initialize("other", hour, ProducerIdentity.None, Call()).Error.ShouldBe(KafkaError.InvalidTransactionTimeout);
    }

    [Fact]
    public void IdleId_AfterItsRetention_Expires()
    {
        ProducerIdentity producer = Initialize().Producer;

        _table.Advance(KafkaLimits.TransactionalIdExpiration, _effects);

        _table.Add(Id, producer, [Orders], Call()).Error.ShouldBe(KafkaError.InvalidProducerIdMapping);
    }

    [Fact]
    public void Record_WithAnyByteChangedOrCutOff_NeverThrows()
    {
        ProducerIdentity producer = Initialize().Producer;
        _ = _table.Add(Id, producer, [Orders], Call());
        _ = _table.Add(Id, producer, [Participant.OfGroup("billing")], Call());
        foreach (byte[] record in _effects.Records.Select(static record => record.Encode().ToArray()))
        {
            for (int index = 0; index < record.Length; index++)
            {
                NewTable().TryApply(record.AsMemory(0, index), _now).ShouldBeFalse();
                foreach (byte value in (byte[])[0, 1, 0x7f, 0x80, 0xff])
                {
                    byte[] changed = [.. record];
                    changed[index] = value;
                    Should.NotThrow(() => NewTable().TryApply(changed, _now));
                }
            }
        }
    }

    private TransactionTable NewTable() => new(() => (long)_now.TotalMilliseconds);

    private TransactionCall Call() => new(_now, _effects, UnusedId: _unusedId++);

    private TransactionResult Initialize() => _table.Initialize(Id, Timeout, ProducerIdentity.None, Call());

    private TransactionResult End(ProducerIdentity producer, bool commits, bool bumpsEpoch) =>
        _table.End(new EndTxnRequest(Id, producer, commits) { BumpsEpoch = bumpsEpoch }, Call());

    private void FailOver()
    {
        _table = NewTable();
        _effects.Records.ShouldAllBe(record => _table.TryApply(record.Encode(), _now));
    }
}
