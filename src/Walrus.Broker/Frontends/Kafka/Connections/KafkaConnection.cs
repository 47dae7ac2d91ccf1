using System.Buffers.Binary;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Frontends.Kafka.Fetching;
using Walrus.Broker.Frontends.Kafka.Librdkafka;
using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Broker.Frontends.Kafka.Shares;
using Walrus.Broker.Memory;
using Walrus.Broker.Network;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Peers;

namespace Walrus.Broker.Frontends.Kafka.Connections;

/// <summary>
/// Serves one Kafka connection. One loop reads requests, and another writes responses in request order. Consecutive Produce requests are
/// pipelined. As in Kafka, any other request waits for the preceding ones.
/// </summary>
internal sealed partial class KafkaConnection : IFrameIdleTarget
{
    /// <summary>
    /// Reading pauses at this many in-flight requests. The Java client sends at most five, but librdkafka sends many more.
    /// </summary>
    private const int InFlightMax = 64;

    private readonly Channel<Pending> _pending =
        Channel.CreateBounded<Pending>(new BoundedChannelOptions(InFlightMax) { SingleReader = true, SingleWriter = true });
    private readonly WakeSignal _queued = new(); // The channel's own wait would always resume on the thread pool.
    private readonly WakeSignal _allEnded = new();
    private readonly InFlightBatches _inFlightBatches = new();
    private readonly LibrdkafkaClient _librdkafka;
    private readonly FetchSessionHolder _fetchSession = new();
    private readonly OpenedShareSessions _shareSessions = new();
    private readonly KafkaRequestReader _requests;
    private readonly ConnectionStream _stream;
    private readonly KafkaConnectionServices _services;
    private readonly ClientOrigin _client;
    private readonly ClientSession _session;
    private readonly CancellationTokenSource _left;
    private readonly CancellationTokenSource _hurry;
    private readonly CancellationTokenSource _idle;
    private long _sendingSince = IFrameIdleTarget.NotInFrame;
    private int _running;
    private bool _isProducing;

    /// <summary>The caller keeps ownership of the stream. <paramref name="aborted"/> is cancelled when the connection is lost.</summary>
    public KafkaConnection(
        ConnectionStream stream,
        KafkaConnectionServices services,
        ClientOrigin client,
        ClientSession session,
        CancellationToken aborted)
    {
        _requests = new KafkaRequestReader(stream, services.Time, services.Probe)
        {
            RequestBytesMax = () => services.Requests.RequestBytesMax(session, KafkaLimits.RequestBytesMax),
            AdmitAsync = AdmitAsync,
        };
        _stream = stream;
        _librdkafka = new LibrdkafkaClient(services.DisabledWorkarounds);
        _services = services;
        _client = client;
        _session = session;
        _idle = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        _left = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        _hurry = CancellationTokenSource.CreateLinkedTokenSource(_left.Token);
    }

    /// <summary>
    /// The timestamp since which the client has stalled in the middle of a request. While the node's memory budget is exhausted, a client
    /// that does not read its response also counts as stalled.
    /// </summary>
    public long MidFrameSince =>
        Volatile.Read(ref _sendingSince) is not IFrameIdleTarget.NotInFrame and var since && _services.Flow.Memory.IsExhausted
            ? since
            : _requests.MidFrameSince;

    /// <summary>Stops reading requests. In-flight requests still get their responses. Thread-safe.</summary>
    public void Stop() => _hurry.Cancel();

    /// <inheritdoc/>
    public void CloseIdle()
    {
        _idle.Cancel();
        Stop();
    }

    /// <inheritdoc/>
    public void ReadAvailable() => _stream.ReadAvailable();

    /// <summary>Runs until the client disconnects, violates the protocol, or <see cref="Stop"/> is called.</summary>
    /// <exception cref="IOException">The client reset the connection.</exception>
    public async Task RunAsync()
    {
        _services.ControlledShutdown.Opened(_session);
        using SendOffsetsWatchdog.Connection watchdog = new(_services.Watchdog, _librdkafka, _client.HostText, Stop);
        Task writing = WriteAsync();
        try
        {
            bool keepsReading = true;
            while (keepsReading)
            {
                // In a loop condition, the frame would become a field of the state machine, and an idle connection would keep it.
                ReadOnlyMemory<byte>? body = await ReadAsync();
                if (body is null)
                {
                    break;
                }

                keepsReading = await StartAsync(body.Value, watchdog);
            }
        }
        finally
        {
            _pending.Writer.Complete();
            _queued.Raise();
            await writing;
            _fetchSession.Close();
            _services.ControlledShutdown.Closed(_session);
            _requests.Release();
            await _shareSessions.CloseAsync().WaitAsync(ClusterTimeouts.EndWaitMax, _services.Time, CancellationToken.None).Quietly();
        }
    }

