using System.Buffers;
using System.Net.Sockets;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// One TCP connection, with a write loop that coalesces requests and a read loop for responses. Owns the socket and closes when either loop
/// fails.
/// </summary>
internal sealed class Connection : IWatchedConnection, IDisposable
{
    /// <summary>Target size of a socket write.</summary>
    public const int WriteBytesTarget = 256 * 1024;

    /// <summary>Initial receive buffer size. Grows for large responses.</summary>
    public const int ReceiveBytes = 128 * 1024;

    private readonly Wire _wire;
    private readonly RequestQueue _queue;
    private readonly WakeSignal _work;
    private readonly TimeProvider _time;
    private readonly WalrusClientOptions _options;
    private readonly ClientSecurity _security;
    private readonly bool _hasOtherServers;
    private volatile bool _isClosed;
    private volatile bool _isDraining;
    private volatile Exception? _abortCause;

    /// <summary>Takes ownership of a <paramref name="wire"/> that is logged in.</summary>
    public Connection(Wire wire, WalrusClientOptions options, RequestQueue queue, WakeSignal work)
    {
        _wire = wire;
        _queue = queue;
        _work = work;
        _time = options.TimeProvider;
        _options = options;
        _security = options.Security;
        _hasOtherServers = options.Servers.Count > 1;
    }

    /// <summary>True once a valid response has arrived on this connection. The reconnect backoff is then reset.</summary>
    public bool HasAnswered { get; private set; }

    /// <summary>Set if the connection has ended because the node is silent. See <see cref="SilenceWatch.StopAsync"/>.</summary>
    public Wire? Replacement { get; private set; }

    bool IWatchedConnection.AwaitsResponse => _queue.SilentAt is not null;

    /// <summary>
    /// Runs until the connection closes and returns the cause. A <see cref="ServerErrorException"/> means that the broker was at its
    /// connection limit and executed no request.
    /// </summary>
    public async Task<Exception> RunAsync()
    {
        Task<Exception> reading = ReadAnswersAsync();
        using SilenceWatch watch = new(_options, _wire, this);
        Task<Exception> writing = WriteRequestsAsync(watch);
        Task<Exception> ended = await Task.WhenAny(reading, writing).ConfigureAwait(false);
        Stop();
        Exception[] causes = await Task.WhenAll(reading, writing).ConfigureAwait(false);
        await _wire.CloseAsync().ConfigureAwait(false);
        Replacement = await watch.StopAsync().ConfigureAwait(false);
        // Prefer the reader's error, because the broker may have sent a reason before closing.
        return _abortCause ?? causes[0] as WalrusException ?? await ended.ConfigureAwait(false);
    }

    /// <summary>Closes the connection and makes <see cref="RunAsync"/> return <paramref name="cause"/>.</summary>
    public void Abort(Exception cause)
    {
        _abortCause ??= cause;
        Dispose();
    }

    /// <summary>Ends both loops. <see cref="RunAsync"/> then closes the connection in an orderly way.</summary>
    public void Stop()
    {
        _isClosed = true;
        _wire.Interrupt();
        _work.Raise();
    }

    /// <summary>Closes the socket, which ends both loops.</summary>
    public void Dispose()
    {
        _isClosed = true;
        _wire.Dispose();
        _work.Raise();
    }

    void IWatchedConnection.OnUploadProgress() => _queue.Heard(_time.GetTimestamp());

    private async Task<Exception> WriteRequestsAsync(SilenceWatch watch)
    {
        using FrameBuffer output = new(WriteBytesTarget);
        try
        {
            while (!_isClosed)
            {
                if (_isDraining && _queue.NextAnswered() is null)
                {
                    return new IOException("switching to another server");
                }

                if (_wire.IsTooOld)
                {
                    _queue.RejectExtensions();
                }

                output.Clear();
                ReadOnlyMemory<byte> borrowed =
                    _isDraining ? default : _queue.TakeForWriting(output, WriteBytesTarget, _time.GetTimestamp(), _wire.IsTooOld);
                if (output.WrittenBytes == 0 && borrowed.IsEmpty)
                {
                    await _work.WaitAsync().ConfigureAwait(false);
                    // Yield so that concurrent callers can enqueue requests for the same write. With 64 callers, this raised throughput
                    // from 0.08 M to 1.0 M requests/s.
                    await Task.Yield();
                    continue;
                }

                watch.Wake();
                ReadOnlyMemory<byte> rest = output.WrittenMemory;
                while (!rest.IsEmpty)
                {
                    rest = rest[await _wire.SendAsync(rest, _wire.Interrupted).ConfigureAwait(false)..];
                }

                while (!borrowed.IsEmpty)
                {
                    borrowed = borrowed[await _wire.SendAsync(borrowed, _wire.Interrupted).ConfigureAwait(false)..];
                }
            }

            return new SocketException((int)SocketError.OperationAborted);
        }
        catch (Exception cause)
        {
            return cause;
        }
    }

