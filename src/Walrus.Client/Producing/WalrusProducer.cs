using System.Collections.Concurrent;
using System.Text.Unicode;
using Walrus.Client.Producing;
using Walrus.Client.Telemetry;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// Stores each entry once, also when nodes die and connections break while it is on its way: the cluster recognises what it has stored already (KIP-98), so
/// this producer tries again, on whatever node answers, until <see cref="WalrusProducerOptions.DeliveryTimeout"/>. Entries of one partition keep the order of
/// the calls. Thread-safe.
/// </summary>
/// <remarks>
/// <para>A put that fails says whether the entry may be stored all the same: <see cref="OutcomeUnknownException"/>, or <see cref="RequestTimeoutException.IsOutcomeUnknown"/>. Putting that entry
/// again is a new entry to the cluster. Those after it do not depend on it.</para>
/// <para>Puts do not wait for their turn: what cannot be sent yet is kept in memory, up to <see cref="Limits.ClientProducerBytesWaitingMax"/> bytes, and leaves in batches.</para>
/// </remarks>
public sealed class WalrusProducer : IAsyncDisposable
{
    private readonly ConcurrentDictionary<TopicName, TopicRoute> _topics = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly WalrusProducerOptions _options;
    private readonly ServerRing _servers;
    private readonly ProducerParts _parts;
    private readonly long _deliveryTicks;
    private int _isDisposed;

    /// <summary>Prepares a producer; it connects with the first put.</summary>
    /// <exception cref="ArgumentException">A setting is out of its range.</exception>
    public WalrusProducer(WalrusProducerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options.Snapshot();
        _servers = new ServerRing(_options);
        _parts = new ProducerParts(_options, _servers, _stop.Token);
        _deliveryTicks = (long)(_options.DeliveryTimeout.TotalSeconds * _options.TimeProvider.TimestampFrequency);
    }

    /// <summary>Stores an entry. Completes when it is acknowledged, with its place. The place in the order is decided before this returns its task.</summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="payload">Any bytes; may be empty. Leave it unchanged until the task completes.</param>
    /// <param name="target">Which partition; the default takes them in turn.</param>
    /// <param name="cancellationToken">Stops the wait; the entry is stored all the same.</param>
    /// <exception cref="ArgumentException">The payload is too long for a request, or the name is none.</exception>
    /// <exception cref="ProducerFullException">Too much waits already.</exception>
    /// <exception cref="WalrusException">It was not stored, or the outcome is unknown: see the type's remarks.</exception>
    public Task<ProducedEntry> PutAsync(string topic, ReadOnlyMemory<byte> payload, PutTarget target = default, CancellationToken cancellationToken = default)
    {
        BatchRecord record = new(payload) { Timestamp = EntryTimestamp.From(_options.TimeProvider.GetUtcNow()) };
        return Put(topic, new ProducerItem(record, target, Deadline) { IsText = Utf8.IsValid(payload.Span), Bytes = payload.Length }, cancellationToken);
    }

    /// <summary>
    /// Stores an entry with key, headers and time. As the other <see cref="PutAsync(string, ReadOnlyMemory{byte}, PutTarget, CancellationToken)"/> otherwise.
    /// </summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="entry">The entry.</param>
    /// <param name="target">Which partition; the default takes that of the key, or the partitions in turn when there is none.</param>
    /// <param name="cancellationToken">Stops the wait; the entry is stored all the same.</param>
    /// <exception cref="ArgumentException">The entry is too long for a request, a header's name has a lone surrogate, or the name is none.</exception>
    /// <exception cref="ProducerFullException">Too much waits already.</exception>
    /// <exception cref="BrokerTooOldException">The broker takes text only.</exception>
    /// <exception cref="WalrusException">It was not stored, or the outcome is unknown: see the type's remarks.</exception>
    public Task<ProducedEntry> PutAsync(string topic, EntryData entry, PutTarget target = default, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(entry);
        BatchRecord record = entry.ToRecord(_options.TimeProvider.GetUtcNow());
        PutTarget chosen = target == default && entry.Key is { } key ? PutTarget.ByKey(key.Span) : target;
        return PutRecordAsync(topic, record, chosen, cancellationToken);
    }

    /// <summary>Stores a record as it is, with a time that need not be a date.</summary>
    internal Task<ProducedEntry> PutRecordAsync(string topic, in BatchRecord record, PutTarget target, CancellationToken cancellationToken) =>
        Put(topic, new ProducerItem(record, target, Deadline) { Bytes = (int)Math.Min(RecordBatchWriter.RecordBytesMax(record), int.MaxValue) }, cancellationToken);

    private long Deadline => _options.TimeProvider.GetTimestamp() + _deliveryTicks;

    private Task<ProducedEntry> Put(string topic, ProducerItem item, CancellationToken cancellationToken) =>
        ClientTelemetry.IsOn ? Measure(topic, item, cancellationToken) : PutItem(topic, item, cancellationToken);

    /// <summary>By itself because what a lambda sees is an object that is made when its method begins.</summary>
    private Task<ProducedEntry> Measure(string topic, ProducerItem item, CancellationToken cancellationToken) =>
        ClientTelemetry.SendAsync(topic, _options.TimeProvider, () => PutItem(topic, item, cancellationToken));

    private Task<ProducedEntry> PutItem(string topic, ProducerItem item, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(topic);
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _isDisposed) != 0, this);
        cancellationToken.ThrowIfCancellationRequested();
        TopicName name = new(topic);
        Require(name, item.Bytes);
        _parts.Puts.Add(item);
        _topics.GetOrAdd(name, static (topicName, parts) => new TopicRoute(parts, topicName), _parts).Add(item);
        return cancellationToken.CanBeCanceled ? item.Task.WaitAsync(cancellationToken) : item.Task;
    }

    /// <summary>Completes when everything that was put before has come to its end, good or bad.</summary>
    public Task FlushAsync(CancellationToken cancellationToken = default) => _parts.Puts.FlushAsync(cancellationToken);

    /// <summary>
    /// Ends everything: what is not acknowledged fails with <see cref="ObjectDisposedException"/> and may be stored. <see cref="FlushAsync"/> first, to wait
    /// for it.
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

    private void Require(TopicName topic, int entryBytes)
    {
        long bytes = entryBytes + RequestWriter.ProduceOverheadBytesMax(topic, 1);
        if (bytes > _options.MaxFrameBytes)
        {
            throw new ArgumentException(
                $"An entry of {entryBytes} bytes makes a request of up to {bytes}; {nameof(WalrusProducerOptions.MaxFrameBytes)} is {_options.MaxFrameBytes}.", nameof(entryBytes));
        }
    }
}
