using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;
using Walrus.Client.Telemetry;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// A thread-safe client for the native protocol. All callers share one pipelined connection. The client connects on first use, reconnects
/// with backoff, and fails over between <see cref="WalrusClientOptions.Servers"/>.
/// </summary>
/// <remarks>
/// <para>Use it for administration and the commands of the original Walrus. For records, see <see cref="WalrusConnection"/>.</para>
/// <para>Broker and network errors throw <see cref="WalrusException"/>, and <see cref="WalrusException.IsTransient"/> indicates whether to
/// retry. If the connection breaks, non-idempotent requests in flight throw <see cref="OutcomeUnknownException"/>. These are PUT, APPEND,
/// GET, TAKE, DELETE, SEEK and FORGET, and the admin requests that create topics or partitions, reset or delete offsets, or delete groups.
/// Other requests are resent automatically.</para>
/// <para>Cancellation only stops the wait: a request that was sent may still take effect. A payload is copied before its method
/// returns.</para>
/// </remarks>
public sealed partial class WalrusClient : IAsyncDisposable, IDisposable
{
    // Strict: a lone surrogate is rejected instead of being stored as another character.
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly RequestPipeline _pipeline;
    private readonly TimeProvider _time;
    private readonly int _frameBytesMax;
    private readonly WalrusClientOptions _settings;

    /// <summary>Prepares a client; it connects with the first request, or with <see cref="ConnectAsync"/>.</summary>
    /// <exception cref="ArgumentException">A setting is out of its range.</exception>
    public WalrusClient(WalrusClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        WalrusClientOptions settings = options.Snapshot();
        _time = settings.TimeProvider;
        _frameBytesMax = settings.MaxFrameBytes;
        _settings = settings;
        _pipeline = new RequestPipeline(settings);
    }

    /// <summary>Whether a connection is open. A network failure may not have been detected yet.</summary>
    public bool IsConnected => _pipeline.Link.IsConnected;

    /// <summary>The server that the client uses, or tries next.</summary>
    internal ServerAddress CurrentServer => _pipeline.Link.Address;

    /// <summary>
    /// Connects now, so that a connection failure shows early. Tries each server once. Completes immediately if already connected.
    /// </summary>
    /// <exception cref="ConnectionFailedException">Every attempt failed. The exception describes the last failure.</exception>
    public Task ConnectAsync(CancellationToken cancellationToken = default) => _pipeline.Link.ConnectAsync(cancellationToken);

