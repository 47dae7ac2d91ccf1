using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// What is done to logs beside everything else: made, cut, deleted. Tried again while the disk is full, or the store of topics; ends with the host.
/// </summary>
internal sealed class SegmentWork(TimeProvider time, ReplicationLog log, CancellationToken stop)
{
    private readonly ChangeSignal _ended = new();
    private int _running;

    /// <summary>Begins <paramref name="work"/> now.</summary>
    /// <param name="what">What it is, for people.</param>
    /// <param name="segment">Of which segment.</param>
    /// <param name="work">Is called again after a transient fault of the store.</param>
    public void Begin(string what, SegmentId segment, Func<CancellationToken, Task> work) => _ = RunAsync(what, segment, work);

    /// <summary>Completes when nothing is under way.</summary>
    public Task SettleAsync() => _ended.UntilAsync(() => Volatile.Read(ref _running) == 0, CancellationToken.None);

    private async Task RunAsync(string what, SegmentId segment, Func<CancellationToken, Task> work)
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
                    log.WorkPostponed(what, segment, fault.Message);
                }

                await Task.Delay(Limits.SegmentWorkRetry, time, stop);
            }
        }
        catch (Exception end) when (end is OperationCanceledException or TopicDeletedException)
        {
            // The host ends, or the log was deleted meanwhile, by a later decision.
        }
        catch (Exception fault)
        {
            log.WorkFailed(what, segment, fault.Message);
        }
        finally
        {
            _ = Interlocked.Decrement(ref _running);
            _ended.Raise();
        }
    }
}
