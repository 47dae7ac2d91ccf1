using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Frontends.Kafka.Fetching;

/// <summary>
/// An asynchronous read of one partition, which owns the resulting buffer. A Fetch response does not wait for a slow read. The read
/// continues, and the connection's next Fetch can use its result.
/// </summary>
/// <param name="task">The read.</param>
/// <param name="from">The first offset.</param>
/// <param name="tail">The segments and the high watermark when the read started.</param>
/// <param name="bytesMax">The requested size.</param>
/// <param name="startedAt">The timestamp of the start.</param>
internal sealed class PendingRead(Task<PartitionRead> task, Offset from, PartitionTail tail, int bytesMax, long startedAt)
{
    /// <summary>How long the result of a slow read waits for the next request.</summary>
    private static readonly TimeSpan ParkedMax = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private MemoryLease? _charge;
    private bool _hasExpiry;
    private bool _isReleased;

    public Offset From => from;

    public PartitionMetadata Metadata => tail.Metadata;

    public Offset HighWatermark => tail.HighWatermark;

    public int BytesMax => bytesMax;

    public long StartedAt => startedAt;

    /// <summary>True from <see cref="Park"/> until <see cref="TryResume"/>.</summary>
    public bool IsParked { get; private set; }

    /// <summary>The result of the read. Null until <see cref="TryFinish"/> has returned true.</summary>
    public PartitionRead? Result { get; private set; }

    /// <summary>Sets <see cref="Result"/> if the read has finished. Returns true only for the call that sets it.</summary>
    public bool TryFinish()
    {
        bool isNew = Result is null && task.IsCompleted;
        Result = isNew ? task.GetAwaiter().GetResult() : Result;
        return isNew;
    }

    /// <summary>
    /// Keeps an unfinished read for the connection's next request. Its result is discarded if no request takes it within
    /// <see cref="ParkedMax"/>.
    /// </summary>
    public void Park(ByteBudget? budget, TimeProvider time)
    {
        lock (_gate)
        {
            IsParked = true;
            if (!_hasExpiry)
            {
                _hasExpiry = true;
                _ = BackgroundWork.Start(() => ExpireAsync(budget, time));
            }
        }
    }

    /// <summary>Transfers a parked read to the current request. Returns false if it has expired.</summary>
    public bool TryResume()
    {
        lock (_gate)
        {
            IsParked = false;
            _charge?.Dispose();
            return !_isReleased;
        }
    }

    /// <summary>Returns the buffer to its pool, now or when the read finishes. Idempotent.</summary>
    public void Release()
    {
        lock (_gate)
        {
            _charge?.Dispose();
            if (!_isReleased)
            {
                _isReleased = true;
                _ = ReleaseAsync();
            }
        }
    }

    private async Task ReleaseAsync()
    {
        await task.Quietly();
        if (task.IsCompletedSuccessfully)
        {
            (await task).Buffer?.Release();
        }
    }

    private async Task ExpireAsync(ByteBudget? budget, TimeProvider time)
    {
        await task.Quietly();
        long bytes = task.IsCompletedSuccessfully ? (await task).Buffer?.Bytes ?? 0 : 0;
        lock (_gate)
        {
            _charge = IsParked && !_isReleased ? budget?.Charge(bytes) : null;
        }

        await Task.Delay(ParkedMax, time, CancellationToken.None);
        lock (_gate)
        {
            if (IsParked)
            {
                Release();
            }
        }
    }
}
