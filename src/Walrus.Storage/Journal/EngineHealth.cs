using Walrus.Storage.Files;

namespace Walrus.Storage.Journal;

/// <summary>
/// Tracks whether the engine is open, failed or closed. The first failure is permanent, because the disk contents are then unknown.
/// </summary>
internal sealed class EngineHealth(Type engine, ILockedDirectory? place)
{
    private readonly TaskCompletionSource<StorageException> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private StorageException? _failure;
    private volatile bool _isClosed;

    /// <summary>Called once, with the engine's first failure, on the thread where it occurred. Must not block.</summary>
    public Action<StorageException>? OnFailed { get; set; }

    /// <summary>The error that first failed the engine, or null while it is healthy.</summary>
    public StorageException? Failure => Volatile.Read(ref _failure);

    /// <summary>Completes with the error that first failed the engine. Never completes while the engine is healthy.</summary>
    public Task<StorageException> Failed => _failed.Task;

    public EngineState State => _isClosed ? EngineState.Closed
        : Failure is null ? EngineState.Open : EngineState.Failed;

    /// <summary>Records the first failure. Reports file errors as <see cref="StoreGoneException"/> if the directory was removed.</summary>
    public void Fail(StorageException fault)
    {
        StorageException cause = fault is FileAccessException && place is { IsGone: true }
            ? new StoreGoneException(place.Directory)
            : fault;
        if (Interlocked.CompareExchange(ref _failure, cause, null) is null)
        {
            OnFailed?.Invoke(cause);
            _failed.SetResult(cause);
        }
    }

    /// <summary>From here on every write and wait throws <see cref="ObjectDisposedException"/>.</summary>
    public void Close() => _isClosed = true;

    /// <summary>Throws if the engine has failed or was disposed.</summary>
    public void ThrowIfNotWritable()
    {
        ObjectDisposedException.ThrowIf(_isClosed, engine);
        ThrowIfFailed();
    }

    /// <summary>Throws <see cref="EngineFailedException"/> if a write or flush has failed.</summary>
    public void ThrowIfFailed()
    {
        if (Failure is { } cause)
        {
            throw new EngineFailedException(cause);
        }
    }
}
