using System.Buffers.Binary;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Broker.Memory;
using Walrus.Broker.Network;
using Walrus.Broker.Security;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Connections;

/// <summary>
/// A client that speaks Kafka: one loop reads requests, another sends answers in their order. Batches of a producer are handed over without waiting for one
/// another; everything else is carried out when what came before has ended, as Kafka does it.
/// </summary>
internal sealed partial class KafkaConnection : IFrameIdleTarget
{
    /// <summary>Requests whose answers are not sent yet; more are not read. Java sends five at a time, librdkafka as many as there are.</summary>
    private const int InFlightMax = 64;

    private readonly Channel<Pending> _pending = Channel.CreateBounded<Pending>(new BoundedChannelOptions(InFlightMax) { SingleReader = true, SingleWriter = true });
    private readonly AnswerBuffer _answers = new();
    private readonly InFlightBatches _openBatches = new();
    private readonly EpochRequestGuard _epochQuestions = new();
    private readonly KafkaRequestReader _requests;
    private readonly Stream _output;
    private readonly KafkaConnectionServices _services;
    private readonly ClientOrigin _client;
    private readonly ClientSession _session;
    private readonly CancellationTokenSource _left;
    private readonly CancellationTokenSource _hurry;
    private readonly CancellationTokenSource _idle;
    private long _sendingSince = IFrameIdleTarget.NotInFrame;
    private Task _begun = Task.CompletedTask;
    private bool _isProducing;

    /// <summary>
    /// A connection over two streams, which may be one, and stay their owner's. <paramref name="aborted"/> is cancelled when the connection is lost.
    /// </summary>
    public KafkaConnection(Stream input, Stream output, KafkaConnectionServices services, ClientOrigin client, ClientSession session, CancellationToken aborted)
    {
        _requests = new KafkaRequestReader(input, services.Time, services.Probe)
        {
            RequestBytesMax = () => services.Requests.RequestBytesMax(session, KafkaLimits.RequestBytesMax),
            AdmitAsync = (key, bytes) => services.Flow.AdmitRequestAsync(session, bytes, key == ApiKey.Produce, _hurry!.Token),
        };
        _output = output;
        _services = services;
        _client = client;
        _session = session;
        _idle = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        _left = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        _hurry = CancellationTokenSource.CreateLinkedTokenSource(_left.Token);
    }

    /// <summary>While requests wait for memory, a client that does not read its response also counts as stalled.</summary>
    public long MidFrameSince => Volatile.Read(ref _sendingSince) is not IFrameIdleTarget.NotInFrame and var since && _services.Flow.Memory.IsExhausted
        ? since
        : _requests.MidFrameSince;

    /// <summary>No more requests are read; those in flight are finished and answered. From any thread.</summary>
    public void Stop() => _hurry.Cancel();

    /// <inheritdoc/>
    public void CloseIdle()
    {
        _idle.Cancel();
        Stop();
    }

    /// <summary>Serves until the client has gone, sends what cannot be followed, or <see cref="Stop"/>.</summary>
    /// <exception cref="IOException">The client reset the connection.</exception>
    public async Task RunAsync()
    {
        _services.ControlledShutdown.Opened(_session);
        Task writing = WriteAsync();
        try
        {
            while (await ReadAsync() is { } body && await StartAsync(body))
            {
            }
        }
        finally
        {
            _pending.Writer.Complete();
            await writing;
            _services.ControlledShutdown.Closed(_session);
            _requests.LetGo();
        }
    }

    /// <summary>The next request; null when there is none, and what waits for the client ends when it has left.</summary>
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

    /// <summary>Begins a request. False when the stream cannot be followed any more.</summary>
    private async ValueTask<bool> StartAsync(ReadOnlyMemory<byte> body)
    {
        bool isBare = _session.SendsBareTokens;
        RequestHeader header = RequestHeader.OfBareToken;
        object? fields = isBare ? new SaslAuthenticateRequest(body) : null;
        if (!isBare && !TryRead(body, out header, out fields))
        {
            return false;
        }

        // Records stay in memory until they are acknowledged. Other requests release at once: a JoinGroup may wait for further ones.
        bool isProduce = header.Range.Key == ApiKey.Produce;
        MemoryLease? lease = _requests.TakeLease();
        if (!isProduce)
        {
            lease?.Dispose();
        }

        if (!isProduce || !_isProducing)
        {
            await _begun.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            _begun = Task.CompletedTask;
        }

        _isProducing = isProduce;
        if (isProduce)
        {
            await _services.AppendRoom();
        }

        long startedAt = _services.Time.GetTimestamp();
        KafkaCall call = new(header, fields!, _client, _left.Token, _hurry.Token)
        {
            Frame = body,
            Memory = _requests.Memory,
            Session = _session,
            Responses = _services.Flow.Memory.Responses,
            InFlightBatches = _openBatches,
            EpochRequestGuard = _epochQuestions,
        };
        Task<KafkaReply> reply = HandleAsync(call, lease);
        Pending pending = new(header, reply, startedAt, isBare);
        Task ended = header.Range.Key == ApiKey.Fetch ? pending.Sent.Task : reply; // What a consumer does not take is in memory once, however much it asks for.
        _begun = _begun.IsCompleted ? ended : Task.WhenAll(_begun, ended);
        await _pending.Writer.WriteAsync(pending);
        if (header.Range.Key is ApiKey.SaslHandshake or ApiKey.SaslAuthenticate)
        {
            // A login step decides the size limit of the next request. Requests pipelined behind a failed step are not executed.
            await pending.Sent.Task;
            return !_hurry.IsCancellationRequested;
        }

        return true;
    }

