namespace Walrus.Cluster;

/// <summary>
/// Limits how many very large records a node's queues hold at once. A queue learns a record's size only by reading it, and many queues can
/// reach the same record at the same moment. Thread-safe.
/// </summary>
#pragma warning disable CA1001 // The semaphore has no wait handle.
internal sealed class LargeReads(TimeProvider time)
#pragma warning restore CA1001
{
    /// <summary>A larger read contains a batch above the default size limit.</summary>
    public const int OrdinaryBytesMax = 3 * PortableSegment.PieceBytesMax;

    private const int PermitsMax = 2;

    /// <summary>An idle queue can keep a prefetched record indefinitely, and must not block the others for longer than this.</summary>
    private static readonly TimeSpan HoldMax = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _permits = new(PermitsMax, PermitsMax);

    /// <summary>Returns a permit if one is free.</summary>
    public IDisposable? TryAcquire() => _permits.Wait(0, CancellationToken.None) ? new Permit(_permits, time) : null;

    public async Task<IDisposable> AcquireAsync(CancellationToken cancellationToken)
    {
        await _permits.WaitAsync(cancellationToken);
        return new Permit(_permits, time);
    }

    private sealed class Permit : IDisposable
    {
        private readonly ITimer? _expiry;
        private SemaphoreSlim? _permits;

        public Permit(SemaphoreSlim permits, TimeProvider time)
        {
            _permits = permits;
            _expiry = time.CreateTimer(static permit => ((Permit)permit!).Dispose(), this, HoldMax, Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            _expiry?.Dispose();
            Interlocked.Exchange(ref _permits, null)?.Release();
        }
    }
}
