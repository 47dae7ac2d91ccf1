using Walrus.Storage;

namespace Walrus.Cli.Inspect;

internal enum StoredOutcome
{
    Committed,
    Aborted,

    /// <summary>The directory has no marker for the transaction. It was open, or its marker may be in a gap.</summary>
    Undecided,
}

/// <summary>The outcomes of the transactions in a stored log. Only batches that are not committed take memory.</summary>
internal sealed class StoredTransactions
{
    private readonly Dictionary<(int Partition, ProducerId Producer), List<Offset>> _open = [];
    private readonly Dictionary<(int Partition, Offset First), StoredOutcome> _uncommitted = [];

    /// <summary>Reads the whole log.</summary>
    public StoredTransactions(IEnumerable<StoredItem> log)
    {
        foreach (var item in log)
        {
            switch (item)
            {
                case StoredItem.Batch { Header: { Kind: BatchKind.Transactional, Producer: { } producer } header }:
                    _open.TryAdd((item.Partition, producer.Id), []);
                    _open[(item.Partition, producer.Id)].Add(header.First);
                    _uncommitted[(item.Partition, header.First)] = StoredOutcome.Undecided;
                    break;
                case StoredItem.Batch { Header.Marker: { } marker }:
                    Decide(item.Partition, marker);
                    break;
                case StoredItem.Gap:
                    // A marker after the gap may belong to a later transaction of the same producer.
                    _open.Keys.Where(key => key.Partition == item.Partition).ToList().ForEach(key => _open.Remove(key));
                    break;
            }
        }
    }

    public StoredOutcome OutcomeOf(StoredItem.Batch batch) =>
        _uncommitted.GetValueOrDefault((batch.Partition, batch.Header.First), StoredOutcome.Committed);

    private void Decide(int partition, TransactionMarker marker)
    {
        _open.Remove((partition, marker.Producer), out var batches);
        foreach (var first in batches ?? [])
        {
            if (marker.IsCommit)
            {
                _uncommitted.Remove((partition, first));
            }
            else
            {
                _uncommitted[(partition, first)] = StoredOutcome.Aborted;
            }
        }
    }
}
