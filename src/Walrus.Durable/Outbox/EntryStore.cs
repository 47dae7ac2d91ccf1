using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Walrus.Client;
using Walrus.Storage;

namespace Walrus.Durable.Outbox;

/// <summary>The local log: one topic each for pending entries, checkpoints and rejected entries. Thread-safe.</summary>
internal sealed class EntryStore : IAsyncDisposable
{
    private const int EntryLookupReadBytes = 64 * 1024;

    // After this many obsolete checkpoints, the current ones are rewritten and the rest are deleted.
    private const int ObsoleteCheckpointsMax = 10_000;

    private readonly LogEngine _engine;
    private readonly PartitionLog _entries;
    private readonly PartitionLog _notes;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<string, byte[]> _known = new(StringComparer.Ordinal);
    private readonly SemaphoreSlim _noting = new(1);
    private uint _turn;

    private EntryStore(LogEngine engine, PartitionLog entries, PartitionLog notes, PartitionLog rejected, TimeProvider time)
    {
        _engine = engine;
        _entries = entries;
        _notes = notes;
        _time = time;
        Rejected = new RejectedLog(rejected);
    }

    public RejectedLog Rejected { get; }

    /// <summary>The log's unique id.</summary>
    public Guid Id => _engine.StoreId;

    /// <summary>The offset of the oldest entry that remains in the local log.</summary>
    public long Start => _entries.Start.Value;

    /// <summary>The offset that the next entry will get in the local log.</summary>
    public long End => _entries.End.Value;

    public static async Task<EntryStore> OpenAsync(DurableProducerOptions options, CancellationToken cancellationToken)
    {
        LogEngine engine = await LogEngine.OpenAsync(
            new LogOptions { Directory = options.Directory, Faults = options.Faults, Time = options.Time, Logging = options.Logging },
            cancellationToken).ConfigureAwait(false);
        try
        {
            Topic entries =
                await engine.CreateTopicAsync(new TopicName("entries"), cancellationToken: cancellationToken).ConfigureAwait(false);
            Topic notes = await engine.CreateTopicAsync(new TopicName("notes"), cancellationToken: cancellationToken).ConfigureAwait(false);
            // Checkpoints must be writable on a full disk, because delivered entries can be deleted only after a checkpoint is saved.
            notes.Partitions[0].UsesDiskReserve = true;
            Topic rejected =
                await engine.CreateTopicAsync(new TopicName("rejected"), cancellationToken: cancellationToken).ConfigureAwait(false);
            rejected.Partitions[0].UsesDiskReserve = true; // Likewise, the entries after a rejected one can be deleted only after its move.
            EntryStore store = new(engine, entries.Partitions[0], notes.Partitions[0], rejected.Partitions[0], options.Time);
            store.Recall();
            await store.Rejected.RecoverAsync(cancellationToken).ConfigureAwait(false);
            return store;
        }
        catch
        {
            await engine.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Stores an entry; completes when it is on the disk.</summary>
    public async ValueTask AppendAsync(TopicName topic, EntryData entry, int? partition, CancellationToken cancellationToken)
    {
        uint turn = entry.Key is null ? Interlocked.Increment(ref _turn) : 0;
        _ = await _entries.AppendAsync([StoredEntry.ToNew(topic, entry, partition, turn, _time.GetUtcNow())], cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Reads all retained entries, then follows new ones.</summary>
    public async IAsyncEnumerable<StoredEntry> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (Entry entry in _entries.TailAsync(_entries.Start, Visibility.Durable, cancellationToken).ConfigureAwait(false))
        {
            yield return StoredEntry.Of(entry);
        }
    }

    /// <summary>Deletes the delivered entries below <paramref name="number"/>.</summary>
    public async Task TrimAsync(long number) => _ = await _entries.TrimAsync(new Offset(number)).ConfigureAwait(false);

    /// <summary>Completes when <see cref="End"/> includes all earlier appends, also those that nobody has awaited.</summary>
    public ValueTask FlushAsync(CancellationToken cancellationToken) => _engine.FlushAsync(cancellationToken);

    /// <inheritdoc cref="RouteHistory.Of"/>
    public RouteHistory RoutesOf(TopicName topic, Partitioner original) =>
        _known.TryGetValue(KeyOf(topic), out byte[]? text) ? RouteHistory.Of(text, original) : RouteHistory.Empty;

    /// <summary>Durably records a topic's routes.</summary>
    public Task SetRoutesAsync(TopicName topic, RouteHistory routes) => NoteAsync(KeyOf(topic), routes.ToBytes());

    /// <summary>The partition's checkpoint, or null if nothing was sent to it.</summary>
    public LaneState? StateOf(TargetPartition place) => _known.TryGetValue(KeyOf(place), out byte[]? text) ? LaneState.Of(text) : null;

    /// <summary>Durably records a checkpoint.</summary>
    public Task SetStateAsync(TargetPartition place, LaneState state) => NoteAsync(KeyOf(place), state.ToBytes());

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _engine.DisposeAsync().ConfigureAwait(false);
        _noting.Dispose();
        Rejected.Dispose();
    }

    private static string KeyOf(TopicName topic) => "topic " + topic.Value;

    private static string KeyOf(TargetPartition place) =>
        string.Create(CultureInfo.InvariantCulture, $"partition {place.Partition} {place.Topic.Value}");

    private void Recall()
    {
        Offset at = _notes.Start;
        while (_notes.Read(at, EntryLookupReadBytes, Visibility.Written) is { Outcome: ReadOutcome.Entries } read)
        {
            using (read)
            {
                foreach (Entry note in read.ToEntries())
                {
                    _known[Encoding.UTF8.GetString(note.Key!.Value.Span)] = note.Value.ToArray();
                }

                at = read.Next;
            }
        }
    }

    private async Task NoteAsync(string key, byte[] value)
    {
        await _noting.WaitAsync().ConfigureAwait(false);
        try
        {
            bool isLong = _notes.End - _notes.Start >= ObsoleteCheckpointsMax + _known.Count;
            NewEntry[] notes =
            [
                .. (isLong ? _known.ToArray() : []).Append(KeyValuePair.Create(key, value))
                .Select(static note => new NewEntry(note.Value) { Key = Encoding.UTF8.GetBytes(note.Key) }),
            ];
            AppendResult stored = await _notes.AppendAsync(notes).ConfigureAwait(false);
            _known[key] = value; // Expose the value only after it is durable, because entries are deleted from the local log based on it.
            if (isLong)
            {
                _ = await _notes.TrimAsync(stored.First).ConfigureAwait(false);
            }
        }
        finally
        {
            _ = _noting.Release();
        }
    }
}
