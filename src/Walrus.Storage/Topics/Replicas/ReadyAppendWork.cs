using System.Buffers;
using System.Runtime.InteropServices;
using System.Threading.Tasks.Sources;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics.Replicas;

/// <summary>
/// A ready batch that waits to be stored where the log ends when its turn comes. It goes to the journal from the memory that it lies in. Pooled: it goes back when its result is taken, which is once.
/// </summary>
internal sealed class ReadyAppendWork : StagedWork, IValueTaskSource<AppendResult>
{
    private readonly Pool _pool;
    private ManualResetValueTaskSourceCore<AppendResult> _core = new() { RunContinuationsAsynchronously = true };
    private PartitionLog? _log;
    private ReadyBatch _batch;
    private byte[] _copy = [];
    private int _recordBytes;
    private Offset? _first;

    private ReadyAppendWork(Pool pool) => _pool = pool;

    /// <summary>The outcome, once it is as durable as the schedule says.</summary>
    public ValueTask<AppendResult> Task => new(this, _core.Version);

    /// <inheritdoc/>
    public override bool NeedsFlush => _pool.Services.FlushesEach;

    /// <inheritdoc/>
    public override bool IsBarrier => true;

    /// <inheritdoc/>
    public override int Waiters => 1;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        PartitionIndex index = _log!.Index;
        if (index.IsDeleted)
        {
            return true;
        }

        int timeBytes = _pool.Services.Times.BytesDue(index);
        if (!writer.TryReserve(_recordBytes + timeBytes))
        {
            return false;
        }

        Offset first = index.Next;
        if (timeBytes > 0)
        {
            _pool.Services.Times.Mark(writer, index, first);
        }

        Span<byte> batch = MemoryMarshal.AsMemory(_batch.Bytes).Span;
        BatchHeader.WriteBaseOffset(batch, first);
        Span<byte> frame = stackalloc byte[RecordFrame.Bytes];
        RecordFrame.Write(frame, batch, RecordKind.Batch, index.Partition, writer.Current.Generation, writer.FlushedTo, writer.SaltHere);
        JournalFile file = writer.Current;
        int at = writer.Append(frame, batch);
        int bytes = frame.Length + batch.Length;
        index.Add(file, new BatchSlot(first, _batch.Span, at, bytes, _batch.MaxTimestamp), _batch.Span - _batch.Count);
        _pool.Services.Flusher.CountBytes(bytes);
        _pool.Services.Meter.Appended(_batch.Count, bytes);
        _first = first;
        return true;
    }

    /// <inheritdoc/>
    public override void Publish()
    {
        if (_first is not null)
        {
            _log!.Index.Publish();
            _pool.Services.Flusher.Touch(_log.Index);
        }
    }

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        TopicName topic = _log!.Topic;
        AppendResult? result = _first is { } first ? new AppendResult(first, _batch.Count, reached) : null;
        Release();
        if (result is { } stored)
        {
            _core.SetResult(stored);
        }
        else
        {
            _core.SetException(new TopicDeletedException(topic));
        }
    }

    /// <inheritdoc/>
    public override void Fail(StorageException cause)
    {
        Release();
        _core.SetException(cause);
    }

    public AppendResult GetResult(short token)
    {
        try
        {
            return _core.GetResult(token);
        }
        finally
        {
            _core.Reset();
            _pool.Return(this);
        }
    }

    public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    private void Take(PartitionLog log, in ReadyBatch batch, int recordBytes)
    {
        _log = log;
        _batch = batch;
        _recordBytes = recordBytes;
        _first = null;
        if (batch.Memory is { } memory)
        {
            memory.Hold();
            return;
        }

        _copy = ArrayPool<byte>.Shared.Rent(batch.Bytes.Length);
        batch.Bytes.CopyTo(_copy);
        _batch = batch.In(_copy.AsMemory(0, batch.Bytes.Length));
    }

    private void Release()
    {
        _batch.Memory?.LetGo();
        if (_copy.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_copy);
            _copy = [];
        }

        _pool.Services.Budget.Return(_recordBytes);
        _batch = default;
        _log = null;
    }

    /// <summary>Works of one engine; keeps at most <see cref="Limits.PooledBatchesMax"/>.</summary>
    internal sealed class Pool(StagedBatch.Services services)
    {
        private readonly FreeList<ReadyAppendWork> _free = new(Limits.PooledBatchesMax);

        public StagedBatch.Services Services { get; } = services;

        /// <summary>A work for <paramref name="batch"/>, which takes <paramref name="recordBytes"/> as a padded record; the budget has them. Its bytes are copied unless they lie in memory that can be held.</summary>
        public ReadyAppendWork Rent(PartitionLog log, in ReadyBatch batch, int recordBytes)
        {
            ReadyAppendWork work = _free.Take() ?? new ReadyAppendWork(this);
            work.Take(log, batch, recordBytes);
            return work;
        }

        public void Return(ReadyAppendWork work) => _ = _free.Keep(work);
    }
}