    /// <summary>Creates the topic if it does not exist. An existing topic keeps its partition count.</summary>
    /// <param name="topic">1 to 249 bytes without white space and control characters, not beginning with <c>__walrus_</c>.</param>
    /// <param name="partitions">1 to 1,024.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="WalrusException">The request failed.</exception>
    public Task RegisterAsync(string topic, int partitions = 1, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(partitions, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(partitions, PartitionNumber.PartitionsMax);
        return Submit(_pipeline.Rent().AsRegister(NameOf(topic), partitions), cancellationToken).AsTask().AsTask();
    }

    /// <summary>Appends an entry. Completes when the broker acknowledges it, by default after it is on disk.</summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="payload">Any bytes; may be empty.</param>
    /// <param name="cancellationToken">Stops the wait; the entry may still be stored.</param>
    /// <exception cref="BrokerTooOldException">The payload is not UTF-8, and the broker is older than release 0.3.</exception>
    /// <exception cref="WalrusException">The request failed.</exception>
    public ValueTask PutAsync(string topic, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken = default) =>
        Utf8.IsValid(payload.Span)
            ? ClientTelemetry.IsOn
                ? MeasureAsync(NameOf(topic), payload, cancellationToken)
                : PutTextAsync(NameOf(topic), payload, cancellationToken)
            : new ValueTask(PutAsync(topic, new EntryData(payload), null, cancellationToken));

    /// <inheritdoc cref="PutAsync(string, ReadOnlyMemory{byte}, CancellationToken)"/>
    /// <exception cref="ArgumentException">The text has a lone surrogate, which UTF-8 cannot encode.</exception>
    public ValueTask PutAsync(string topic, string payload, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(payload);
        TopicName name = NameOf(topic);
        if (ClientTelemetry.IsOn)
        {
            return MeasureAsync(name, StrictUtf8.GetBytes(payload), cancellationToken);
        }

        int payloadBytes = StrictUtf8.GetByteCount(payload);
        RequireFits(name, payloadBytes);
        return Submit(_pipeline.Rent().AsPut(name, payload, payloadBytes), cancellationToken).AsTask();
    }

    /// <summary>
    /// Appends entries in order with pipelining, and stops sending at the first error. Broker errors are returned in the result.
    /// Cancellation throws, and entries that were already sent may be stored.
    /// </summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="payloads">The entries' values.</param>
    /// <param name="cancellationToken">Stops the sending and the wait.</param>
    /// <exception cref="ArgumentException">An entry is too long for a request; none was sent.</exception>
    internal Task<PutBatchResult> PutBatchAsync(
        string topic, IReadOnlyList<ReadOnlyMemory<byte>> payloads, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(payloads);
        TopicName name = NameOf(topic);
        ReadOnlyMemory<byte>[] copies = new ReadOnlyMemory<byte>[payloads.Count];
        for (int i = 0; i < copies.Length; i++)
        {
            ReadOnlyMemory<byte> payload = payloads[i];
            RequireFits(name, payload.Length);
            copies[i] = payload.ToArray();
        }

        return payloads.Count == 0
            ? Task.FromResult(default(PutBatchResult))
            : _pipeline.RunAsync(new BatchRequest(name, copies), cancellationToken);
    }

    /// <summary>Consumes the next entry through the topic's shared cursor. Returns null at the end of the log.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public ValueTask<ReadOnlyMemory<byte>?> GetAsync(string topic, CancellationToken cancellationToken = default) =>
        Submit(_pipeline.Rent().As(RequestKind.Get, NameOf(topic)), cancellationToken).AsEntryTask();

    /// <summary>Reads one entry by segment and index without consuming it. Returns null at the segment's end.</summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="segment">The segment number, starting at 1.</param>
    /// <param name="index">The entry's zero-based index in the segment.</param>
    /// <param name="partition">The zero-based partition. Partitions other than 0 use a protocol extension.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="WalrusException">The request failed.</exception>
    public ValueTask<FetchedEntry?> FetchAsync(
        string topic, int segment, long index, int partition = 0, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(segment);
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        SingleRequest fetch = _pipeline.Rent().AsFetch(NameOf(topic), TopicId.None, new SegmentNumber(segment), index, partition);
        return Submit(fetch, cancellationToken).AsFetchedTask();
    }

    /// <summary>The topic's segments.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public async Task<TopicState> StateAsync(string topic, CancellationToken cancellationToken = default) =>
        TopicState.From(
            await AskAsync(RequestKind.State, NameOf(topic), ProtocolJson.Default.StateDocument, cancellationToken).ConfigureAwait(false));

    /// <summary>The topic's segments, as the JSON text that the broker sent.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<string> StateJsonAsync(string topic, CancellationToken cancellationToken = default) =>
        AskTextAsync(RequestKind.State, NameOf(topic), cancellationToken);

    /// <summary>Returns the connected node's Raft state.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public async Task<ClusterMetrics> MetricsAsync(CancellationToken cancellationToken = default) =>
        ClusterMetrics.From(
            await AskAsync(RequestKind.Metrics, default, ProtocolJson.Default.MetricsDocument, cancellationToken).ConfigureAwait(false));

    /// <summary>Returns the connected node's Raft state as raw JSON.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<string> MetricsJsonAsync(CancellationToken cancellationToken = default) =>
        AskTextAsync(RequestKind.Metrics, default, cancellationToken);

    /// <summary>
    /// Lists all non-internal topics, sorted by name. The original Walrus server (nubskr/walrus) does not support this request.
    /// </summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public async Task<IReadOnlyList<TopicSummary>> TopicsAsync(CancellationToken cancellationToken = default)
    {
        TopicsDocument document =
            await AskAsync(RequestKind.Topics, default, ProtocolJson.Default.TopicsDocument, cancellationToken).ConfigureAwait(false);
        return [.. document.Topics.Select(static topic => new TopicSummary(topic.Name, topic.Partitions))];
    }

    /// <summary>
    /// Consumes through the topic's shared cursor, which delivers each entry to only one consumer. Does not prefetch, so stopping the
    /// enumeration loses no entry.
    /// </summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <param name="cancellationToken">
    /// Ends the enumeration after the entry in flight has arrived. The wait for it is limited to 2 seconds.
    /// </param>
    /// <exception cref="ArgumentException">An option is out of its range.</exception>
    internal IAsyncEnumerable<ReadOnlyMemory<byte>> ConsumeAsync(
        string topic, ConsumeOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new ConsumeOptions();
        PollDelay poll = new(_time, options.PollDelayMin, options.PollDelayMax);
        return CursorConsumer.ConsumeAsync(this, NameOf(topic).Value, poll, options.Follow, _time, cancellationToken);
    }

    /// <summary>
    /// Reads one partition in order without consuming it. Throws <see cref="OffsetOutOfRangeException"/> if retention deletes unread
    /// entries, and <see cref="ServerErrorException"/> if the topic is deleted or recreated. Enumerate the result only once.
    /// </summary>
    /// <exception cref="ArgumentException">An option is out of its range.</exception>
    internal IAsyncEnumerable<LogEntry> ReadAsync(
        string topic, ReadFrom from, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        new EntryReader(this, NameOf(topic), options ?? new ReadOptions(), _time).ReadAsync(from, cancellationToken);

    /// <summary>
    /// Closes the connection without waiting for responses. Unsent requests throw <see cref="ObjectDisposedException"/>, and non-idempotent
    /// requests in flight throw <see cref="OutcomeUnknownException"/>.
    /// </summary>
    public ValueTask DisposeAsync()
    {
        IsDisposed = true;
        return _pipeline.DisposeAsync();
    }

    /// <summary>As <see cref="DisposeAsync"/>, but does not wait until the background loop has ended.</summary>
    public void Dispose() => _ = DisposeAsync().AsTask();

    /// <summary>Fails over to the next server, if any. Requests in flight are handled as for a lost connection.</summary>
    void IGroupRequests.TryAnotherServer()
    {
        if (_pipeline.Link.HasOthers)
        {
            _pipeline.Link.Abort(new IOException("switching to another server"));
        }
    }

    private SingleRequest Submit(SingleRequest request, CancellationToken cancellationToken)
    {
        _pipeline.Submit(request, cancellationToken);
        return request;
    }

    private async Task<T> AskAsync<T>(RequestKind kind, TopicName topic, JsonTypeInfo<T> type, CancellationToken cancellationToken)
        where T : class
    {
        byte[] json = await AskBytesAsync(kind, topic, cancellationToken).ConfigureAwait(false);
        return ParseDocument(json, type);
    }

    private static T ParseDocument<T>(byte[] json, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(json, type) ?? throw new JsonException("null");
        }
        catch (JsonException cause)
        {
            throw new ProtocolViolationException($"The broker's JSON response is malformed: {cause.Message}", cause);
        }
    }

    private async Task<string> AskTextAsync(RequestKind kind, TopicName topic, CancellationToken cancellationToken) =>
        Encoding.UTF8.GetString(await AskBytesAsync(kind, topic, cancellationToken).ConfigureAwait(false));

    private ValueTask<byte[]> AskBytesAsync(RequestKind kind, TopicName topic, CancellationToken cancellationToken) =>
        Submit(_pipeline.Rent().As(kind, topic), cancellationToken).AsJsonTask();

    /// <summary>
    /// Validates the topic name on the client, because the broker would parse any text after a space in the name as the payload.
    /// </summary>
    private static TopicName NameOf(string topic)
    {
        ArgumentNullException.ThrowIfNull(topic);
        return new TopicName(topic);
    }

    private void RequireFits(TopicName topic, int payloadBytes)
    {
        long bodyBytes = RequestWriter.PutFrameBytes(topic, payloadBytes) - FrameWriter.HeaderBytes;
        if (bodyBytes > _frameBytesMax)
        {
            throw new ArgumentException(
                $"An entry of {payloadBytes} bytes needs a request of {bodyBytes} bytes, but "
                    + $"{nameof(WalrusClientOptions.MaxFrameBytes)} is {_frameBytesMax}.",
                nameof(payloadBytes));
        }
    }
}
