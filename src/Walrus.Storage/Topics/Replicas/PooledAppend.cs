using System.Threading.Tasks.Sources;
using Walrus.Storage.Format;

namespace Walrus.Storage.Topics.Replicas;

/// <summary>A pooled append of encoded batches. Its task must be awaited only once.</summary>
internal abstract class PooledAppend<T>(EngineContext context) : QueuedAppend(context), IValueTaskSource<T>
{
    private readonly PostedContinuation _continuation = new();
    private ManualResetValueTaskSourceCore<T> _core;
    private byte[] _copy = [];

    /// <summary>Completes when the append is written to the journal and, if the engine flushes every append, flushed.</summary>
    public ValueTask<T> Task => new(this, _core.Version);

    /// <inheritdoc/>
    public override bool IsBarrier => true;

    /// <inheritdoc/>
    public override int Waiters => 1;

    /// <inheritdoc/>
    public override void Fail(StorageException cause)
    {
        RecordFailure(cause);
        Release();
        _core.SetException(cause);
    }

    public T GetResult(short token)
    {
        try
        {
            return _core.GetResult(token);
        }
        finally
        {
            _core.Reset();
            Recycle();
        }
    }

    public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _continuation.OnCompleted(ref _core, continuation, state, token, flags);

    protected void Succeed(T result)
    {
        Release();
        _core.SetResult(result);
    }

    /// <summary>A copy of the caller's bytes, valid until the append is done.</summary>
    protected Memory<byte> Copy(ReadOnlySpan<byte> bytes)
    {
        PooledBytes.Grow(ref _copy, bytes.Length);
        bytes.CopyTo(_copy);
        return _copy.AsMemory(0, bytes.Length);
    }

    /// <inheritdoc/>
    protected override void Release()
    {
        PooledBytes.Return(ref _copy);
        base.Release();
    }

    protected abstract void Recycle();
}
