using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Walrus.Storage.Telemetry;

/// <summary>
/// Hands an engine's events to its watchers. To add a kind: a record in <see cref="EngineEvent"/>, and where it happens <c>events.Watched?.Raise(new ...)</c>,
/// which allocates no event without a watcher.
/// </summary>
internal sealed class EngineEvents(TimeProvider time)
{
    private readonly Lock _gate = new();
    private ImmutableArray<EngineEvent> _opening = [];
    private volatile ChannelWriter<EngineEvent>[] _watches = [];
    private bool _isEnded;

    /// <summary>This object while there is a watcher, else null.</summary>
    public EngineEvents? Watched => _watches.Length > 0 ? this : null;

    /// <summary>Hands an event to every watcher that is there now. Never blocks, never throws, runs no callback.</summary>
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

    /// <summary>Sets what every watch begins with. Before the engine is handed out.</summary>
    public void OpenedWith(RecoveryReport report)
    {
        EngineEvent.Opened opened = new(report) { Time = time.GetUtcNow() };
        _opening = report.CutAt is { } cut
            ? [opened, new EngineEvent.TailCut(cut.Path, cut.Position, report.BytesCut) { Time = opened.Time }]
            : [opened];
    }

    /// <summary>The engine is closed: all watches end after one last event.</summary>
    public void End()
    {
        lock (_gate)
        {
            _isEnded = true;
            Raise(new EngineEvent.Closed());
            Array.ForEach(_watches, static watch => watch.TryComplete());
        }
    }

    /// <summary>
    /// Events from the first step of the enumeration on, until the engine is closed. At most <see cref="Limits.EventsPerWatcherMax"/> wait; the oldest go first
    /// and are counted.
    /// </summary>
    public async IAsyncEnumerable<EngineEvent> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        long dropped = 0;
        Channel<EngineEvent> watch = Channel.CreateBounded<EngineEvent>(
            new BoundedChannelOptions(Limits.EventsPerWatcherMax) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true },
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
                // What was dropped lies before the event that was read.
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
