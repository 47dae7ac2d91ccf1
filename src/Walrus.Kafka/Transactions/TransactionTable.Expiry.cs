using Walrus.Kafka.Coordination;

namespace Walrus.Kafka.Transactions;

/// <content>The expiry of idle transactional IDs.</content>
public sealed partial class TransactionTable
{
    /// <summary>Covers the imprecision of replayed idle times, and a request that is in flight at the end of a timeout.</summary>
    private static readonly TimeSpan EarlyExpiryMargin = TimeSpan.FromMinutes(1);

    private readonly IdleClock _clock = new();
    private TimeSpan _checkAt;

    /// <summary>Whether new IDs should replace old ones before those have been idle for the full retention time.</summary>
    public Func<bool> IsShortOfMemory { get; init; } = static () => false;

    /// <inheritdoc/>
    public void LogTime(TimeSpan now, CoordinatorEffects effects)
    {
        if (_clock.TakeElapsed(now) is { } elapsed)
        {
            effects.Records.Insert(0, new TransactionTimePassed(elapsed));
        }
    }

    private void CheckExpiry(TimeSpan now, CoordinatorEffects effects)
    {
        TimeSpan threshold = _clock.Read(now) - KafkaLimits.TransactionalIdExpiration;
        TransactionEntry[] expired = [.. _families.IdleSince(threshold).Take(KafkaLimits.ExpiriesAtOnceMax)];
        foreach (TransactionEntry entry in expired)
        {
            Store(new TransactionalIdExpired(entry.State.Id), now, effects);
        }

        LogTime(now, effects);
        _entries.TrimExcess(2 * _entries.Count);
        _checkAt = now + (expired.Length < KafkaLimits.ExpiriesAtOnceMax ? IdleClock.Interval : KafkaLimits.ExpiryPause);
    }

    /// <summary>
    /// Expires old IDs if memory is short, and returns whether a new ID fits. An ID is kept for its transaction timeout, within which its
    /// producer may repeat EndTxn after an outage. The last third of the memory is reserved for small families.
    /// </summary>
    private bool TryMakeRoomFor(string id, in TransactionCall call)
    {
        TimeSpan limit = _clock.Read(call.Now) - EarlyExpiryMargin;
        for (int expired = 0; expired < KafkaLimits.ExpiriesAtOnceMax && IsShortOfMemory(); expired++)
        {
            if (_families.OldestOfLarge.FirstOrDefault(entry => entry.ChangedAt + entry.State.Timeout <= limit) is not { } oldest)
            {
                break;
            }

            Store(new TransactionalIdExpired(oldest.State.Id), call.Now, call.Effects);
        }

        return MayGrow(BytesOf(id), ownerBytes: BytesOf(id) + _families.BytesOf(TransactionFamilies.NumberOf(id)));
    }

    /// <summary>Returns the idle IDs in the order of their last changes, with the time that passed between those.</summary>
    private IEnumerable<TransactionRecord> SnapshotOfIdle()
    {
        TransactionEntry[] idle = [.. _families.Idle];
        foreach ((int index, TransactionEntry entry) in idle.Index())
        {
            yield return entry.State;
            TimeSpan next = index + 1 < idle.Length ? idle[index + 1].ChangedAt : _clock.Logged;
            long seconds = (long)next.TotalSeconds - (long)entry.ChangedAt.TotalSeconds;
            if (seconds != 0)
            {
                yield return new TransactionTimePassed(TimeSpan.FromSeconds(seconds));
            }
        }
    }
}
