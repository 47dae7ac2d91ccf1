using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Runs up to <paramref name="runsMax"/> background jobs, at most one per segment. After a job fails, its segment gets no new job for the
/// backoff time <paramref name="rest"/>. All calls must come from a single loop.
/// </summary>
internal sealed class SegmentJobs(int runsMax, TimeSpan rest, TimeProvider time) : IDisposable
{
    private readonly Dictionary<SegmentId, Task> _running = [];
    private readonly Dictionary<SegmentId, TimeSpan> _resting = [];
    private readonly ConcurrentQueue<(SegmentId Segment, bool IsDone)> _ended = new();
    private readonly long _start = time.GetTimestamp();
    private CancellationTokenSource _stop = new();

    /// <summary>Called on any thread when a job finishes.</summary>
    public Action Ended { get; init; } = static () => { };

    /// <summary>Called on any thread when a job throws. The segment then backs off.</summary>
    public Action<SegmentId, Exception> Failed { get; init; } = static (_, _) => { };

    public bool HasRoom => _running.Count < runsMax;

    /// <summary>The number of jobs that are running, or have finished since the last <see cref="SweepAsync"/>.</summary>
    public int Count => _running.Count;

    /// <summary>The number of segments in backoff.</summary>
    public int Resting => _resting.Count;

    /// <summary>
    /// Runs <paramref name="loop"/> until cancelled, then stops and awaits all jobs. An exception in the loop is passed to
    /// <paramref name="died"/> and rethrown.
    /// </summary>
    public async Task RunAsync(
        TriggeredLoop loop, Func<CancellationToken, ValueTask> iteration, Action<Exception> died, CancellationToken cancellationToken)
    {
        try
        {
            await loop.RunAsync(iteration, TriggeredLoop.FailoverLookPause, cancellationToken).ReportingDefectsAsync(
                died, cancellationToken);
        }
        finally
        {
            await StopAsync();
        }
    }

    /// <summary>Removes finished jobs and expired backoffs. Returns true if anything was removed.</summary>
    public async ValueTask<bool> SweepAsync()
    {
        bool any = false;
        TimeSpan now = time.GetElapsedTime(_start);
        while (_ended.TryDequeue(out (SegmentId Segment, bool IsDone) ended))
        {
            any = true;
            if (_running.Remove(ended.Segment, out Task? task))
            {
                await task;
            }

            if (!ended.IsDone)
            {
                _resting[ended.Segment] = now + rest;
            }
        }

        foreach (SegmentId segment in _resting.Where(item => item.Value <= now).Select(item => item.Key).ToArray())
        {
            any = true;
            _resting.Remove(segment);
        }

        return any;
    }

    /// <summary>
    /// Starts a job for a segment. Returns false if the job limit is reached, or the segment already has a job or is in backoff.
    /// <paramref name="work"/> returns true on success, and must honour cancellation.
    /// </summary>
    public bool TryBegin(SegmentId segment, Func<CancellationToken, Task<bool>> work)
    {
        if (!HasRoom || _running.ContainsKey(segment) || _resting.ContainsKey(segment))
        {
            return false;
        }

        CancellationToken stop = _stop.Token;
        _running.Add(segment, BackgroundWork.Start(() => RunAsync(segment, work, stop), CancellationToken.None));
        return true;
    }

    /// <summary>Cancels and awaits all jobs. New jobs may start afterwards.</summary>
    public async Task StopAsync()
    {
        if (_running.Count > 0)
        {
            await _stop.CancelAsync();
            await Task.WhenAll(_running.Values);
            _stop.Dispose();
            _stop = new CancellationTokenSource();
        }

        _running.Clear();
        _resting.Clear();
        _ended.Clear();
    }

    public void Dispose() => _stop.Dispose();

    private async Task RunAsync(SegmentId segment, Func<CancellationToken, Task<bool>> work, CancellationToken stop)
    {
        bool isDone = false;
        try
        {
            isDone = await work(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Cancelled by StopAsync.
        }
        catch (Exception defect)
        {
            // One segment's failure must not stop the other jobs.
            Failed(segment, defect);
        }
        finally
        {
            _ended.Enqueue((segment, isDone));
            Ended();
        }
    }
}