    /// <summary>Returns the next request, or null when there are no more. A disconnect cancels the client's pending requests.</summary>
    private async ValueTask<ReadOnlyMemory<byte>?> ReadAsync()
    {
        try
        {
            if (await _requests.NextAsync(_hurry.Token) is { } body)
            {
                return body;
            }
        }
        catch (OperationCanceledException)
        {
            return null;
        }
        catch (IOException)
        {
            await _left.CancelAsync();
            throw;
        }

        if (_requests.BadLength is { } length)
        {
            LogBadLength(_services.Log, _client.HostText, length);
        }
        else
        {
            await _left.CancelAsync();
        }

        return null;
    }

    /// <summary>A request reserves no memory while it waits for the preceding one, which may be a long poll.</summary>
    private async ValueTask<MemoryLease?> AdmitAsync(ApiKey key, int frameBytes)
    {
        bool isProduce = key == ApiKey.Produce;
        if (frameBytes > ClientMemory.UncountedBytes && !(isProduce && _isProducing))
        {
            await WaitForRunningAsync();
        }

        return await _services.Flow.AdmitRequestAsync(_session, RequestFootprint.BeforeReading(key, frameBytes), isProduce, _hurry.Token);
    }

    /// <summary>Starts a request. Returns false if the connection must be closed.</summary>
    private async ValueTask<bool> StartAsync(ReadOnlyMemory<byte> body, SendOffsetsWatchdog.Connection watchdog, bool isWide = false)
    {
        bool isBare = _session.SendsBareTokens;
        RequestHeader header = RequestHeader.OfBareToken;
        object? fields = isBare ? new SaslAuthenticateRequest(body) : null;
        long decodedBytes = 0;
        if (!isBare && !TryRead(body, isWide, out header, out fields, out decodedBytes))
        {
            return false;
        }

        if (fields is WideProduce)
        {
            return await StartWideProduceAsync(body, watchdog);
        }

        if (fields is ApiVersionsRequest versions)
        {
            _librdkafka.Identify(versions, header.ClientId);
        }

        watchdog.Received(header.Range.Key, header.ClientId, fields);

        // An ordinary Produce keeps its reservation until it is acknowledged. Any other reservation ends when this method returns.
        bool isProduce = header.Range.Key == ApiKey.Produce;
        bool isHeld = RequestFootprint.IsHeld(header.Range.Key, decodedBytes);
        MemoryLease? lease = _requests.TakeLease();
        using MemoryLease? held = isProduce && !isHeld ? null : lease;
        held?.Resize(body.Length + decodedBytes);
        if (isHeld)
        {
            fields = RequestFootprint.WithShortWait(fields!);
        }

        if (!isProduce || !_isProducing)
        {
            await WaitForRunningAsync();
        }

        _isProducing = isProduce;
        if (isProduce)
        {
            await _services.WaitForCapacity();
        }

        _ = Interlocked.Increment(ref _running);
        await _pending.Writer.WriteAsync(Dispatch(CallOf(header, fields!, body), isProduce && !isHeld, lease, isBare));
        _queued.Raise();
        if (isHeld || KafkaQueries.Includes(header.Range.Key))
        {
            await WaitForRunningAsync();
        }

        if (header.Range.Key is ApiKey.SaslHandshake or ApiKey.SaslAuthenticate)
        {
            // Wait for the SASL response before reading on: the login state determines the size limit of the next request, and requests
            // that were pipelined behind a failed login must not run.
            await WaitForRunningAsync();
            return !_hurry.IsCancellationRequested;
        }

        return true;
    }

    /// <summary>The frame keeps its reservation, so its items wait in another pool. Before a login, there is only one.</summary>
    private async ValueTask<bool> StartWideProduceAsync(ReadOnlyMemory<byte> body, SendOffsetsWatchdog.Connection watchdog)
    {
        if (_services.Flow.Authorizer.NeedsLogin(_session))
        {
            return false;
        }

        try
        {
            long bytes = RequestFootprint.OfItems(body.Length);
            using MemoryLease? items = await _services.Flow.AdmitRequestAsync(_session, bytes, isProduce: false, _hurry.Token);
            return await StartAsync(body, watchdog, isWide: true);
        }
        catch (OperationCanceledException) when (_hurry.IsCancellationRequested)
        {
            return false;
        }
    }

