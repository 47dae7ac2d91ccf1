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
    private readonly Stream _output;
    private readonly KafkaConnectionServices _services;
    private readonly ClientOrigin _client;
    private readonly ClientSession _session;
    private readonly CancellationTokenSource _left;
    private readonly CancellationTokenSource _hurry;
    private readonly CancellationTokenSource _idle;
    private long _sendingSince = IFrameIdleTarget.NotInFrame;
    private int _running;
    private bool _isProducing;

    /// <summary>The caller keeps ownership of the streams. <paramref name="aborted"/> is cancelled when the connection is lost.</summary>
    public KafkaConnection(
        Stream input,
        Stream output,
        KafkaConnectionServices services,
        ClientOrigin client,
        ClientSession session,
        CancellationToken aborted)
    {
        _requests = new KafkaRequestReader(input, services.Time, services.Probe)
        {
            RequestBytesMax = () => services.Requests.RequestBytesMax(session, KafkaLimits.RequestBytesMax),
            AdmitAsync = (key, bytes) => services.Flow.AdmitRequestAsync(session, bytes, key == ApiKey.Produce, _hurry!.Token),
        };
        _output = output;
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

    /// <summary>Runs until the client disconnects, violates the protocol, or <see cref="Stop"/> is called.</summary>
    /// <exception cref="IOException">The client reset the connection.</exception>
    public async Task RunAsync()
    {
        _services.ControlledShutdown.Opened(_session);
        using SendOffsetsWatchdog.Connection watchdog = new(_services.Watchdog, _librdkafka, _client.HostText, Stop);
        Task writing = WriteAsync();
        try
        {
            while (await ReadAsync() is { } body && await StartAsync(body, watchdog))
            {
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
            await _shareSessions.CloseAsync().WaitAsync(Limits.EndWaitMax, _services.Time, CancellationToken.None).Quietly();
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

    /// <summary>Starts a request. Returns false if the connection must be closed.</summary>
    private async ValueTask<bool> StartAsync(ReadOnlyMemory<byte> body, SendOffsetsWatchdog.Connection watchdog)
    {
        bool isBare = _session.SendsBareTokens;
        RequestHeader header = RequestHeader.OfBareToken;
        object? fields = isBare ? new SaslAuthenticateRequest(body) : null;
        if (!isBare && !TryRead(body, out header, out fields))
        {
            return false;
        }

        if (fields is ApiVersionsRequest versions)
        {
            _librdkafka.Identify(versions, header.ClientId);
        }

        watchdog.Received(header.Range.Key, header.ClientId, fields);

        // A Produce request keeps its reserved memory until it is acknowledged. Other requests release theirs now, because a JoinGroup may
        // wait for other members' requests, which need memory too.
        bool isProduce = header.Range.Key == ApiKey.Produce;
        MemoryLease? lease = _requests.TakeLease();
        if (!isProduce)
        {
            lease?.Dispose();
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

        long startedAt = _services.Time.GetTimestamp();
        KafkaCall call = new(header, fields!, _client, _left.Token, _hurry.Token)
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
        _ = Interlocked.Increment(ref _running);
        await _pending.Writer.WriteAsync(new Pending(header, HandleAsync(call, lease), startedAt, isBare));
        _queued.Raise();
        if (header.Range.Key is ApiKey.SaslHandshake or ApiKey.SaslAuthenticate)
        {
            // Wait for the SASL response before reading on: the login state determines the size limit of the next request, and requests
            // that were pipelined behind a failed login must not run.
            await WaitForRunningAsync();
            return !_hurry.IsCancellationRequested;
        }

        return true;
    }

    private async ValueTask WaitForRunningAsync()
    {
        while (Volatile.Read(ref _running) > 0)
        {
            await _allEnded.WaitAsync();
        }
    }

    /// <summary>
    /// A Produce ends when it has its result. Any other request ends when its response is sent or abandoned, so a client that does not read
    /// holds only one large response.
    /// </summary>
    private void EndRequest()
    {
        if (Interlocked.Decrement(ref _running) == 0)
        {
            _allEnded.Raise();
        }
    }

    /// <summary>Only the response writer awaits this task, because a second awaiter would wake the thread pool.</summary>
    private async Task<KafkaReply> HandleAsync(KafkaCall call, MemoryLease? lease)
    {
        try
        {
            return await _services.Throttle.HandleAsync(call);
        }
        finally
        {
            lease?.Dispose();
            if (call.Header.Range.Key == ApiKey.Produce)
            {
                EndRequest();
            }
        }
    }

    private bool TryRead(ReadOnlyMemory<byte> body, out RequestHeader header, out object? fields)
    {
        fields = null;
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

        fields = RequestReading.Read(header.Range.Key, ref from);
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
        1602, LogLevel.Warning, "A Kafka client at {Client} sent a malformed {Key} v{Version} request; the connection is closed")]
    private static partial void LogUnreadable(ILogger logger, string client, ApiKey key, short version);

    private sealed record Pending(RequestHeader Header, Task<KafkaReply> Reply, long StartedAt, bool IsBare);
}
