using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <content>Appends to the local log.</content>
internal sealed partial class SegmentLeader
{
    /// <summary>See <see cref="IPartitionAppender.AppendAsync(PartitionId, in ReadOnlySequence{byte})"/>.</summary>
    public ValueTask<AppendOutcome> AppendAsync(in ReadOnlySequence<byte> value)
    {
        if (Volatile.Read(ref _log) is { } log)
        {
            return Append(log, value);
        }

        lock (_openGate)
        {
            if (_fence.IsEnded)
            {
                return new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.NotLeader));
            }

            return _log is not null ? Append(_log, value)
                : _unopened is not null ? new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.Failed, Failure: _unopened))
                : _opening.Add(value);
        }
    }

    /// <summary>Called by <see cref="AppendWaiter"/> when the local write succeeds or fails.</summary>
    public void OnLocal(AppendWaiter waiter, in AppendResult result, StorageException? failure)
    {
        waiter.Sequence?.Settle(failure is null ? result.First : null, mayBeStored: _context.Engine.State == EngineState.Failed);
        if (failure is not null)
        {
            _fence.Exit();
            Failed(failure);

            // Records are replicated before the local flush, so followers may have a record whose local write failed. The outcome is
            // therefore unknown, unless the error means that nothing was written.
            bool isNowhere = failure.IsTransient || failure is TopicDeletedException;
            Complete(waiter, failure is UnexpectedLogEndException
                ? new AppendOutcome(AppendStatus.ConditionFailed)
                : new AppendOutcome(isNowhere ? AppendStatus.Failed : AppendStatus.Unknown, Failure: failure));
            return;
        }

        if (_step is null)
        {
            Complete(waiter, AcknowledgeAlone(result));
        }
        else
        {
            _copy.Arrived();
            waiter.Offset = result.First;
            Grown(result.First + result.Count, waiter);
        }
    }

    private static ValueTask<AppendResult> AppendPieces(PartitionLog log, in ReadOnlySequence<byte> value)
    {
        int bytes = checked((int)value.Length);
        byte[] whole = BytePool.Rent(bytes);
        value.CopyTo(whole);
        // The array can be returned at once, because the storage engine copies it synchronously. After an exception, the GC frees it.
        ValueTask<AppendResult> append = log.AppendAsync(whole.AsSpan(0, bytes));
        BytePool.Return(whole);
        return append;
    }

    private ValueTask<AppendOutcome> AppendMirrored(PartitionLog log, in BatchAppend append)
    {
        lock (_openGate)
        {
            return _isMirror ? Append(log, append) : new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.ConditionFailed));
        }
    }

    /// <summary>Appends a non-idempotent batch.</summary>
    private ValueTask<AppendOutcome> Append(PartitionLog log, in BatchAppend append)
    {
        AckPolicy policy = PolicyOf(append);
        if (Enter(policy, out bool isForQuorum, append.IsMirrored) is { } rejected)
        {
            return new ValueTask<AppendOutcome>(rejected);
        }

        try
        {
            return Begin(log.AppendAsync(append.Batch), policy, isForQuorum);
        }
        catch (StorageException failure)
        {
            return new ValueTask<AppendOutcome>(NotBegun(failure, isForQuorum));
        }
    }

    private ValueTask<AppendOutcome> Append(PartitionLog log, in ReadOnlySequence<byte> value)
    {
        AckPolicy policy = _policy;
        if (Enter(policy, out bool isForQuorum) is { } rejected)
        {
            return new ValueTask<AppendOutcome>(rejected);
        }

        try
        {
            return Begin(value.IsSingleSegment ? log.AppendAsync(value.FirstSpan) : AppendPieces(log, value), policy, isForQuorum);
        }
        catch (StorageException failure)
        {
            return new ValueTask<AppendOutcome>(NotBegun(failure, isForQuorum));
        }
    }

    /// <summary>
    /// Returns the weaker of the topic's and the request's acks settings. Transactions and conditional appends always wait for a quorum, so
    /// that a failover cannot lose part of a committed transaction or of a copy.
    /// </summary>
    private AckPolicy PolicyOf(in BatchAppend append) =>
        append.Batch is { Kind: BatchKind.Transactional or BatchKind.Marker } or { ExpectedEnd: not null } ? AckPolicy.Quorum
        : _policy < append.Acks ? _policy
        : append.Acks;

    /// <summary>Counts an append as in flight. Returns null if it may proceed, or otherwise the error for the producer.</summary>
    private AppendOutcome? Enter(AckPolicy policy, out bool isForQuorum, bool isMirrored = false)
    {
        isForQuorum = _step is not null && policy == AckPolicy.Quorum;
        if (_isMirror && !isMirrored)
        {
            // The sender has seen a promotion that this node has not applied yet.
            return new AppendOutcome(AppendStatus.Unprepared);
        }

        if (!_fence.TryEnter())
        {
            return new AppendOutcome(_fence.IsEnded ? AppendStatus.NotLeader : AppendStatus.RollingOver);
        }

        if (isForQuorum && !TryPend())
        {
            _fence.Exit();
            return new AppendOutcome(AppendStatus.Busy);
        }

        return null;
    }

    private ValueTask<AppendOutcome> Begin(ValueTask<AppendResult> local, AckPolicy policy, bool isForQuorum)
    {
        bool isDetached = policy == AckPolicy.None;
        if (_step is null && !isDetached && local.IsCompletedSuccessfully)
        {
            return new ValueTask<AppendOutcome>(AcknowledgeAlone(local.Result));
        }

        AppendWaiter waiter = _context.Waiters.Rent(this, isForQuorum, isDetached);
        ValueTask<AppendOutcome> task = isDetached
            ? new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.Acknowledged))
            : waiter.Task;
        waiter.Begin(local);
        return task;
    }

    /// <summary>Acknowledges an append to a single-replica segment.</summary>
    private AppendOutcome AcknowledgeAlone(in AppendResult result)
    {
        _copy.Arrived();
        _fence.Exit();
        _copy.RaiseMoved();
        return new AppendOutcome(AppendStatus.Acknowledged, result.First);
    }

    /// <summary>Handles an admitted append that the engine rejected synchronously.</summary>
    private AppendOutcome NotBegun(StorageException failure, bool isForQuorum)
    {
        if (isForQuorum)
        {
            _ = Interlocked.Decrement(ref _pending);
        }

        _fence.Exit();
        if (failure is DiskFullException && _context.Options.HasSuccessor(Lease.Partition))
        {
            return new AppendOutcome(AppendStatus.RollingOver);
        }

        Failed(failure);
        return new AppendOutcome(AppendStatus.Failed, Failure: failure);
    }

    private void Failed(StorageException failure)
    {
        if (!failure.IsTransient && _context.Engine.State == EngineState.Failed)
        {
            _context.Log.EngineFailed(failure);
        }
    }
}
