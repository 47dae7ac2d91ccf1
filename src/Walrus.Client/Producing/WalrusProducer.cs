using System.Collections.Concurrent;
using System.Text.Unicode;
using Walrus.Client.Producing;
using Walrus.Client.Telemetry;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// An idempotent producer (KIP-98). It retries across nodes until <see cref="WalrusProducerOptions.DeliveryTimeout"/> without writing
/// duplicates, and preserves call order within a partition. Thread-safe.
/// </summary>
/// <remarks>
/// <para>After an <see cref="OutcomeUnknownException"/>, or a timeout with <see cref="RequestTimeoutException.IsOutcomeUnknown"/>, the
/// entry may be stored. Putting it again can create a duplicate.</para>
/// <para>Entries are buffered, up to 32 MiB, and sent in batches. An entry that
/// the broker rejects does not fail the others of its batch.</para>
/// </remarks>
internal sealed class WalrusProducer : IAsyncDisposable
{
    private readonly ConcurrentDictionary<TopicName, TopicRoute> _topics = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly WalrusProducerOptions _options;
    private readonly ServerRing _servers;
    private readonly ProducerContext _context;
    private readonly TopicLookup _lookup;
    private readonly long _deliveryTicks;
    private int _isDisposed;

    /// <summary>Creates a producer. It connects when the first entry is sent.</summary>
    /// <exception cref="ArgumentException">A setting is out of its range.</exception>
    public WalrusProducer(WalrusProducerOptions options)
        : this(options, TopicLookup.Default)
    {
    }

