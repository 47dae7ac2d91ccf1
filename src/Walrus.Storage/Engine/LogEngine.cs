using Walrus.Storage.Journal;
using Walrus.Storage.Topics;

namespace Walrus.Storage;

/// <summary>An embedded log store. All topics share one directory and one write-ahead journal. Thread-safe.</summary>
/// <remarks>
/// After a failed write or flush, the engine is read-only (<see cref="EngineState.Failed"/>). The host must dispose and reopen it.
/// </remarks>
public sealed partial class LogEngine : IAsyncDisposable, IDisposable
{
    /// <summary>Maximum size of a value in the storage engine's durable key-value store.</summary>
    internal const int ValueBytesMax = 4 * 1024;

    /// <summary>Maximum entries in the storage engine's durable key-value store. Every metadata checkpoint contains all entries.</summary>
    internal const int ValuesMax = 1_024;

    /// <summary>Maximum start offset of a new topic.</summary>
    internal const long StartOffsetMax = 1L << 62;

    /// <summary>Capacity of each engine event subscriber's queue.</summary>
    internal const int EventsPerWatcherMax = 1_024;

    private readonly Lazy<Task> _closing;
    private readonly EngineContext _context;

    internal LogEngine(EngineComponents components, RecoveryReport recovery)
    {
        // Close on the thread pool, so that a blocking Dispose cannot deadlock on its synchronization context.
        _closing = new Lazy<Task>(() => Task.Run(components.CloseAsync));
        _context = components.Context;
        Recovery = recovery;
    }

    /// <summary>The result of recovery at open.</summary>
    public RecoveryReport Recovery { get; }

    /// <summary>The journal I/O backend in use. Differs from <see cref="LogOptions.Backend"/> after a fallback.</summary>
    internal JournalBackend Backend => _context.Ring.Backend.Backend;

    /// <summary>Whether the engine is open, failed or closed.</summary>
    public EngineState State => _context.Health.State;

    /// <summary>The first error that made the engine fail, or null if the engine has not failed.</summary>
    public StorageException? Failure => _context.Health.Failure;

    /// <summary>
    /// Completes with the first error when the engine fails. Never completes otherwise. The host application must handle the failure.
    /// </summary>
    internal Task<StorageException> Failed => _context.Health.Failed;

    /// <summary>True while appends are rejected for lack of disk space. Clears automatically.</summary>
    internal bool IsDiskFull => _context.Reserve.Rejection is not null;

    /// <summary>Raised when <see cref="IsDiskFull"/> changes. Handlers run on an engine thread and must return quickly.</summary>
    internal event EventHandler? DiskFullChanged
    {
        add => _context.Reserve.Changed += value;
        remove => _context.Reserve.Changed -= value;
    }

    /// <summary>
    /// True while time-based retention is suspended because the system clock may be wrong. This happens if the clock was far ahead of the
    /// newest stored entry when the store was opened.
    /// </summary>
    internal bool DoubtsClock => _context.Times.Clock.IsDoubted;

    /// <summary>The number of bytes that can be written before the store rejects appends for lack of disk space.</summary>
    internal long SpareBytes => Math.Max(_context.Reserve.SpareBytes, 0);

    /// <summary>The free disk space below which appends are rejected.</summary>
    internal long ReservedBytes => _context.Reserve.Bytes;

    /// <summary>A snapshot of the list of all topics, ordered by name.</summary>
    public IReadOnlyList<Topic> Topics => _context.Catalog.Topics;

    /// <summary>
    /// Enumerates all topics in no particular order. Unlike <see cref="Topics"/>, it copies no list, which suits very large stores. A topic
    /// that is created or deleted during the enumeration may or may not be included.
    /// </summary>
    internal IEnumerable<Topic> EnumerateTopics() => _context.Catalog.Unordered;

