using Walrus.Storage.Journal;
using Walrus.Storage.Topics;

namespace Walrus.Storage;

/// <summary>
/// The log on one disk: topics in one directory, made durable through one journal. Thread-safe.
/// </summary>
/// <remarks>
/// A failed flush or write is final (<see cref="EngineState.Failed"/>): every waiter and every later append gets a typed error, reads go on, and only disposing
/// and reopening, which runs recovery, ends that state. The host has to do that.
/// </remarks>
public sealed partial class LogEngine : IAsyncDisposable, IDisposable
{
    private readonly Lazy<Task> _closing;
    private readonly EngineContext _context;

    internal LogEngine(EngineParts parts, RecoveryReport recovery)
    {
        // On the thread pool from the first step: the thread that waits for it may be the one that its continuations would want.
        _closing = new Lazy<Task>(() => Task.Run(parts.CloseAsync));
        _context = parts.Context;
        Recovery = recovery;
    }

    /// <summary>What opening found.</summary>
    public RecoveryReport Recovery { get; }

    /// <summary>How the journal is written and read: what <see cref="LogOptions.Backend"/> asked for, or the next best that works here.</summary>
    public JournalBackend Backend => _context.Ring.Backend.Backend;

    /// <summary>Whether the engine writes.</summary>
    public EngineState State => _context.Health.State;

    /// <summary>The first cause of a failure; null while there is none.</summary>
    public StorageException? Failure => _context.Health.Failure;

    /// <summary>Completes when the engine fails, with the first cause; never when it does not. The host has to act on it.</summary>
    public Task<StorageException> Failed => _context.Health.Failed;

    /// <summary>Whether entries are refused because the disk is full, or nearly full. Clears by itself when there is space.</summary>
    public bool IsDiskFull => _context.Reserve.Refusal is not null;

    /// <summary><see cref="IsDiskFull"/> has changed. Raised on a thread of the engine: handlers must return quickly.</summary>
    public event EventHandler? DiskFullChanged
    {
        add => _context.Reserve.Changed += value;
        remove => _context.Reserve.Changed -= value;
    }

    /// <summary>True while retention by age is suspended, because the machine's clock was far ahead at the start.</summary>
    internal bool DoubtsClock => _context.Times.Clock.IsDoubted;

    /// <summary>All topics, ordered by name. A snapshot.</summary>
    public IReadOnlyList<Topic> Topics => _context.Catalog.Topics;

    /// <summary>All topics, unordered and without a copy, for very large stores. A topic created or deleted meanwhile may or may not be included.</summary>
    public IEnumerable<Topic> EnumerateTopics() => _context.Catalog.Unordered;

    /// <summary>Opens the store in a directory, or makes one there, after recovery.</summary>
    /// <exception cref="DirectoryInUseException">Another engine has it open.</exception>
    /// <exception cref="StoreCorruptException">Acknowledged data is damaged; nothing was changed.</exception>
    /// <exception cref="NotAStoreException">The directory holds something else, or another format version.</exception>
    /// <exception cref="StorageException">The directory cannot be written, or the disk is full.</exception>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of its bounds.</exception>
    public static Task<LogEngine> OpenAsync(LogOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        return Task.Run(Opener(options).Open, cancellationToken);
    }

    /// <summary>Creates the topic, durably whatever the fsync schedule, or returns the one that exists, whatever its number of partitions.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="partitions"/> is not from 1 to <see cref="Limits.TopicPartitionsMax"/>.</exception>
    /// <exception cref="TooManyTopicsException">The store has no room for another.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public async ValueTask<Topic> CreateTopicAsync(TopicName name, int partitions = 1, CancellationToken cancellationToken = default)
    {
        CheckTopic(name, partitions);
        return FindTopic(name) is { IsDurable: true } existing
            ? existing
            : await RunAsync(new CreateTopicCommand(name, partitions, Offset.Zero, _context), cancellationToken);
    }

