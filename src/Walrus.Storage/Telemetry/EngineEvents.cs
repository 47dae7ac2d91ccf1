using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Walrus.Storage.Telemetry;

/// <summary>Publishes engine events. Use <c>events.Watched?.Raise(new ...)</c> to avoid allocating when there are no subscribers.</summary>
internal sealed class EngineEvents(TimeProvider time)
{
    private readonly Lock _gate = new();
    private ImmutableArray<EngineEvent> _opening = [];
    private volatile ChannelWriter<EngineEvent>[] _watches = [];
    private bool _isEnded;

    /// <summary>
    /// Returns this object if events have a subscriber, and otherwise null, so that <c>Watched?.Raise(...)</c> skips allocating the event.
    /// </summary>
    public EngineEvents? Watched => _watches.Length > 0 ? this : null;

    /// <summary>Queues an event for all subscribers. Never blocks, throws or runs callbacks.</summary>
    public void Raise(EngineEvent happened)
    {
        happened.Time = time.GetUtcNow();
        lock (_gate)
        {
            foreach (ChannelWriter<EngineEvent> watch in _watches)
            {
                watch.TryWrite(happened);
            }
        }
    }

    /// <summary>
    /// Sets the events about opening the store, which every subscriber receives first. Call before the opened engine is returned to its
    /// caller.
    /// </summary>
    public void OpenedWith(RecoveryReport report)
    {
        EngineEvent.Opened opened = new(report) { Time = time.GetUtcNow() };
        _opening = report.CutAt is { } cut
            ? [opened, new EngineEvent.TailCut(cut.Path, cut.Position, report.BytesCut) { Time = opened.Time }]
            : [opened];
    }

    /// <summary>Raises the final event, which reports that the engine is closed, and ends all subscriptions.</summary>
    public void End()
    {
        lock (_gate)
        {
            _isEnded = true;
            Raise(new EngineEvent.Closed());
            Array.ForEach(_watches, static watch => watch.TryComplete());
        }
    }

    /// <summary>Streams events until the engine closes. A full queue drops its oldest events and reports the count.</summary>
    public async IAsyncEnumerable<EngineEvent> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        long dropped = 0;
        Channel<EngineEvent> watch = Channel.CreateBounded<EngineEvent>(
            new BoundedChannelOptions(LogEngine.EventsPerWatcherMax) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true },
            _ => Interlocked.Increment(ref dropped));
        Add(watch);
        try
        {
            foreach (EngineEvent before in _opening)
            {
                yield return before;
            }

            while (await watch.Reader.WaitToReadAsync(cancellationToken) && watch.Reader.TryRead(out EngineEvent? next))
            {
                // Report dropped events first, because they are older than the event just read.
                if (Interlocked.Exchange(ref dropped, 0) is var missed and > 0)
                {
                    yield return new EngineEvent.EventsDropped(missed) { Time = next.Time };
                }

                yield return next;
            }
        }
        finally
        {
            Remove(watch);
        }
    }

    private void Add(ChannelWriter<EngineEvent> watch)
    {
        lock (_gate)
        {
            if (_isEnded)
            {
                watch.Complete();
                return;
            }

            _watches = [.. _watches, watch];
        }
    }

    private void Remove(ChannelWriter<EngineEvent> watch)
    {
        lock (_gate)
        {
            _watches = [.. _watches.Where(other => other != watch)];
        }
    }
}
