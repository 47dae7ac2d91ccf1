using System.Diagnostics;
using Walrus.Storage.Format;
using Walrus.Storage.Telemetry;

namespace Walrus.Storage.Journal;

/// <summary>
/// Flushes the journal, concurrently with appends, and advances each partition's durable end. A failed flush fails the engine.
/// </summary>
internal sealed class Flusher(JournalWriter writer, EngineHealth health, StorageMeter meter, TimeProvider time, EngineEvents events)
{
    private readonly FlushCoalescer _turns = new();
    private readonly Lock _touchedGate = new();
    private List<FlushedLog> _touched = [];
    private List<FlushedLog> _publishing = [];
    private long _appendedBytes;
    private long _appendedBytesAtFlush;
    private long _durableBytes;
    private long _startedAt = time.GetTimestamp();
    private volatile bool _isRunning;

    /// <summary>How long the current flush has been running, or zero.</summary>
    public TimeSpan RunningTime => _isRunning ? time.GetElapsedTime(Volatile.Read(ref _startedAt)) : TimeSpan.Zero;

    /// <summary>The time since the last flush began, or zero while any append is not durable.</summary>
    public TimeSpan IdleTime => VolatileBytes > 0 ? TimeSpan.Zero : time.GetElapsedTime(Volatile.Read(ref _startedAt));

    /// <summary>Bytes appended since the last flush began.</summary>
    public long UnflushedBytes => Volatile.Read(ref _appendedBytes) - Volatile.Read(ref _appendedBytesAtFlush);

    /// <summary>
    /// True if a background flush should start. That happens at half of the unflushed-bytes limit, so that appends can continue during the
    /// flush.
    /// </summary>
    public bool IsDue => UnflushedBytes > writer.UnflushedBytesMax / 2;

    /// <summary>True while more than <see cref="JournalWriter.UnflushedBytesMax"/> is not durable.</summary>
    public bool IsOverdue => VolatileBytes > writer.UnflushedBytesMax;

    /// <summary>
    /// A callback that requests a background flush. Called under the journal write lock for each batch while more than half of the
    /// unflushed-bytes limit is used. Must not block.
    /// </summary>
    public Action? OnDue { get; set; }

    /// <summary>
    /// The bytes that are appended but not yet durable: <see cref="UnflushedBytes"/> plus the bytes of the running flush.
    /// </summary>
    private long VolatileBytes => Volatile.Read(ref _appendedBytes) - Volatile.Read(ref _durableBytes);

    /// <summary>
    /// Adds a log to the list of logs with unflushed entries. Call after publishing the log's new end offset. Checking
    /// <see cref="FlushedLog.IsTouched"/> without the lock is safe: a flush clears that flag before it reads the end offset, and both
    /// threads use a full memory fence.
    /// </summary>
    public void Touch(FlushedLog index)
    {
        if (index.IsTouched)
        {
            return;
        }

        lock (_touchedGate)
        {
            if (!index.IsTouched)
            {
                index.IsTouched = true;
                _touched.Add(index);
            }
        }
    }

    /// <summary>Counts bytes toward the unflushed limit. Requires the journal write lock.</summary>
    public void CountBytes(int bytes)
    {
        Volatile.Write(ref _appendedBytes, _appendedBytes + bytes);
        if (IsDue)
        {
            OnDue?.Invoke();
        }
    }

    /// <summary>
    /// Applies backpressure if the unflushed bytes exceed their limit: waits for the running flush, then flushes again if that was not
    /// enough. Requires the journal write lock.
    /// </summary>
    /// <inheritdoc cref="Flush" path="/exception"/>
    public void AwaitBound()
    {
        if (!IsOverdue)
        {
            return;
        }

        long since = time.GetTimestamp();
        _turns.AwaitRunning();
        if (IsOverdue)
        {
            writer.WriteOut();
            Flush();
        }

        writer.Current.WritesBehind?.CountWait(time.GetElapsedTime(since));
    }

    /// <summary>
    /// Flushes the journal for a caller that holds the journal write lock. The duration of a large flush updates the disk throughput
    /// estimate.
    /// </summary>
    public void FlushGroup()
    {
        WritebackPacer? paced = VolatileBytes >= DiskThroughputEstimator.JournalBehindBytesMin ? writer.Current.WritesBehind : null;
        long since = time.GetTimestamp();
        Flush();
        paced?.CountWait(time.GetElapsedTime(since));
    }

