using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <content>Idempotent and transactional appends.</content>
internal sealed partial class SegmentLeader
{
    private LeaderSequences? _sequences;

    /// <summary>True once this leader has permanently stopped accepting appends.</summary>
    public bool IsEnded => _fence.IsEnded;

    /// <summary>
    /// Enables idempotent appends with the producer state at the segment's base offset. Only the first call has an effect.
    /// </summary>
    public void OpenSequences(ProducerTable table, ProducerMeter meter, ProducerBudget budget)
    {
        LeaderSequences sequences = new(table, _copy.MakeProducers(), meter, _context.Time) { Budget = budget };
        _ = Interlocked.CompareExchange(ref _sequences, sequences, null);
        _initialized.Raise();
    }

    /// <summary>Completes when the log is created, the producer state is recovered or leadership ends.</summary>
    public Task WhenInitialized() =>
        IsEnded || (Log is not null && Volatile.Read(ref _sequences) is not null) ? Task.CompletedTask : _initialized.Next();

    /// <summary>See <see cref="IPartitionAppender.AppendAsync(PartitionId, in SequencedEntries)"/>.</summary>
    public ValueTask<AppendOutcome> AppendAsync(in SequencedEntries entries)
    {
        SequencedEntries own = entries;
        return AppendSequenced(new ProducerBatch(own.Stamp, own.Count), log => log.AppendAsync(Cut(own), own.Stamp), _policy, default);
    }

    /// <summary>See <see cref="IPartitionAppender.AppendAsync(PartitionId, in BatchAppend)"/>.</summary>
    public ValueTask<AppendOutcome> AppendAsync(in BatchAppend append)
    {
        if (ProducerBatch.Of(append.Batch) is { } sequenced)
        {
            ReadyBatch batch = append.Batch;
            SequenceContext context = new(append.TakesUnknownProducers, append.Transaction)
            {
                Duplicates = append.IsFromKafka ? DuplicateRule.RecentBatch : DuplicateRule.StoredRange,
            };
            return AppendSequenced(sequenced, log => log.AppendAsync(batch), PolicyOf(append), context, append.IsTentative);
        }

        return Log is { } log
            ? append.IsMirrored ? AppendMirrored(log, append) : Append(log, append)
            : new ValueTask<AppendOutcome>(new AppendOutcome(_fence.IsEnded ? AppendStatus.NotLeader : AppendStatus.Unprepared));
    }

    /// <inheritdoc cref="ISegmentReplicas.FindStableEnd"/>
    public Offset? FindStableEnd()
    {
        Offset committed = Committed;
        if (Volatile.Read(ref _sequences) is { } sequences)
        {
            return sequences.FindStableEnd(committed);
        }

        if (_context.Preparer?.MayInheritTransactions(this) != true)
        {
            return committed;
        }

        _context.Preparer.Prepare(this, isUrgent: true);
        return null;
    }

    /// <inheritdoc cref="LocalReplica.FindIndexedEnd"/>
    public Offset FindIndexedEnd()
    {
        Offset committed = Committed;
        return Volatile.Read(ref _sequences)?.FindIndexedEnd(committed) ?? committed;
    }

    /// <summary>Describes the partition's producers. Returns null while their state is being recovered.</summary>
    public ProducerSummary[]? DescribeProducers(bool onlyOpen)
    {
        LeaderSequences? sequences = Volatile.Read(ref _sequences);
        if (sequences is null && onlyOpen && FindStableEnd() is not null)
        {
            return [];
        }

        if (sequences is null)
        {
            _context.Preparer?.Prepare(this, isUrgent: false);
        }

        return sequences?.Describe(onlyOpen);
    }

    /// <summary>Removes idle producers, and returns the estimated heap use of the rest.</summary>
    public long RemoveIdleProducers() => Volatile.Read(ref _sequences)?.RemoveIdle(Committed) ?? 0;

    private static NewEntry[] Cut(in SequencedEntries entries)
    {
        NewEntry[] cut = new NewEntry[entries.Count];
        int at = 0;
        for (int index = 0; index < cut.Length; index++)
        {
            int length = entries.Lengths.Span[index];
            cut[index] = new NewEntry(entries.Values.Slice(at, length));
            at += length;
        }

        return cut;
    }

