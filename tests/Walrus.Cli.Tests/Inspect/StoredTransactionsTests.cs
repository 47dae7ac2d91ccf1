using Walrus.Cli.Inspect;
using Walrus.Storage;

namespace Walrus.Cli.Tests.Inspect;

public sealed class StoredTransactionsTests
{
    [Fact]
    public void Outcome_OfInterleavedProducers_FollowsEachProducersMarker() =>
        OutcomesOf(Data(0, producer: 1), Data(1, producer: 2), Marker(2, 1, isCommit: false), Data(3, 1), Marker(4, 2, isCommit: true))
            .ShouldBe([StoredOutcome.Aborted, StoredOutcome.Committed, StoredOutcome.Undecided]);

    [Fact]
    public void Outcome_WithAGapBeforeTheMarker_IsUndecided() =>
        OutcomesOf(Data(0, producer: 1), new StoredItem.Gap(0, new(new Offset(1), new Offset(2))), Data(2, 1), Marker(3, 1, isCommit: true))
            .ShouldBe([StoredOutcome.Undecided, StoredOutcome.Committed]);

    private static IEnumerable<StoredOutcome> OutcomesOf(params StoredItem[] log) =>
        log.OfType<StoredItem.Batch>().Where(static batch => batch.Header.Marker is null).Select(new StoredTransactions(log).OutcomeOf);

    private static StoredItem.Batch Data(long offset, long producer)
    {
        var stamp = new ProducerStamp(new ProducerId(producer), default, default);
        return new(0, new BatchSummary(new Offset(offset), 1, default, stamp) { Kind = BatchKind.Transactional }, []);
    }

    private static StoredItem.Batch Marker(long offset, long producer, bool isCommit)
    {
        var marker = new TransactionMarker(new ProducerId(producer), default, Number: 0, isCommit);
        return new(0, new BatchSummary(new Offset(offset), 1, default, null) { Kind = BatchKind.Marker, Marker = marker }, []);
    }
}
