using Walrus.Storage.Files;

namespace Walrus.Storage.Journal;

/// <summary>
/// Whether the engine may still write. The first failure wins and is final: after a failed flush the disk's contents are unknown, so only reopening, with its
/// recovery, ends that state.
/// </summary>
/// <param name="engine">Named when it is used after its end.</param>
/// <param name="place">The store's directory; null where its removal cannot be noticed.</param>
internal sealed class EngineHealth(Type engine, IHeldPlace? place)
{
    private readonly TaskCompletionSource<StorageException> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private StorageException? _failure;
    private volatile bool _isClosed;

    /// <summary>Called once, with the first cause, on the thread that met it; must not block.</summary>
    public Action<StorageException>? OnFailed { get; set; }

    /// <summary>The first cause, null while healthy.</summary>
    public StorageException? Failure => Volatile.Read(ref _failure);

    /// <summary>Completes with the first cause; never while healthy.</summary>
    public Task<StorageException> Failed => _failed.Task;

    public EngineState State => _isClosed ? EngineState.Closed
        : Failure is null ? EngineState.Open : EngineState.Failed;

    /// <summary>A busy engine misses a file of a directory that is gone before <see cref="PlaceWatch"/> looks. The cause is the directory then.</summary>
    public void Fail(StorageException fault)
    {
        StorageException cause = fault is FileAccessException && place is { IsGone: true } ? new StoreGoneException(place.Directory) : fault;
        if (Interlocked.CompareExchange(ref _failure, cause, null) is null)
        {
            OnFailed?.Invoke(cause);
            _failed.SetResult(cause);
        }
    }

    /// <summary>From here on every write and wait throws <see cref="ObjectDisposedException"/>.</summary>
    public void Close() => _isClosed = true;

    /// <summary>Nothing while the engine takes writes.</summary>
    /// <exception cref="EngineFailedException">A write or flush failed before.</exception>
    /// <exception cref="ObjectDisposedException">The engine was disposed.</exception>
    public void ThrowIfNotWritable()
    {
        ObjectDisposedException.ThrowIf(_isClosed, engine);
        ThrowIfFailed();
    }

    /// <summary>Nothing while no write or flush has failed.</summary>
    /// <exception cref="EngineFailedException">One has.</exception>
    public void ThrowIfFailed()
    {
        if (Failure is { } cause)
        {
            throw new EngineFailedException(cause);
        }
    }
}