    private async Task<Exception> ReadAnswersAsync()
    {
        using ReceiveBuffer input = new(ReceiveBytes);
        FrameReader frames = new(FrameLimits.DroppedFrameBytesMax);
        try
        {
            while (true)
            {
                int received = await _wire.ReceiveAsync(input.Room(), _wire.Interrupted).ConfigureAwait(false);
                if (received == 0)
                {
                    return new IOException(
                        frames.IsMidFrame
                            ? "the broker closed the connection in the middle of a response"
                            : "the broker closed the connection");
                }

                long now = _time.GetTimestamp();
                _queue.Heard(now);
                input.Received(received);
                ReadOnlySequence<byte> bytes = input.Unused;
                DeliverAnswers(frames, ref bytes, now);
                input.UsedUpTo(bytes.Length);
                if (_queue.HasWaiting || _isDraining)
                {
                    // Wake the write loop, because these responses freed in-flight slots.
                    _work.Raise();
                }
            }
        }
        catch (Exception cause)
        {
            return cause;
        }
    }

    private void DeliverAnswers(FrameReader frames, ref ReadOnlySequence<byte> bytes, long now)
    {
        while (true)
        {
            switch (frames.TryRead(ref bytes, out ReadOnlySequence<byte> body))
            {
                case FrameReadStatus.NeedMore:
                    return;
                case FrameReadStatus.Frame:
                    Deliver(body, now);
                    break;
                default:
                    throw new ProtocolViolationException(
                        $"The response length is not between 1 and {FrameLimits.DroppedFrameBytesMax} bytes. "
                            + "The peer is not a Walrus broker.");
            }
        }
    }

    private void Deliver(in ReadOnlySequence<byte> body, long now)
    {
        if (!HasAnswered && IsRejection(body))
        {
            throw new ServerErrorException(ErrorTexts.TooManyConnections);
        }

        PendingRequest? request = _queue.NextAnswered()
            ?? throw new ProtocolViolationException("The peer sent an unsolicited response.");
        Response response = ResponseParser.Parse(request.Kind, body);
        if (response.Kind == ResponseKind.Malformed)
        {
            throw new ProtocolViolationException($"The peer sent a malformed response to {request.Description}.");
        }

        if (_hasOtherServers && response is { Kind: ResponseKind.Error, ErrorMessage: ErrorTexts.NodeOutOfService })
        {
            // A batch is not resent, because the node may recover and store its later entries.
            throw new NodeOutOfServiceException(request as SingleRequest);
        }

        HasAnswered = true;
        ServerErrorCode? error = response.Kind == ResponseKind.Error ? ServerErrors.Classify(response.ErrorMessage) : null;
        if (_hasOtherServers && error is ServerErrorCode.Unavailable or ServerErrorCode.OutcomeUnknown)
        {
            // The node may be cut off from the cluster. Waiting for the other responses keeps their outcomes known and writes in order.
            _isDraining = true;
        }

        bool needsLogin = error == ServerErrorCode.NotAuthenticated;
        if (needsLogin && _security.Token is not null)
        {
            throw new LoginExpiredException();
        }

        _queue.Accept(Answer.From(response), now);
        if (needsLogin && (_security.Password is not null || _security.Certificate is not null))
        {
            // The user was deleted, which ends this login. Reconnect, so that a new login can succeed if the user is recreated.
            throw new LoginExpiredException();
        }
    }

    /// <summary>Detects the unsolicited error that a broker sends when it is at its connection limit.</summary>
    private static bool IsRejection(in ReadOnlySequence<byte> body)
    {
        Response response = ResponseParser.Parse(RequestKind.Put, body); // Errors have the same format for every request kind.
        return response.Kind == ResponseKind.Error && ServerErrors.Classify(response.ErrorMessage) == ServerErrorCode.TooManyConnections;
    }
}
