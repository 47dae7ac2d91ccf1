using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Coordination;
using Walrus.Kafka.Transactions;

namespace Walrus.Cluster.Coordinators;

/// <summary>Writes the markers of a decided transaction, and retries until all are committed.</summary>
/// <exception cref="OperationCanceledException">The token was cancelled.</exception>
internal delegate Task MarkerWriter(TransactionState decided, CancellationToken cancellationToken);

/// <summary>
/// The transaction coordinator for one partition of the transaction topic. It writes a transaction's markers once the decision is
/// committed. A successor writes them again, which has no effect on participants that already have them.
/// </summary>
#pragma warning disable CA1001 // The CancellationTokenSource has no timer or link, so it needs no disposal.
internal sealed class TransactionCoordinator : Coordinator<TransactionTable>
#pragma warning restore CA1001
{
    private readonly MarkerWriter _writeMarkers;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();

    /// <summary>The transaction marker writes in progress, by transactional ID. Guarded by the coordinator's lock.</summary>
    private readonly Dictionary<string, Task<bool>> _ending = new(StringComparer.Ordinal);

    /// <summary>The latest hold. Changed only under the coordinator's lock.</summary>
    private volatile CommitHold? _hold;

    /// <inheritdoc cref="Coordinator{TTable}(OwnedSegment, CoordinatorLog{TTable}, TimeProvider)"/>
    public TransactionCoordinator(OwnedSegment segment, CoordinatorLog<TransactionTable> log, MarkerWriter writeMarkers, TimeProvider time)
        : base(segment, log, time)
    {
        (_writeMarkers, _time) = (writeMarkers, time);
        Update((table, _, _) => Array.ForEach([.. table.Unfinished], state => OnAppended(state, Task.CompletedTask)));
    }

    /// <summary>
    /// Waits until all commit or abort markers that are pending for this transactional ID are written. Returns false if the coordinator
    /// stops first.
    /// </summary>
    public Task<bool> WhenEnded(string id) =>
        Read((_, _) => _ending.GetValueOrDefault(id) ?? Task.FromResult(true)) ?? Task.FromResult(false);

    /// <summary>
    /// Delays the markers of later commits until <see cref="ReleaseCommits"/> or the end of the lease. Succeeds once the markers of all
    /// earlier commits are written. Only one hold can be active.
    /// </summary>
    public async Task<KafkaError> HoldCommitsAsync(Guid id, TimeSpan lease)
    {
        (CommitHold Hold, Task<bool[]> Earlier)? started = null;
        Update((_, _, _) =>
        {
            if (_hold?.IsActive != true)
            {
                _hold = new CommitHold(id, lease, _time);
                started = (_hold, Task.WhenAll(_ending.Values));
            }
        });
        if (started is not var (hold, earlier))
        {
            return KafkaError.ConcurrentTransactions;
        }

        await Task.WhenAny(earlier, hold.Ended);
        return !earlier.IsCompleted ? KafkaError.RequestTimedOut
            : (await earlier).Contains(false) ? KafkaError.NotCoordinator
            : KafkaError.None;
    }

    /// <summary>Ends a hold. Succeeds only if this coordinator has kept the hold without interruption.</summary>
    public KafkaError ReleaseCommits(Guid id) =>
        _hold is not { } hold || hold.Id != id ? KafkaError.NotCoordinator
        : hold.Release() ? KafkaError.None
        : KafkaError.RequestTimedOut;

    /// <inheritdoc/>
    protected override void OnAppended(ICoordinatorRecord record, Task stored)
    {
        if (record is TransactionState { IsEnding: true } decided)
        {
            _ending[decided.Id] = EndAsync(decided, stored, decided.IsCommitted is true ? _hold : null);
        }
    }

    /// <inheritdoc/>
    protected override void OnStopping(TransactionTable table, TimeSpan now) => _ = BackgroundWork.Start(_stop.CancelAsync);

    private async Task<bool> EndAsync(TransactionState decided, Task stored, CommitHold? hold)
    {
        await Task.Yield(); // Leaves the caller's lock.
        await stored.Quietly();
        if (IsBroken)
        {
            return false; // The commit or abort decision may not have been stored, so no markers may be written.
        }

        try
        {
            if (hold is not null)
            {
                await hold.Ended.WaitAsync(_stop.Token);
            }

            await _writeMarkers(decided, _stop.Token);
        }
        catch (OperationCanceledException)
        {
            return false;
        }

        Update((table, now, _) =>
        {
            table.Complete(decided.Id, decided.Number, now);
            _ending.Remove(decided.Id);
        });
        return true;
    }
}
