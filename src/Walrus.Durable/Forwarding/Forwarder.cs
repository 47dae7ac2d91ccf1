using Microsoft.Extensions.Logging;
using Walrus.Durable.Outbox;

namespace Walrus.Durable.Forwarding;

/// <summary>Reads the local log in order, routes entries to their partitions, and trims delivered entries. Thread-safe.</summary>
internal sealed partial class Forwarder : IAsyncDisposable
{
    private const int EntriesMax = 20_000; // The maximum number of entries held in memory, across all partitions.
    private const int BytesMax = 32 * 1024 * 1024;
    private const int TrimEntriesMin = 1_000;

    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SendingMax = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly EntryStore _store;
    private readonly IDurableTarget _target;
    private readonly EntryRouter _router;
    private readonly ForwarderContext _context;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _abort = new();
    private readonly Dictionary<TargetPartition, (Lane Lane, Task Running)> _lanes = [];
    private readonly Dictionary<TargetPartition, string> _problems = [];
    private readonly DeliveryTracker _arrived;
    private readonly long _first;
    private readonly Task _running;
    private TaskCompletionSource _progress = New();
    private Task _saving = Task.CompletedTask;
    private string? _problem;
    private long _bytes;
    private long _entries;
    private long _trimmed;

    public Forwarder(EntryStore store, IDurableTarget target, TimeProvider time, ILoggerFactory logging)
    {
        _store = store;
        _target = target;
        _router = new EntryRouter(store, target, time);
        _first = _trimmed = store.Start;
        _arrived = new DeliveryTracker(_first);
        _log = logging.CreateLogger("Walrus.Durable");
        _context = new ForwarderContext(time, Arrived, Report, Rejected, _stop.Token, _abort.Token);
        _running = Task.Run(RunAsync);
    }

    /// <summary>The number of entries whose delivery is not yet confirmed.</summary>
    public long Waiting
    {
        get
        {
            lock (_gate)
            {
                return _store.End - _first - _arrived.Count;
            }
        }
    }

    /// <summary>The error that currently blocks forwarding, or null.</summary>
    public string? Problem
    {
        get
        {
            lock (_gate)
            {
                return _problem ?? _problems.Values.FirstOrDefault() ?? _target.Problem;
            }
        }
    }

    /// <summary>
    /// Completes when the broker has confirmed all entries whose offset in the local log is below <paramref name="number"/>.
    /// </summary>
    public async Task WaitAsync(long number, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task progress;
            lock (_gate)
            {
                if (_arrived.All >= number)
                {
                    return;
                }

                progress = _progress.Task;
            }

            await Task.WhenAny(progress, _running).WaitAsync(cancellationToken).ConfigureAwait(false);
            ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, this);
            await (_running.IsFaulted ? _running : Task.CompletedTask).ConfigureAwait(false); // Rethrows a failure to read the log.
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _abort.CancelAfter(SendingMax);
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_lanes.Values.Select(static lane => lane.Running)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _saving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _target.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
        _abort.Dispose();
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task RunAsync()
    {
        try
        {
            await foreach (StoredEntry entry in _store.ReadAsync(_stop.Token).ConfigureAwait(false))
            {
                TargetPartition place = new(entry.Topic, await ChooseAsync(entry).ConfigureAwait(false));
                if (entry.Number < _store.StateOf(place)?.Next || _store.Rejected.Contains(entry.Number))
                {
                    Finish([entry]);
                    continue;
                }

                await EnterAsync(entry).ConfigureAwait(false);
                if (!_lanes.TryGetValue(place, out (Lane Lane, Task Running) there))
                {
                    Lane lane = new(place, _store, _target, _context);
                    there = (lane, lane.RunAsync());
                    _lanes.Add(place, there);
                }

                there.Lane.Add(entry);
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The producer was disposed.
        }
    }

    /// <summary>Returns the entry's partition. For a topic's first entry, queries the broker until it responds.</summary>
    private async ValueTask<int> ChooseAsync(StoredEntry entry)
    {
        if (entry.Partition is { } given)
        {
            return given;
        }

        Backoff? backoff = null;
        while (true)
        {
            try
            {
                int partition = await _router.ChooseAsync(entry, _stop.Token).ConfigureAwait(false);
                if (backoff is not null)
                {
                    Say(null);
                }

                return partition;
            }
            catch (TargetException failure)
            {
                Say(failure.Message);
                backoff ??= new Backoff(TimeSpan.FromMilliseconds(50), PauseMax, static () => 0);
                await Task.Delay(backoff.Next(), _context.Time, _stop.Token).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Waits until the entry fits within the memory limits.</summary>
    private async Task EnterAsync(StoredEntry entry)
    {
        while (true)
        {
            Task progress;
            lock (_gate)
            {
                if (_entries == 0 || (_entries < EntriesMax && _bytes + entry.Bytes <= BytesMax))
                {
                    _entries++;
                    _bytes += entry.Bytes;
                    return;
                }

                progress = _progress.Task;
            }

            await progress.WaitAsync(_stop.Token).ConfigureAwait(false);
        }
    }

    private void Arrived(IEnumerable<StoredEntry> entries)
    {
        StoredEntry[] arrived = [.. entries];
        if (arrived.Length == 0)
        {
            return;
        }

        lock (_gate)
        {
            _entries -= arrived.Length;
            _bytes -= arrived.Sum(static entry => (long)entry.Bytes);
        }

        Finish(arrived);
    }

    private void Finish(IReadOnlyCollection<StoredEntry> entries)
    {
        long? trim = null;
        lock (_gate)
        {
            foreach (StoredEntry entry in entries)
            {
                _arrived.Add(entry.Number);
            }

            if (_arrived.All - _trimmed >= TrimEntriesMin || _arrived.All == _store.End)
            {
                trim = _trimmed = _arrived.All;
            }

            TaskCompletionSource progress = _progress;
            _progress = New();
            progress.SetResult();
        }

        if (trim is { } number)
        {
            Save(_store.TrimAsync(number));
        }
    }

    /// <summary>
    /// Tracks a background deletion of delivered entries from the local log. A failed deletion loses no data, and the next write reports
    /// any disk error.
    /// </summary>
    private void Save(Task write)
    {
        lock (_gate)
        {
            _saving = _saving.IsCompleted ? write : Task.WhenAll(_saving, write);
        }
    }

    private void Say(string? problem)
    {
        lock (_gate)
        {
            (string? before, _problem) = (_problem, problem);
            if (problem is not null && problem != before)
            {
                LogWaiting(problem);
            }
        }
    }

    private void Report(TargetPartition place, string? problem)
    {
        lock (_gate)
        {
            bool isNew = problem is not null && _problems.GetValueOrDefault(place) != problem;
            if (problem is null)
            {
                _ = _problems.Remove(place);
            }
            else
            {
                _problems[place] = problem;
            }

            if (isNew)
            {
                LogWaiting($"{place}: {problem}");
            }
        }
    }

    private void Rejected(TargetPartition place, StoredEntry entry, string reason) => LogRejected(entry.Number, place, reason);

    [LoggerMessage(31, LogLevel.Error, "Entry {Number} for {Partition} was rejected, and is kept for ReadRejectedAsync: {Reason}")]
    private partial void LogRejected(long number, TargetPartition partition, string reason);

    [LoggerMessage(30, LogLevel.Warning, "Cannot forward entries from the local log: {Reason}")]
    private partial void LogWaiting(string reason);
}