    private KafkaCall CallOf(RequestHeader header, object fields, ReadOnlyMemory<byte> body) =>
        new(header, fields, _client, _left.Token, _hurry.Token)
        {
            Frame = body,
            Memory = _requests.Memory,
            Session = _session,
            Responses = _services.Flow.Memory.Responses,
            InFlightBatches = _inFlightBatches,
            Librdkafka = _librdkafka,
            FetchSession = _fetchSession,
            ShareSessions = _shareSessions,
        };

    private Pending Dispatch(in KafkaCall call, bool isPipelined, MemoryLease? lease, bool isBare)
    {
        long startedAt = _services.Time.GetTimestamp();
        Task<KafkaReply> reply = KafkaQueries.Includes(call.Header.Range.Key)
            ? KafkaQueries.HandleAsync(call, _services.Throttle)
            : HandleAsync(call, isPipelined, lease);
        return new Pending(call.Header, reply, startedAt, isBare, isPipelined);
    }

    private async ValueTask WaitForRunningAsync()
    {
        while (Volatile.Read(ref _running) > 0)
        {
            await _allEnded.WaitAsync();
        }
    }

    /// <summary>
    /// A pipelined Produce ends when it has its result. Any other request ends when its response is sent or abandoned, so a client that
    /// does not read holds only one large response.
    /// </summary>
    private void EndRequest()
    {
        if (Interlocked.Decrement(ref _running) == 0)
        {
            _allEnded.Raise();
        }
    }

    /// <summary>Only the response writer awaits this task, because a second awaiter would wake the thread pool.</summary>
    private async Task<KafkaReply> HandleAsync(KafkaCall call, bool isPipelined, MemoryLease? lease)
    {
        try
        {
            return await _services.Throttle.HandleAsync(call);
        }
        finally
        {
            if (isPipelined)
            {
                lease?.Dispose();
                EndRequest();
            }
        }
    }

    private bool TryRead(ReadOnlyMemory<byte> body, bool isWide, out RequestHeader header, out object? fields, out long decodedBytes)
    {
        fields = null;
        decodedBytes = 0;
        if (!RequestHeader.TryRead(body, out header, out KafkaReader from))
        {
            _services.Unsupported.Report(_client.HostText, body.Span);
            return false;
        }

        if (!header.Range.Serves(header.Version))
        {
            fields = UnsupportedApiVersions.Instance;
            return true;
        }

        from.TextBytesMax = KafkaLimits.RequestTextBytesMax;
        bool isUnreserved = header.Range.Key == ApiKey.Produce && !isWide;
        from.ItemsMax = isUnreserved ? RequestFootprint.UnreservedProduceItemsMax : KafkaLimits.RequestItemsMax;
        fields = RequestReading.Read(header.Range.Key, ref from);
        if (isUnreserved && from.Items > from.ItemsMax)
        {
            fields = new WideProduce();
            return true;
        }

        decodedBytes = RequestFootprint.Decoded(from.Items, from.TextBytes);
        if (from.IsBroken)
        {
            _services.Probe.AnsweredKafka(header.Range.Key, hasFailed: true, TimeSpan.Zero);
            LogUnreadable(_services.Log, _client.HostText, header.Range.Key, header.Version);
        }

        return !from.IsBroken;
    }

    [LoggerMessage(
        1600,
        LogLevel.Warning,
        "A Kafka client at {Client} sent a request with the invalid or excessive length {Length}; the connection is closed")]
    private static partial void LogBadLength(ILogger logger, string client, int length);

    [LoggerMessage(
        1602,
        LogLevel.Warning,
        "A Kafka client at {Client} sent a malformed {Key} v{Version} request, or one with too many items or too much text; the connection "
            + "is closed")]
    private static partial void LogUnreadable(ILogger logger, string client, ApiKey key, short version);

    /// <summary>Stands for a Produce that has too many items to be decoded without a reservation.</summary>
    private sealed class WideProduce;

    private sealed record Pending(RequestHeader Header, Task<KafkaReply> Reply, long StartedAt, bool IsBare, bool IsPipelined);
}
