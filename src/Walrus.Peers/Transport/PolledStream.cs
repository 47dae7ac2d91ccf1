using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Walrus.Peers;

/// <summary>
/// A socket's stream that waits through a <see cref="SocketPoller"/>, or as usual if no poller takes the socket. Supports only
/// asynchronous calls, and one read at a time.
/// </summary>
/// <remarks>Never wait with the socket's own methods. The runtime would then watch it too, and wake threads for each event.</remarks>
internal sealed class PolledStream : NetworkStream
{
    private readonly LowWaterPolicy _marks = new();
    private readonly WakeSignal _readable = new();
    private readonly ChangeSignal _writable = new();
    private readonly SocketPoller? _poller;
    private readonly long? _id;

    /// <summary>The last read did not fill its buffer. Further input therefore causes an event, and the next read can wait first.</summary>
    private bool _isDrained;
    private volatile bool _hadExceptionalEvent;

    /// <summary>The socket's SO_RCVLOWAT: fewer available bytes cause no event.</summary>
    private int _lowWaterMark = 1;
    private bool _isMarkRejected;

    /// <summary>Takes ownership of a connected socket.</summary>
    public PolledStream(Socket socket, SocketPoller? poller)
        : base(socket, ownsSocket: true)
    {
        _poller = poller;
        if (poller is not null)
        {
            socket.Blocking = false;
            _id = poller.TryAdd(this);
        }
    }

    /// <summary>Sets SO_RCVLOWAT. Tests replace it with a system that rejects the option.</summary>
    public Action<Socket, int> SetMarkOption { get; init; } =
        static (socket, bytes) => socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReceiveLowWater, bytes);

    /// <summary>True if <see cref="OnReadable"/> would resume a read now.</summary>
    public bool IsReadWaiting => _readable.HasWaiter;

    public void OnReadable() => _readable.Raise();

    public void OnWritable() => _writable.Raise();

    /// <summary>Makes every later read try the socket first. A short read can now leave input, or its end, without a new event.</summary>
    public void OnExceptional() => _hadExceptionalEvent = true;

    /// <summary>Fails the pending operations. Call after closing the socket, which causes no event.</summary>
    public void OnClosed()
    {
        if (_id is { } id)
        {
            _poller!.Remove(id);
            OnExceptional();
            OnReadable();
            OnWritable();
        }
    }

    /// <summary>An empty buffer waits for input without consuming it. After the first read, that wait can end spuriously.</summary>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        ReadAsync(buffer, expected: 0, cancellationToken);

    /// <inheritdoc cref="AsyncStream.ReadAsync(Memory{byte}, int, CancellationToken)"/>
    public ValueTask<int> ReadAsync(Memory<byte> buffer, int expected, CancellationToken cancellationToken) =>
        _id is null ? base.ReadAsync(buffer, cancellationToken) : ReceiveAsync(buffer, expected, cancellationToken);

    /// <inheritdoc/>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        _id is null ? base.WriteAsync(buffer, cancellationToken) : SendAsync(buffer, cancellationToken);

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        OnClosed();
    }

    private static int? ResultOf(int bytes, SocketError error) => error switch
    {
        SocketError.Success => bytes,
        SocketError.WouldBlock => null,
        _ => throw Failure(error),
    };

    private static IOException Failure(SocketError error)
    {
        SocketException cause = new((int)error);
        return new IOException(cause.Message, cause);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReceiveAsync(Memory<byte> buffer, int expected, CancellationToken cancellationToken)
    {
        TimeSpan began = expected > 1 ? _poller!.Now : default;
        int mark = _isMarkRejected ? 1 : _marks.MarkFor(expected, began);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // Input below the mark has caused no event.
            bool waitsFirst = _isDrained && !_hadExceptionalEvent && _lowWaterMark == 1;
            _isDrained = false;
            if (!waitsFirst && TryReceive(buffer.Span) is { } bytes)
            {
                _isDrained = bytes > 0 && bytes < buffer.Length;
                return Math.Min(bytes, buffer.Length);
            }

            bool isLowered = mark < _lowWaterMark;
            SetLowWaterMark(mark);
            mark = _lowWaterMark;
            if (isLowered)
            {
                continue; // Before Linux 4.18, the input that has arrived since the read above causes no event.
            }

            using CancellationTokenRegistration registration = _readable.RaiseOn(cancellationToken);
            ValueTask readable = _readable.WaitAsync();

            // An earlier event may belong to input that has been read. Trusting it would make an idle connection's reader rent a buffer.
            bool skipsPeek = waitsFirst && buffer.IsEmpty && !readable.IsCompleted;
            await readable;
            if (mark > 1)
            {
                _marks.Waited(mark, began, _poller!.Now);
            }

            if (skipsPeek && !cancellationToken.IsCancellationRequested)
            {
                return 0;
            }
        }
    }

    private async ValueTask SendAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        buffer = Send(buffer);
        while (!buffer.IsEmpty)
        {
            Task writable = _writable.Next();
            buffer = Send(buffer);
            if (!buffer.IsEmpty)
            {
                await writable.WaitAsync(cancellationToken);
            }
        }
    }

    private void SetLowWaterMark(int bytes)
    {
        if (bytes == _lowWaterMark)
        {
            return;
        }

        try
        {
            SetMarkOption(Socket, bytes);
            _lowWaterMark = bytes;
        }
        catch (ObjectDisposedException)
        {
            throw Failure(SocketError.OperationAborted);
        }
        catch (SocketException) when (bytes > _lowWaterMark)
        {
            _isMarkRejected = true; // A lower mark only costs wake-ups.
        }
        catch (SocketException rejected)
        {
            // A mark that cannot be lowered would hide input.
            throw Failure(rejected.SocketErrorCode);
        }
    }

    private int? TryReceive(Span<byte> buffer)
    {
        try
        {
            SocketFlags flags = buffer.IsEmpty ? SocketFlags.Peek : SocketFlags.None;
            return ResultOf(Socket.Receive(buffer.IsEmpty ? stackalloc byte[1] : buffer, flags, out SocketError error), error);
        }
        catch (ObjectDisposedException)
        {
            throw Failure(SocketError.OperationAborted);
        }
    }

    /// <summary>Sends until the socket's buffer is full, and returns the rest.</summary>
    private ReadOnlyMemory<byte> Send(ReadOnlyMemory<byte> buffer)
    {
        try
        {
            while (!buffer.IsEmpty && ResultOf(Socket.Send(buffer.Span, SocketFlags.None, out SocketError error), error) is { } sent)
            {
                buffer = buffer[sent..];
            }

            return buffer;
        }
        catch (ObjectDisposedException)
        {
            throw Failure(SocketError.OperationAborted);
        }
    }
}