    private async Task<KafkaReply> HandleAsync(KafkaCall call, MemoryLease? lease)
    {
        using (lease)
        {
            return await _services.Throttle.HandleAsync(call);
        }
    }

    private bool TryRead(ReadOnlyMemory<byte> body, out RequestHeader header, out object? fields)
    {
        fields = null;
        if (!RequestHeader.TryRead(body, out header, out KafkaReader from))
        {
            LogNotOffered(_services.Log, _client.HostText, body.Length > 1 ? BinaryPrimitives.ReadInt16BigEndian(body.Span) : (short)-1, body.Length > 3 ? BinaryPrimitives.ReadInt16BigEndian(body.Span[2..]) : (short)-1);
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
            LogUnreadable(_services.Log, _client.HostText, header.Range.Key, header.Version);
        }

        return !from.IsBroken;
    }

    private async Task WriteAsync()
    {
        bool isBroken = false;
        await foreach (Pending pending in _pending.Reader.ReadAllAsync())
        {
            if (isBroken)
            {
                await ForgetAsync(pending.Reply);
            }
            else if (!await AnswerAsync(pending))
            {
                isBroken = true;
                Stop();
            }

            pending.Sent.TrySetResult();
        }
    }

    /// <summary>Sees a request to its end whose answer goes nowhere.</summary>
    private static async ValueTask ForgetAsync(Task<KafkaReply> reply)
    {
        await ((Task)reply).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (reply.IsCompletedSuccessfully)
        {
            (await reply).Lent?.Dispose();
        }
    }

    /// <summary>False when no further answer is to be sent.</summary>
    private async ValueTask<bool> AnswerAsync(Pending pending)
    {
        try
        {
            KafkaReply reply = await pending.Reply;
            using (reply.Lent)
            {
                _services.Probe.AnsweredKafka(pending.Header.Range.Key, _services.Time.GetElapsedTime(pending.StartedAt));
                _services.ControlledShutdown.Answered(_session, pending.Header.Range.Key, reply.Answer);
                if (pending.IsBare)
                {
                    AddBare(reply.Answer as SaslAuthenticateAnswer);
                }
                else if (reply.Answer is { } answer)
                {
                    Add(pending.Header, answer);
                }

                if (reply.EndsConnection || _answers.Borrows || _answers.Length > _services.AnswersTogetherMax || !_pending.Reader.TryPeek(out Pending? next) || !next.Reply.IsCompleted)
                {
                    await SendAsync(); // Else they leave together with the next.
                }
            }

            return !reply.EndsConnection;
        }
        catch (Exception gone) when (gone is OperationCanceledException or IOException or ObjectDisposedException)
        {
            return false; // The client has left.
        }
        catch (Exception defect)
        {
            LogFailed(_services.Log, pending.Header.Range.Key, pending.Header.Version, defect);
            return false;
        }
    }

    /// <summary>A login that fails this way is told by the end of the connection.</summary>
    private void AddBare(SaslAuthenticateAnswer? answer)
    {
        if (answer is { Error: KafkaError.None })
        {
            _answers.Begin();
            new KafkaWriter(_answers, 0, isFlexible: false).Raw(answer.Token.Span);
            _answers.End();
        }
    }

    private void Add(RequestHeader header, IKafkaAnswer answer)
    {
        _answers.Begin();
        header.WriteAnswerHead(_answers);
        short version = header.Range.Serves(header.Version) ? header.Version : (short)0;
        answer.Write(new KafkaWriter(_answers, version, header.Range.IsFlexible(version)));
        _answers.End();
    }

    private async ValueTask SendAsync()
    {
        _services.Probe.BytesSent(_answers.Length);
        using MemoryLease? encoded = _answers.OwnBytes > ClientMemory.UncountedBytes ? _services.Flow.Memory.Responses.Charge(_answers.OwnBytes) : null;
        Volatile.Write(ref _sendingSince, _services.Time.GetTimestamp());
        foreach (ReadOnlyMemory<byte> piece in _answers.Pieces())
        {
            await _output.WriteAsync(piece, _idle.Token);
        }

        Volatile.Write(ref _sendingSince, IFrameIdleTarget.NotInFrame);
        _answers.Clear();
    }

    [LoggerMessage(1600, LogLevel.Warning, "A Kafka client at {Client} sent a request of {Length} bytes; the connection is closed")]
    private static partial void LogBadLength(ILogger logger, string client, int length);

    [LoggerMessage(1601, LogLevel.Warning, "A Kafka client at {Client} asked for API {Key} in version {Version}, which is not offered; the connection is closed. Clients that do not ask for versions first need a setting for Kafka 2.8 or older")]
    private static partial void LogNotOffered(ILogger logger, string client, short key, short version);

    [LoggerMessage(1602, LogLevel.Warning, "A Kafka client at {Client} sent {Key} {Version} with fields that cannot be read; the connection is closed")]
    private static partial void LogUnreadable(ILogger logger, string client, ApiKey key, short version);

    [LoggerMessage(1603, LogLevel.Error, "{Key} {Version} of a Kafka client ended with an unexpected exception; the connection is closed")]
    private static partial void LogFailed(ILogger logger, ApiKey key, short version, Exception defect);

    private sealed record Pending(RequestHeader Header, Task<KafkaReply> Reply, long StartedAt, bool IsBare)
    {
        /// <summary>Completes when the answer has left, or never will.</summary>
        public TaskCompletionSource Sent { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
