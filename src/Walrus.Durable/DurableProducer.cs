using Walrus.Client;
using Walrus.Durable.Forwarding;
using Walrus.Durable.Outbox;

namespace Walrus.Durable;

/// <summary>
/// A producer that outlives its broker. A put completes when the entry is in a log on this machine's disk; from there it goes on to Walrus, or to any Kafka, in
/// order within its partition, also after a restart of the program and after days without a broker. Thread-safe.
/// </summary>
/// <remarks>
/// Each entry arrives; to Walrus once; to Kafka once, unless the broker carries out a request of a killed process more than a minute late. Where the producer
/// may not read the topic, or retention has removed the place, an entry may come twice, and the header <see cref="EntryHeader"/> tells.
/// </remarks>
public sealed class DurableProducer : IAsyncDisposable
{
    /// <summary>
    /// The header that each entry carries when it arrives: the id of the log that it comes from, a colon, and its number in that. A consumer that sees one
    /// twice may pass the second over.
    /// </summary>
    public const string EntryHeader = StoredEntry.Header;

    private readonly EntryStore _store;
    private readonly Forwarder _forwarder;

    private DurableProducer(EntryStore store, Forwarder forwarder)
    {
        _store = store;
        _forwarder = forwarder;
    }

    /// <summary>
    /// The number that the next entry gets, and so how many have been put since the log was made: a program that puts the lines of a file knows by it where it
    /// had got to.
    /// </summary>
    public long Next => _store.End;

    /// <summary>Entries that are here and did not arrive yet, as far as is known.</summary>
    public long Waiting => _forwarder.Waiting;

    /// <summary>What keeps entries from leaving at present, in words; null while nothing does.</summary>
    public string? Problem => _forwarder.Problem;

    /// <summary>Opens the log, and begins to forward what is in it to a Walrus cluster. Needs no broker.</summary>
    /// <exception cref="Storage.StorageException">The folder cannot be used: another producer has it, or the disk is full or damaged.</exception>
    public static Task<DurableProducer> OpenAsync(DurableProducerOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        return OpenAsync(options, logId => new WalrusTarget(options, logId), cancellationToken);
    }

    /// <summary>Stores an entry. Completes when it is on this machine's disk: it will arrive, whatever becomes of the program and the broker.</summary>
    /// <param name="topic">The topic; made when it is not there.</param>
    /// <param name="entry">The entry. Its memory is free again when this returns its task.</param>
    /// <param name="partition">From 0; null takes that of the key, or the partitions in turn when there is none.</param>
    /// <param name="cancellationToken">Stops the wait; the entry is stored all the same.</param>
    /// <exception cref="Storage.DiskFullException">There is no room: the message says how much is missing where. The entry was not taken.</exception>
    /// <exception cref="Storage.StorageException">The disk failed. The entry may arrive all the same.</exception>
    public async ValueTask PutAsync(string topic, EntryData entry, int? partition = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(entry);
        ArgumentOutOfRangeException.ThrowIfNegative(partition ?? 0, nameof(partition));
        await _store.AppendAsync(new TopicName(topic), entry, partition, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="PutAsync(string, EntryData, int?, CancellationToken)"/>
    public ValueTask PutAsync(string topic, string entry, CancellationToken cancellationToken = default) => PutAsync(topic, new EntryData(entry), null, cancellationToken);

    /// <summary>Completes when everything that was put before has arrived. Without a broker that does not happen: a token bounds the wait.</summary>
    public Task FlushAsync(CancellationToken cancellationToken = default) => _forwarder.WaitAsync(_store.End, cancellationToken);

    /// <summary>
    /// Stops forwarding, for which what is on its way has some seconds, and closes the log. What did not arrive leaves with the next producer that opens it.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _forwarder.DisposeAsync().ConfigureAwait(false);
        await _store.DisposeAsync().ConfigureAwait(false);
    }

    internal static async Task<DurableProducer> OpenAsync(DurableProducerOptions options, Func<Guid, IDurableTarget> target, CancellationToken cancellationToken)
    {
        EntryStore store = await EntryStore.OpenAsync(options, cancellationToken).ConfigureAwait(false);
        return new DurableProducer(store, new Forwarder(store, target(store.Id), options.Time, options.Logging));
    }
}
