using Walrus.Storage.Workers;

namespace Walrus.Storage.Journal;

/// <summary>
/// Flushes the journal on a timer, and whenever the unflushed bytes reach half of their limit. Runs on a dedicated thread, because a flush
/// blocks on the disk.
/// </summary>
internal sealed class BackgroundFlusher : IDisposable
{
    private readonly Flusher _flusher;
    private readonly JournalWriter _writer;
    private readonly Committer _committer;
    private readonly EngineWorker _worker;
    private readonly ITimer? _timer;
    private bool _hasTicked;
    private volatile bool _stopping;

    /// <summary>A null <paramref name="interval"/> disables timed flushes.</summary>
    public BackgroundFlusher(
        Flusher flusher, JournalWriter writer, Committer committer, EngineWorkers workers, TimeSpan? interval, TimeProvider time)
    {
        _flusher = flusher;
        _writer = writer;
        _committer = committer;
        _worker = workers.Create("walrus-flush", Round);
        if (interval is { } period)
        {
            _timer = time.CreateTimer(_ => Tick(), null, period, period);
        }
    }

    public void Start()
    {
        _flusher.OnDue = () => _worker.Wake();
        _worker.Start();
    }

    /// <summary>Stops the thread and waits for any running flush.</summary>
    public void Stop()
    {
        _stopping = true;
        _worker.Stop();
        _worker.Join();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _timer?.Dispose();
        _worker.Dispose();
    }

    private void Tick()
    {
        Volatile.Write(ref _hasTicked, true);
        _worker.Wake();
    }

    private bool Round()
    {
        if (_stopping)
        {
            return false;
        }

        if (IsDueByClock() || _flusher.IsDue)
        {
            Flush();
        }

        return true;
    }

    private bool IsDueByClock()
    {
        if (!Interlocked.Exchange(ref _hasTicked, false))
        {
            return false;
        }

        _committer.AwaitClosedBatch();
        return _writer.End > _writer.FlushedTo;
    }

    private void Flush()
    {
        try
        {
            // Record the new flushed position (a flush marker) only if this flush covers entries. Otherwise each marker would itself
            // trigger another flush and another marker.
            bool coversEntries = _flusher.UnflushedBytes > 0;
            _flusher.Flush();
            if (coversEntries)
            {
                _committer.Submit(JournalCommand.FlushMark(), mayRunHere: false);
            }
        }
        catch (StorageException)
        {
            // The flusher has recorded the error in EngineHealth, which reports it to every later caller.
        }
    }
}