    private ValueTask<AppendOutcome> AppendSequenced(
        in ProducerBatch batch,
        Func<PartitionLog, ValueTask<AppendResult>> store,
        AckPolicy policy,
        SequenceContext context,
        bool isTentative = false)
    {
        if (_fence.IsEnded)
        {
            return new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.NotLeader));
        }

        if (Log is not { } log || Volatile.Read(ref _sequences) is not { } sequences)
        {
            if (Volatile.Read(ref _sequences) is null)
            {
                _context.Preparer?.Prepare(this, isUrgent: true);
            }

            return new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.Unprepared));
        }

        if (Enter(policy, out bool isForQuorum) is { } rejected)
        {
            return new ValueTask<AppendOutcome>(rejected);
        }

        LocalAppend append = new(log, sequences, batch, store);
        SequenceDecision decision;
        TaskCompletionSource<AppendOutcome>? own;
        Task<AppendOutcome>? end;
        try
        {
            decision = sequences.Decide(batch, context with { LogEnd = log.End }, append, static state => state.Run(), out own, out end);
        }
        catch (StorageException failure)
        {
            return new ValueTask<AppendOutcome>(NotBegun(failure, isForQuorum));
        }

        if (own is not null)
        {
            return FinishAsync(append, isForQuorum, own);
        }

        if (isForQuorum)
        {
            _ = Interlocked.Decrement(ref _pending);
        }

        _fence.Exit();
        return end is not null ? new ValueTask<AppendOutcome>(end) : decision.Verdict switch
        {
            SequenceVerdict.Duplicate => CommittedAsync(decision.Offset, batch.Count, policy),
            SequenceVerdict.OutOfOrder =>
                RejectAsync(new AppendOutcome(AppendStatus.OutOfOrder) { Number = decision.Expected.Value }, isTentative),
            SequenceVerdict.UnknownProducer => RejectAsync(new AppendOutcome(AppendStatus.UnknownProducer), isTentative),
            SequenceVerdict.Unverified => new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.Unverified)),
            SequenceVerdict.TransactionEnded => new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.TransactionEnded)),
            SequenceVerdict.TooManyProducers => new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.TooManyProducers)),
            SequenceVerdict.Fenced =>
                new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.Fenced) { Number = decision.Epoch.Value }),
            _ => new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.Busy)), // The producer's in-flight batches must finish first.
        };
    }

    /// <summary>
    /// Returns the sequence error <paramref name="rejection"/> if this node is confirmed to still be the leader, and otherwise a retriable
    /// error. A replaced leader has stale producer state, so it could wrongly report an out-of-order sequence, which producers do not
    /// retry.
    /// </summary>
    private async ValueTask<AppendOutcome> RejectAsync(AppendOutcome rejection, bool isTentative)
    {
        bool? isOpen = !isTentative && _context.Preparer is { } preparer ? await preparer.IsStillOpenAsync(this) : true;
        return isOpen switch
        {
            true => rejection,
            false => new AppendOutcome(AppendStatus.NotLeader),
            _ => new AppendOutcome(AppendStatus.Unprepared),
        };
    }

    private async ValueTask<AppendOutcome> FinishAsync(LocalAppend append, bool isForQuorum, TaskCompletionSource<AppendOutcome> own)
    {
        AppendWaiter waiter = _context.Waiters.Rent(this, isForQuorum);
        waiter.Sequence = append;
        ValueTask<AppendOutcome> task = waiter.Task;
        waiter.Begin(append.Stored);
        AppendOutcome outcome = await task;
        append.Finish(own, outcome);
        return outcome;
    }

    /// <summary>Acknowledges a duplicate with its original offset, once the original satisfies the ack policy.</summary>
    private ValueTask<AppendOutcome> CommittedAsync(Offset first, int count, AckPolicy policy)
    {
        AppendOutcome done = new(AppendStatus.Acknowledged, first);
        Offset end = first + count;
        if (_step is null || policy != AckPolicy.Quorum || end <= Lease.Base)
        {
            return new ValueTask<AppendOutcome>(done);
        }

        ValueTask<AppendOutcome> task;
        lock (_gate)
        {
            if (end <= _step.Committed)
            {
                return new ValueTask<AppendOutcome>(done);
            }

            if (_isOver)
            {
                return new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.Unknown));
            }

            _ = Interlocked.Increment(ref _pending);
            AppendWaiter waiter = _context.Waiters.Rent(this, isForQuorum: true);
            waiter.Offset = end + -1;
            task = waiter.Task;
            _waiting.Enqueue(waiter, waiter.Offset.Value);
        }

        return WaitAsync(task, first);
    }

    private static async ValueTask<AppendOutcome> WaitAsync(ValueTask<AppendOutcome> committed, Offset first) =>
        await committed with { Offset = first };

    /// <summary>The local write of an idempotent batch.</summary>
    internal sealed class LocalAppend(
        PartitionLog log, LeaderSequences sequences, ProducerBatch batch, Func<PartitionLog, ValueTask<AppendResult>> store)
    {
        /// <summary>The write's result. Set by <see cref="Run"/>.</summary>
        public ValueTask<AppendResult> Stored { get; private set; }

        public void Run() => Take(store(log));

        /// <summary>
        /// Updates the producer state before any caller sees the result. <paramref name="first"/> is null if the write failed.
        /// </summary>
        public void Settle(Offset? first, bool mayBeStored)
        {
            if (first is { } at)
            {
                sequences.Stored(batch, at);
            }
            else
            {
                sequences.Failed(batch, mayBeStored);
            }
        }

        /// <summary>Passes this batch's outcome to any duplicates of it that the producer sent while it was in flight.</summary>
        public void Finish(TaskCompletionSource<AppendOutcome> own, in AppendOutcome outcome) => sequences.Finish(batch, own, outcome);

        private void Take(ValueTask<AppendResult> stored) => Stored = stored;
    }
}
