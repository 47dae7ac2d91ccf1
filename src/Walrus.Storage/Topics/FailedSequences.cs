namespace Walrus.Storage.Topics;

/// <summary>
/// Remembers each producer's first queued batch that failed, until the producer retries it. The producer's later batches must fail too.
/// They can be queued before the caller learns of the failure, and a smaller one may fit in the journal. Requires the journal write lock.
/// </summary>
internal sealed class FailedSequences
{
    private readonly Dictionary<ProducerId, (ProducerStamp Stamp, StorageException Cause)> _first = [];

    public void Add(in ProducerStamp stamp, StorageException cause)
    {
        if (!_first.TryGetValue(stamp.Id, out var known) || known.Stamp.Epoch != stamp.Epoch)
        {
            _first[stamp.Id] = (stamp, cause);
        }
    }

    /// <summary>Returns the error for a batch that follows a failed one. A retry or a new producer epoch clears the failure.</summary>
    public StorageException? Check(in ProducerStamp stamp)
    {
        if (_first.TryGetValue(stamp.Id, out var known) && known.Stamp.Epoch == stamp.Epoch && known.Stamp.First != stamp.First)
        {
            return known.Cause;
        }

        _ = _first.Remove(stamp.Id);
        return null;
    }
}
