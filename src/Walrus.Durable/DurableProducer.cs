using Walrus.Client;
using Walrus.Durable.Forwarding;
using Walrus.Durable.Outbox;

namespace Walrus.Durable;

/// <summary>
/// A store-and-forward producer. A write completes when the entry is on the local disk. Entries are then forwarded to the broker, in order
/// within each partition, across process restarts and broker outages. Thread-safe.
/// </summary>
/// <remarks>
/// Each entry is delivered exactly once, with two exceptions. Kafka can store a duplicate if it executes a killed process's request more
/// than a minute late. Kafka or Walrus can store a duplicate if the producer cannot read back its entries, because it lacks read permission
/// or retention has deleted them. <see cref="EntryHeader"/> identifies duplicates.
/// </remarks>
public sealed class DurableProducer : IAsyncDisposable
{
    /// <summary>The header that identifies each forwarded entry as <c>LOG_ID:NUMBER</c>. Consumers can deduplicate by it.</summary>
    public const string EntryHeader = StoredEntry.Header;

    private readonly EntryStore _store;
    private readonly Forwarder _forwarder;

    private DurableProducer(EntryStore store, Forwarder forwarder)
    {
        _store = store;
        _forwarder = forwarder;
    }

    /// <summary>
    /// The number that the next entry will get, which equals the count of all entries ever written to the local log. Use it to find where
    /// to resume your input after a restart.
    /// </summary>
    public long Next => _store.End;

    /// <summary>The number of entries whose delivery is not yet confirmed.</summary>
    public long Waiting => _forwarder.Waiting;

    /// <summary>The number of entries that <see cref="ReadRejectedAsync"/> returns.</summary>
    public long Rejected => _store.Rejected.Count;

    /// <summary>The error that currently blocks forwarding, or else a description of the rejected entries, or null.</summary>
    public string? Problem => _forwarder.Problem ?? _store.Rejected.Problem;

    /// <summary>
    /// Opens the local log and starts forwarding its entries to a Walrus cluster. Succeeds even if no broker is reachable.
    /// </summary>
    /// <exception cref="Storage.StorageException">
    /// The folder cannot be used: another producer has locked it, or the disk is full or corrupt.
    /// </exception>
    public static Task<DurableProducer> OpenAsync(DurableProducerOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        return OpenAsync(options, logId => new WalrusTarget(options, logId), cancellationToken);
    }

    /// <summary>Appends an entry to the local log. Completes when it is on disk, and forwarding continues in the background.</summary>
    /// <param name="topic">The topic; created if it does not exist.</param>
    /// <param name="entry">The entry. Its memory can be reused as soon as this method returns, before the task completes.</param>
    /// <param name="partition">From 0; null selects by key, or round-robin without a key.</param>
    /// <param name="cancellationToken">Stops the wait; the entry is still stored.</param>
    /// <exception cref="Storage.DiskFullException">The disk is full. The entry was not stored.</exception>
    /// <exception cref="Storage.StorageException">The disk failed. The entry may still be delivered.</exception>
    public async ValueTask PutAsync(string topic, EntryData entry, int? partition = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(entry);
        ArgumentOutOfRangeException.ThrowIfNegative(partition ?? 0, nameof(partition));
        await _store.AppendAsync(new TopicName(topic), entry, partition, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="PutAsync(string, EntryData, int?, CancellationToken)"/>
    public ValueTask PutAsync(string topic, string entry, CancellationToken cancellationToken = default) =>
        PutAsync(topic, new EntryData(entry), null, cancellationToken);

    /// <summary>
    /// Completes when all earlier entries are delivered to the broker. During an outage, it keeps waiting unless it is cancelled.
    /// </summary>
    /// <exception cref="EntriesRejectedException">
    /// The broker rejected an earlier entry, in this run or a previous one. All others are delivered. Every flush fails until you call
    /// <see cref="DeleteRejectedAsync"/>.
    /// </exception>
    /// <exception cref="Storage.StorageException">The disk failed.</exception>
    public async Task FlushAsync(CancellationToken cancellationToken = default)
    {
        await _store.FlushAsync(cancellationToken).ConfigureAwait(false);
        long end = _store.End;
        await _forwarder.WaitAsync(end, cancellationToken).ConfigureAwait(false);
        _store.Rejected.ThrowIfAnyBelow(end);
    }

    /// <summary>
    /// Reads the entries that the broker rejected for their own fault, such as their size or a missing key, in the order of their
    /// rejection. They do not block later entries, and stay on the local disk until <see cref="DeleteRejectedAsync"/>.
    /// </summary>
    public IAsyncEnumerable<RejectedEntry> ReadRejectedAsync(CancellationToken cancellationToken = default) =>
        _store.Rejected.ReadAsync(cancellationToken);

    /// <summary>Deletes the oldest rejected entry.</summary>
    /// <param name="last">An entry that this producer's <see cref="ReadRejectedAsync"/> returned.</param>
    /// <param name="cancellationToken">Stops the wait; the entry is still deleted.</param>
    /// <exception cref="InvalidOperationException">An older entry is still kept. Nothing was deleted.</exception>
    public Task DeleteRejectedAsync(RejectedEntry last, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(last);
        return _store.Rejected.TrimAsync(last.End).WaitAsync(cancellationToken);
    }

    /// <summary>
    /// Waits a few seconds for requests in flight, then closes the log. Undelivered entries are forwarded when the log is reopened.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _forwarder.DisposeAsync().ConfigureAwait(false);
        await _store.DisposeAsync().ConfigureAwait(false);
    }

    internal static async Task<DurableProducer> OpenAsync(
        DurableProducerOptions options, Func<Guid, IDurableTarget> target, CancellationToken cancellationToken)
    {
        EntryStore store = await EntryStore.OpenAsync(options, cancellationToken).ConfigureAwait(false);
        return new DurableProducer(store, new Forwarder(store, target(store.Id), options.Time, options.Logging));
    }
}
