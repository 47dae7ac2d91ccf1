using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Creates, truncates and deletes replica logs in the background. While the disk is full or the storage engine is at its topic limit,
/// retries until the node stops.
/// </summary>
internal sealed class SegmentWork(TimeProvider time, ReplicationLog log, CancellationToken stop)
{
    /// <summary>Retry interval for creating, truncating or deleting a log after a disk-full error.</summary>
    public static readonly TimeSpan WorkRetry = TimeSpan.FromSeconds(1);

    private const string AllSegments = "(all)";

    private readonly ChangeSignal _ended = new();
    private int _running;

    /// <summary>Starts a job, which is rerun after transient storage errors.</summary>
    /// <param name="what">Describes the job in logs.</param>
    /// <param name="segment">The job's segment, or null if the job concerns all segments.</param>
    /// <param name="work">The job.</param>
    public void Begin(string what, SegmentId? segment, Func<CancellationToken, Task> work) => _ = RunAsync(what, segment, work);

    /// <summary>Waits until no job is running.</summary>
    public Task SettleAsync() => _ended.UntilAsync(() => Volatile.Read(ref _running) == 0, CancellationToken.None);

    private async Task RunAsync(string what, SegmentId? segment, Func<CancellationToken, Task> work)
    {
        _ = Interlocked.Increment(ref _running);
        try
        {
            while (true)
            {
                try
                {
                    await work(stop);
                    return;
                }
                catch (StorageException fault) when (fault.IsTransient || fault is TooManyTopicsException)
                {
                    log.WorkPostponed(what, (object?)segment ?? AllSegments, fault.Message);
                }

                await Task.Delay(WorkRetry, time, stop);
            }
        }
        catch (Exception end) when (end is OperationCanceledException or TopicDeletedException)
        {
            // The host is stopping, or the log was deleted concurrently.
        }
        catch (Exception fault)
        {
            log.WorkFailed(what, (object?)segment ?? AllSegments, fault.Message);
        }
        finally
        {
            _ = Interlocked.Decrement(ref _running);
            _ended.Raise();
        }
    }
}