    /// <summary>
    /// Creates a topic of one partition whose first entry gets offset <paramref name="start"/>, durably whatever the fsync schedule, or returns the existing
    /// one, wherever it starts. An essential topic is created even when the store has no room for others (<see cref="TooManyTopicsException"/>); use that only
    /// for topics that are needed to delete others.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="start"/> lies beyond <see cref="Limits.StartOffsetMax"/>.</exception>
    /// <exception cref="TooManyTopicsException">The store has no room for another.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed, or the disk is full.</exception>
    public async ValueTask<Topic> CreateTopicAsync(TopicName name, Offset start, bool isEssential = false, CancellationToken cancellationToken = default)
    {
        CheckTopic(name, start);
        return FindTopic(name) is { IsDurable: true } existing
            ? existing
            : await RunAsync(new CreateTopicCommand(name, 1, start, _context, isEssential), cancellationToken);
    }

    /// <summary>
    /// Deletes the topic with its entries, cursors and segments, durably whatever the fsync schedule; false when there is none. Further use of it throws
    /// <see cref="TopicDeletedException"/>. Its space is freed in the background; on a full disk this works where appends do not.
    /// </summary>
    /// <exception cref="StorageException">The engine has failed or is closed.</exception>
    public ValueTask<bool> DeleteTopicAsync(TopicName name, CancellationToken cancellationToken = default) =>
        RunAsync(new DeleteTopicCommand(name, _context), cancellationToken);

    /// <summary>
    /// Changes the topic's retention, durably whatever the fsync schedule; it is applied at the next check (<see cref="LogOptions.RetentionInterval"/>).
    /// </summary>
    /// <exception cref="TopicDeletedException">The topic was deleted.</exception>
    /// <exception cref="StorageException">The engine has failed or is closed.</exception>
    public async ValueTask SetRetentionAsync(Topic topic, RetentionPolicy retention, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(retention);
        _ = await RunAsync(new SetRetentionCommand(topic, retention, _context), cancellationToken);
    }

    /// <summary>The topic, or null.</summary>
    public Topic? FindTopic(TopicName name) => _context.Catalog.Find(name);

    /// <summary>On completion everything that was appended before the call is durable.</summary>
    /// <exception cref="FlushFailedException">It is not known what is; the engine has failed.</exception>
    public async ValueTask FlushAsync(CancellationToken cancellationToken = default) =>
        _ = await RunAsync(JournalCommand.Flush(), cancellationToken);

    /// <summary>
    /// Completes when an append would not have to wait for memory: queued appends are bounded, and above the bound the append call itself blocks. A server
    /// awaits this before it takes more from a connection. Unless each append is flushed, it also waits while more is queued than the disk takes in
    /// <see cref="Limits.JournalBehindTime"/>, so that a flush has little before it. It waits, too, while packing is so late that the journal is nearly full.
    /// </summary>
    public ValueTask WaitForRoomAsync(CancellationToken cancellationToken = default) =>
        _context.Budget.WaitForRoomAsync(cancellationToken);

    /// <summary>
    /// The engine's events as they happen, from what opening did until the engine is closed. Any number of watchers may be active; each queues at most
    /// <see cref="Limits.EventsPerWatcherMax"/> events, and a slower one gets an <see cref="EngineEvent.EventsDropped"/>. Costs nothing without a watcher.
    /// </summary>
    /// <remarks>A watch begins with the first step of its enumeration.</remarks>
    public IAsyncEnumerable<EngineEvent> WatchAsync(CancellationToken cancellationToken = default) => _context.Events.WatchAsync(cancellationToken);

    /// <summary>
    /// Clean shutdown: finishes what was staged, flushes, packs the journal, and releases the directory. Later appends fail. Never throws for a failed engine:
    /// what was acknowledged is in the journal.
    /// </summary>
    public ValueTask DisposeAsync() => new(CloseAsync());

    /// <summary>Every caller gets the same task: a second one, too, finds the directory free when it completes.</summary>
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