    internal WalrusProducer(WalrusProducerOptions options, TopicLookup lookup)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options.Snapshot();
        _lookup = lookup;
        _servers = new ServerRing(_options);
        _context = new ProducerContext(_options, _servers, _stop.Token);
        _deliveryTicks = (long)(_options.DeliveryTimeout.TotalSeconds * _options.TimeProvider.TimestampFrequency);
    }

    /// <summary>
    /// Appends an entry and returns its partition and offset once acknowledged. Entries are stored in call order, even if the tasks are not
    /// awaited.
    /// </summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="payload">Any bytes; may be empty. They are copied before this method returns.</param>
    /// <param name="target">Which partition; the default is round-robin.</param>
    /// <param name="cancellationToken">Stops the wait; the entry is still stored.</param>
    /// <exception cref="ArgumentException">The payload is too long for a request, or the topic name is invalid.</exception>
    /// <exception cref="ProducerFullException">The buffer is full.</exception>
    /// <exception cref="WalrusException">The entry was not stored, or the outcome is unknown. See the remarks of this class.</exception>
    public Task<ProducedEntry> PutAsync(
        string topic, ReadOnlyMemory<byte> payload, PutTarget target = default, CancellationToken cancellationToken = default)
    {
        BatchRecord record = new(payload.ToArray()) { Timestamp = EntryTimestamp.From(_options.TimeProvider.GetUtcNow()) };
        return Put(
            topic,
            new ProducerItem(record, target, Deadline) { IsText = Utf8.IsValid(payload.Span), Bytes = payload.Length },
            cancellationToken);
    }

    /// <summary>Appends an entry with a key, headers and timestamp, and returns its partition and offset once acknowledged.</summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="entry">The entry. It is copied before this method returns.</param>
    /// <param name="target">Which partition; the default selects by key, or round-robin without a key.</param>
    /// <param name="cancellationToken">Stops the wait; the entry is still stored.</param>
    /// <exception cref="ArgumentException">
    /// The entry is too long for a request, a header's name has a lone surrogate, or the topic name is invalid.
    /// </exception>
    /// <exception cref="ProducerFullException">The buffer is full.</exception>
    /// <exception cref="WalrusException">The entry was not stored, or the outcome is unknown. See the remarks of this class.</exception>
    public Task<ProducedEntry> PutAsync(
        string topic, EntryData entry, PutTarget target = default, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(entry);
        return PutRecordAsync(topic, entry.ToRecord(_options.TimeProvider.GetUtcNow()), TargetOf(entry, target), cancellationToken);
    }

    /// <summary>Appends a record unchanged, even if its timestamp is not a valid date.</summary>
    internal Task<ProducedEntry> PutRecordAsync(
        string topic, in BatchRecord record, PutTarget target, CancellationToken cancellationToken) =>
        Put(topic, Prepare(RecordCopy.Of(record), target), cancellationToken);

    /// <summary>Takes ownership of the entry's memory.</summary>
    internal ProducerItem Prepare(EntryData entry, PutTarget target) =>
        Prepare(entry.ToRecord(_options.TimeProvider.GetUtcNow()), TargetOf(entry, target));

    /// <summary>Buffers a record of a valid size. Waits while the buffer is full.</summary>
    internal async ValueTask EnqueueAsync(TopicName topic, ProducerItem item, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                Enqueue(topic, item);
                return;
            }
            catch (ProducerFullException)
            {
                await FlushAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static PutTarget TargetOf(EntryData entry, PutTarget target) =>
        target == default && entry.Key is { } key ? PutTarget.ByKey(key.Span) : target;

    private ProducerItem Prepare(in BatchRecord record, PutTarget target) =>
        new(record, target, Deadline) { Bytes = (int)Math.Min(RecordBatchWriter.RecordBytesMax(record), int.MaxValue) };

    private long Deadline => _options.TimeProvider.GetTimestamp() + _deliveryTicks;

    private Task<ProducedEntry> Put(string topic, ProducerItem item, CancellationToken cancellationToken) =>
        ClientTelemetry.IsOn ? Measure(topic, item, cancellationToken) : PutItem(topic, item, cancellationToken);

    /// <summary>
    /// Puts an entry and records its span and metrics. This is a separate method, so that the closure is allocated only when telemetry is
    /// enabled.
    /// </summary>
    private Task<ProducedEntry> Measure(string topic, ProducerItem item, CancellationToken cancellationToken) =>
        ClientTelemetry.SendAsync(topic, _options.TimeProvider, () => PutItem(topic, item, cancellationToken));

    private Task<ProducedEntry> PutItem(string topic, ProducerItem item, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(topic);
        cancellationToken.ThrowIfCancellationRequested();
        TopicName name = new(topic);
        Require(name, item.Bytes);
        Enqueue(name, item);
        return cancellationToken.CanBeCanceled ? item.Task.WaitAsync(cancellationToken) : item.Task;
    }

    private void Enqueue(TopicName topic, ProducerItem item)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _isDisposed) != 0, this);
        _context.Puts.Add(item);
        _topics.GetOrAdd(topic, static (name, self) => new TopicRoute(self._context, name, self._lookup), this).Add(item);
    }

    /// <summary>Completes when all earlier writes have succeeded or failed.</summary>
    public Task FlushAsync(CancellationToken cancellationToken = default) => _context.Puts.FlushAsync(cancellationToken);

    /// <summary>
    /// Stops the producer. Unacknowledged writes throw <see cref="ObjectDisposedException"/>, but their entries may be stored. Call
    /// <see cref="FlushAsync"/> first to wait for them.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        await _stop.CancelAsync().ConfigureAwait(false);
        await FlushAsync().ConfigureAwait(false);
        await _servers.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    internal void Require(TopicName topic, int entryBytes)
    {
        long bytes = entryBytes + RequestWriter.ProduceOverheadBytesMax(topic, 1);
        if (bytes > _options.MaxFrameBytes)
        {
            throw new ArgumentException(
                $"An entry of {entryBytes} bytes needs a request of up to {bytes} bytes, but "
                    + $"{nameof(WalrusProducerOptions.MaxFrameBytes)} is {_options.MaxFrameBytes}.", nameof(entryBytes));
        }
    }
}
