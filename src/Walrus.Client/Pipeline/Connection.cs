using System.Buffers;
using System.Net.Sockets;
using System.Security.Authentication;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// One TCP connection: a loop that gathers waiting requests into large writes, and a loop that reads the answers. Lives until either
/// fails; owns the socket.
/// </summary>
internal sealed class Connection : IDisposable
{
    private readonly Wire _wire;
    private readonly RequestQueue _queue;
    private readonly WakeSignal _work;
    private readonly TimeProvider _time;
    private volatile bool _isClosed;
    private volatile Exception? _abortCause;

    private ClientSecurity _security = ClientSecurity.None;

    private Connection(Wire wire, RequestQueue queue, WakeSignal work, TimeProvider time)
    {
        _wire = wire;
        _queue = queue;
        _work = work;
        _time = time;
    }

    /// <summary>True once the peer answered anything: it is a broker, and the next reconnect need not hold back.</summary>
    public bool HasAnswered { get; private set; }

    /// <summary>Connects and logs in. <paramref name="options"/>: how.</summary>
    /// <exception cref="SocketException">There is no way there.</exception>
    /// <exception cref="IOException">The connection ended during the login, or the broker does not speak TLS.</exception>
    /// <exception cref="LoginFailedException">The broker does not let the client in, or is not to be trusted.</exception>
    /// <exception cref="OperationCanceledException">The token said so.</exception>
    public static async Task<Connection> OpenAsync(ServerAddress address, WalrusClientOptions options, RequestQueue queue, WakeSignal work, CancellationToken cancellationToken)
    {
        Wire? wire = null;
        try
        {
            wire = await Wire.OpenAsync(address, options.RequestTimeout, options.Security, cancellationToken).ConfigureAwait(false);
            if (options.Security.Token is { } token)
            {
                await Login.ShowAsync(wire, address, await token(cancellationToken).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
            }
            else if (options.Security is { User: { } user, Password: { } password })
            {
                await Login.RunAsync(wire, address, user, password, cancellationToken).ConfigureAwait(false);
            }

            return new Connection(wire, queue, work, options.TimeProvider) { _security = options.Security };
        }
        catch (AuthenticationException untrusted)
        {
            throw new LoginFailedException(address, $"its certificate is not trusted ({untrusted.Message})", untrusted);
        }
        catch
        {
            wire?.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Runs until the connection ends, and says why: the broker closed it, the network broke, the peer is no broker (<see cref="ProtocolViolationException"/>),
    /// or it has no room for this connection and did nothing of what came on it (<see cref="ServerErrorException"/>).
    /// </summary>
    public async Task<Exception> RunAsync()
    {
        Task<Exception> reading = ReadAnswersAsync();
        Task<Exception> writing = WriteRequestsAsync();
        Task<Exception> ended = await Task.WhenAny(reading, writing).ConfigureAwait(false);
        Dispose();
        Exception[] causes = await Task.WhenAll(reading, writing).ConfigureAwait(false);
        // The reader knows better: it may have found the reason in what came before the end.
        return _abortCause ?? causes[0] as WalrusException ?? await ended.ConfigureAwait(false);
    }

    /// <summary>Gives up on a peer that says nothing; <see cref="RunAsync"/> then tells this cause.</summary>
    public void Abort(Exception cause)
    {
        _abortCause ??= cause;
        Dispose();
    }

    /// <summary>Closes the socket, which ends both loops.</summary>
    public void Dispose()
    {
        _isClosed = true;
        _wire.Dispose();
        _work.Raise();
    }

    private async Task<Exception> WriteRequestsAsync()
    {
        using FrameBuffer output = new(Limits.ClientWriteBytesTarget);
        try
        {
            while (!_isClosed)
            {
                output.Clear();
                ReadOnlyMemory<byte> lent = _queue.TakeForWriting(output, Limits.ClientWriteBytesTarget, _time.GetTimestamp());
                if (output.WrittenBytes == 0 && lent.IsEmpty)
                {
                    await _work.WaitAsync().ConfigureAwait(false);
                    // Lets the callers that were answered together ask again together: with 64 callers in a loop this made twelve
                    // times as many requests per second (1.0 M instead of 0.08 M), because writes carry many instead of two or three.
                    await Task.Yield();
                    continue;
                }

                ReadOnlyMemory<byte> rest = output.WrittenMemory;
                while (!rest.IsEmpty)
                {
                    rest = rest[await _wire.SendAsync(rest).ConfigureAwait(false)..];
                }

                while (!lent.IsEmpty)
                {
                    lent = lent[await _wire.SendAsync(lent).ConfigureAwait(false)..];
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
        using ReceiveBuffer input = new(Limits.ClientReceiveBytes);
        FrameReader frames = new(Limits.DroppedFrameBytesMax);
        try
        {
            while (true)
            {
                int received = await _wire.ReceiveAsync(input.Room()).ConfigureAwait(false);
                if (received == 0)
                {
                    return new IOException(
                        frames.IsMidFrame ? "the broker closed the connection in the middle of a response" : "the broker closed the connection");
                }

                long now = _time.GetTimestamp();
                _queue.Heard(now);
                input.Received(received);
                ReadOnlySequence<byte> bytes = input.Unused;
                DeliverAnswers(frames, ref bytes, now);
                input.UsedUpTo(bytes.Length);
                if (_queue.HasWaiting)
                {
                    // Answers make room below the in-flight limit.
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
                        $"The response length is not between 1 and {Limits.DroppedFrameBytesMax} bytes. The peer is not a Walrus broker.");
            }
        }
    }

    private void Deliver(in ReadOnlySequence<byte> body, long now)
    {
        if (!HasAnswered && IsRefusal(body))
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

        HasAnswered = true;
        bool needsLogin = response.Kind == ResponseKind.Error && ServerErrors.Classify(response.ErrorMessage) == ServerErrorCode.NotAuthenticated;
        if (needsLogin && _security.Token is not null)
        {
            throw new LoginEndedException();
        }

        _queue.Accept(Answer.From(response), now);
        if (needsLogin && (_security.Password is not null || _security.Certificate is not null))
        {
            throw new LoginEndedException(); // The user was deleted. If it is created again, only a new connection can log in.
        }
    }

    /// <summary>Whether a full broker says so; it does to every new connection, asked or not.</summary>
    private static bool IsRefusal(in ReadOnlySequence<byte> body)
    {
        Response response = ResponseParser.Parse(RequestKind.Put, body); // An error is the same for all.
        return response.Kind == ResponseKind.Error && ServerErrors.Classify(response.ErrorMessage) == ServerErrorCode.TooManyConnections;
    }
}
