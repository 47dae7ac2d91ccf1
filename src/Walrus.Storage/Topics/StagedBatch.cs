using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>
/// A batch that concurrent appends to one partition can join until the committer writes it. Filled under the <see cref="Staging"/> lock.
/// </summary>
internal sealed class StagedBatch(EngineContext context) : QueuedAppend(context)
{
    private readonly List<AppendRequest> _requests = [];
    private Offset _base;
    private long _startedAt;

    /// <summary>The record being built.</summary>
    public BatchBuilder Builder { get; } = new(System.Buffers.ArrayPool<byte>.Shared);

    /// <inheritdoc/>
    public override int Waiters => _requests.Count;

    /// <inheritdoc/>
    public override int StagedBytes => BudgetBytes;

    /// <summary>
    /// The value of <see cref="Committer.Barriers"/> when this batch was opened. Once that count changes, appends may no longer join the
    /// batch, because they would overtake other queued work, such as a truncation.
    /// </summary>
    public int Barriers { get; private set; }

    /// <inheritdoc/>
    protected override ProducerStamp? Producer => Builder.Count > 0 ? Builder.Producer : null;

    /// <summary>Begins a batch for a partition. <paramref name="startedAt"/> is 0 unless durations are measured.</summary>
    public void Open(PartitionLog log, int barriers, long startedAt)
    {
        Begin(log, budgetBytes: 0);
        Barriers = barriers;
        _startedAt = startedAt;
    }

    /// <summary>
    /// Registers a waiter for the last <paramref name="count"/> entries. The batch takes over the commit queue capacity that was reserved
    /// for them.
    /// </summary>
    public AppendRequest Join(int count, int budgetBytes)
    {
        BudgetBytes += budgetBytes;
        AppendRequest request = Context.Requests.Rent(Builder.Count - count, count);
        _requests.Add(request);
        return request;
    }

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        Log.Staging.Close(this);
        if (Builder.Count == 0 || IsRejected())
        {
            return true;
        }

        _base = Log.Index.Next;
        if (TryReserve(writer, Builder.RecordBytes, _base))
        {
            _ = Store(writer, Builder.Seal(_base));
        }

        return IsWritten;
    }

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        if (Rejection is { } rejection)
        {
            Fail(rejection);
            return;
        }

        foreach (AppendRequest request in _requests)
        {
            request.SetResult(_base, reached);
        }

        Log.Staging.Measured(_startedAt);
        Release();
    }

    /// <inheritdoc/>
    public override void Fail(StorageException cause)
    {
        Log.Staging.Close(this);
        RecordFailure(cause);
        foreach (AppendRequest request in _requests)
        {
            request.SetException(cause);
        }

        Release();
    }

    /// <inheritdoc/>
    protected override void Release()
    {
        base.Release();
        _requests.Clear();
        Builder.Reset();
        if (!Context.FreeBatches.Keep(this))
        {
            Builder.Dispose();
        }
    }
}