    /// <summary>Opens and recovers a store, or creates it if it does not exist.</summary>
    /// <exception cref="DirectoryInUseException">Another engine has the store open.</exception>
    /// <exception cref="StoreCorruptException">Acknowledged data is corrupt; nothing was changed.</exception>
    /// <exception cref="NotAStoreException">
    /// The directory contains unrelated files, or a store with an unsupported format version.
    /// </exception>
    /// <exception cref="StorageException">The directory cannot be written, or the disk is full.</exception>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    public static Task<LogEngine> OpenAsync(LogOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        return Task.Run(Opener(options).Open, cancellationToken);
    }

    /// <summary>
    /// Creates a topic and flushes, regardless of the fsync schedule. An existing topic is returned unchanged, even if its partition count
    /// differs.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// <paramref name="partitions"/> is not from 1 to 1,024.
    /// </exception>
    /// <exception cref="TooManyTopicsException">The store's metadata size limit allows no further topic.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public async ValueTask<Topic> CreateTopicAsync(TopicName name, int partitions = 1, CancellationToken cancellationToken = default)
    {
        CheckTopic(name, partitions);
        return FindTopic(name) is { IsDurable: true } existing
            ? existing
            : await RunAsync(new CreateTopicCommand(name, partitions, Offset.Zero, _context), cancellationToken);
    }

    /// <summary>
    /// Durably creates a single-partition topic that starts at offset <paramref name="start"/>, or returns the existing topic unchanged.
    /// <paramref name="isEssential"/> lets the topic use a reserve beyond the store's normal metadata size limit. Set it only for topics
    /// without which other topics could not be deleted, such as a cluster's Raft log.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="start"/> is beyond 2^62.</exception>
    /// <exception cref="TooManyTopicsException">The store's metadata size limit allows no further topic.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public async ValueTask<Topic> CreateTopicAsync(
        TopicName name, Offset start, bool isEssential = false, CancellationToken cancellationToken = default)
    {
        CheckTopic(name, start);
        return FindTopic(name) is { IsDurable: true } existing
            ? existing
            : await RunAsync(new CreateTopicCommand(name, 1, start, _context, isEssential), cancellationToken);
    }

    /// <summary>
    /// Deletes a topic with its entries, cursors and segments. Returns false if the topic does not exist. The deletion is durable
    /// regardless of the fsync schedule. Further use of the topic throws <see cref="TopicDeletedException"/>. Disk space is freed in the
    /// background. Works on a full disk, even when appends are rejected.
    /// </summary>
    /// <exception cref="StorageException">The engine has failed or is closed.</exception>
    public ValueTask<bool> DeleteTopicAsync(TopicName name, CancellationToken cancellationToken = default) =>
        RunAsync(new DeleteTopicCommand(name, _context), cancellationToken);

    /// <summary>
    /// Changes the topic's retention policy. The change is durable regardless of the fsync schedule. It takes effect at the next retention
    /// check (<see cref="LogOptions.RetentionInterval"/>).
    /// </summary>
    /// <exception cref="TopicDeletedException">The topic was deleted.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed.</exception>
    public async ValueTask SetRetentionAsync(Topic topic, RetentionPolicy retention, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(retention);
        _ = await RunAsync(new SetRetentionCommand(topic, retention, _context), cancellationToken);
    }

    /// <summary>Returns the topic with the given name, or null if it does not exist.</summary>
    public Topic? FindTopic(TopicName name) => _context.Catalog.Find(name);

    /// <summary>Flushes all earlier appends to disk.</summary>
    /// <exception cref="FlushFailedException">Durability is unknown and the engine has failed.</exception>
    public async ValueTask FlushAsync(CancellationToken cancellationToken = default) =>
        _ = await RunAsync(JournalCommand.Flush(), cancellationToken);

    /// <summary>
    /// Applies backpressure: completes when an append would not block. Waits while the append queue is full, the journal is nearly full, or
    /// the disk would need more than 20 milliseconds to write the pending journal data. Servers should await this
    /// before reading more requests.
    /// </summary>
    public ValueTask WaitForRoomAsync(CancellationToken cancellationToken = default) =>
        _context.Budget.WaitForRoomAsync(cancellationToken);

    /// <summary>
    /// Streams engine events, starting with the recovery result. A subscriber that lags by more than
    /// 1,024 events receives <see cref="EngineEvent.EventsDropped"/>. The subscription starts when
    /// enumeration starts.
    /// </summary>
    public IAsyncEnumerable<EngineEvent> WatchAsync(CancellationToken cancellationToken = default) =>
        _context.Events.WatchAsync(cancellationToken);

    /// <summary>
    /// Shuts down cleanly: completes the queued writes, flushes, archives the journal and unlocks the directory. Later appends fail. Does
    /// not throw if the engine has failed, because acknowledged entries are already in the journal.
    /// </summary>
    public ValueTask DisposeAsync() => new(CloseAsync());

    /// <summary>Closes the engine. All callers share one task, which completes after the directory is unlocked.</summary>
    private Task CloseAsync()
    {
        _context.Health.Close();
        return _closing.Value;
    }

    private async ValueTask<T> RunAsync<T>(JournalCommand<T> work, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _context.Health.ThrowIfNotWritable();
        return await _context.Committer.RunAsync(work, cancellationToken);
    }
}