    /// <summary>Makes all earlier appends durable, and advances the durable end offsets of their partitions.</summary>
    /// <exception cref="FlushFailedException">This flush failed.</exception>
    /// <exception cref="EngineFailedException">An earlier flush failed.</exception>
    public void Flush()
    {
        if (!_turns.TryBegin())
        {
            return;
        }

        bool hasSucceeded = false;
        try
        {
            health.ThrowIfFailed();
            CaptureEnds();

            // Read the journal's end after the partitions' end offsets, so that it includes all entries below those offsets.
            JournalPosition target = writer.End;
            long started = Begin();
            long bytes = UnflushedBytes;
            using Activity? activity = meter.Activities.Flush(bytes);
            Volatile.Write(ref _appendedBytesAtFlush, _appendedBytesAtFlush + bytes);
            FlushFiles(activity);
            PublishDurable(target, bytes, time.GetElapsedTime(started));
            hasSucceeded = true;
        }
        finally
        {
            _turns.End(hasSucceeded);
        }
    }

    /// <summary>Flushes a full journal file, unless an earlier flush has already made all of it durable.</summary>
    /// <exception cref="FlushFailedException">This flush failed.</exception>
    /// <exception cref="EngineFailedException">An earlier flush failed.</exception>
    public void FlushFull(JournalFile full)
    {
        health.ThrowIfFailed();
        if (writer.FlushedTo.Generation <= full.Generation)
        {
            Flush();
        }
    }

    /// <summary>
    /// Writes and flushes the records of a group commit in one operation, then makes them visible to readers. Returns false without side
    /// effects if that is not possible. Requires the journal write lock. A failure is fatal.
    /// </summary>
    public bool TryWriteOutAndFlush(List<StagedWork> group)
    {
        if (!writer.CanWriteOutAndFlush || !_turns.TryBegin())
        {
            return false;
        }

        bool hasSucceeded = false;
        try
        {
            health.ThrowIfFailed();
            long started = Begin();
            long bytes = UnflushedBytes;
            using Activity? activity = meter.Activities.Flush(bytes);
            WriteOutAndFlush(activity);
            TimeSpan took = time.GetElapsedTime(started);
            Volatile.Write(ref _appendedBytesAtFlush, _appendedBytesAtFlush + bytes);
            group.ForEach(static work => work.Publish());
            CaptureEnds();
            PublishDurable(writer.End, bytes, took);
            hasSucceeded = true;
            return true;
        }
        finally
        {
            _turns.End(hasSucceeded);
        }
    }

    private long Begin()
    {
        long now = time.GetTimestamp();
        Volatile.Write(ref _startedAt, now);
        _isRunning = true;
        return now;
    }

    private void PublishDurable(JournalPosition target, long bytes, TimeSpan took)
    {
        _isRunning = false;
        meter.Flushed(took);
        if (target > writer.FlushedTo)
        {
            writer.Current.WritesBehind?.CountFlush(took);
        }

        writer.FlushedTo = target;
        Volatile.Write(ref _durableBytes, _durableBytes + bytes);
        foreach (FlushedLog index in _publishing)
        {
            index.PublishDurable();
        }

        _publishing.Clear();
        events.Watched?.Raise(new EngineEvent.Flushed(bytes, took));
    }

    private void CaptureEnds()
    {
        lock (_touchedGate)
        {
            (_touched, _publishing) = (_publishing, _touched);
            foreach (FlushedLog index in _publishing)
            {
                index.IsTouched = false;
            }

            // If a writer skipped Touch because IsTouched was still set, this fence ensures that CaptureEnd sees its new end offset.
            Interlocked.MemoryBarrier();
            foreach (FlushedLog index in _publishing)
            {
                index.CaptureEnd();
            }
        }
    }

    private void WriteOutAndFlush(Activity? activity)
    {
        try
        {
            writer.WriteOutAndFlush();
        }
        catch (FlushFailedException failure)
        {
            _ = activity?.SetStatus(ActivityStatusCode.Error, failure.Message);
            health.Fail(failure);
            throw;
        }
    }

    /// <summary>Any exception from a flush fails the engine.</summary>
    private void FlushFiles(Activity? activity)
    {
        try
        {
            writer.Dirty.FlushAll();
        }
        catch (Exception fault)
        {
            FlushFailedException failure =
                fault as FlushFailedException ?? new FlushFailedException(writer.Current.File.Path, fault.Message, fault);
            _ = activity?.SetStatus(ActivityStatusCode.Error, failure.Message);
            health.Fail(failure);
            throw failure;
        }
    }
}
