using System.IO.Pipelines;
using Walrus.Broker.Network;
using Walrus.Broker.Security;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>One client: a reading loop and a writing loop over one window. Knows pipes only, no sockets.</summary>
internal sealed class ClientConnection : IFrameIdleTarget
{
    private readonly ConnectionServices _services;
    private readonly RequestReader _reader;
    private readonly ReplyWriter _writer;

    /// <summary>
    /// A connection over <paramref name="transport"/>, whose pipes its owner completes. <paramref name="left"/> is cancelled when the client sends nothing
    /// more: what waits for it then ends. <paramref name="onHalfFrame"/> is called whenever the rest of a frame is waited for.
    /// </summary>
    public ClientConnection(IDuplexPipe transport, ConnectionServices services, ClientSession session, CancellationToken left, Action? onHalfFrame = null)
    {
        _services = services;
        RequestWindow window = new(services.Window);
        _reader = new RequestReader(transport.Input, window, services, session, onHalfFrame, left);
        _writer = new ReplyWriter(transport.Output, window, services, session) { OnDefect = _reader.Stop };
    }

    /// <summary>For the watch over half frames.</summary>
    public IFrameIdleTarget IdleTarget => this;

    public long MidFrameSince => IsBlockingOthers ? _writer.FlushingSince : _reader.MidFrameSince;

    /// <summary>True while this client does not read its responses and other requests wait for memory.</summary>
    private bool IsBlockingOthers => _writer.FlushingSince != IFrameIdleTarget.NotInFrame && _services.Flow.Memory.IsExhausted;

    public void CloseIdle()
    {
        if (IsBlockingOthers)
        {
            _reader.Stop();
            _writer.Abandon();
        }
        else
        {
            _reader.CloseIdle();
        }
    }

    /// <summary>No more requests are read; those in flight are finished and answered. From any thread.</summary>
    public void Stop() => _reader.Stop();

    /// <summary>Serves until the peer has gone or <see cref="Stop"/>, and every request in flight has ended.</summary>
    /// <exception cref="IOException">The peer reset the connection.</exception>
    /// <exception cref="InvalidOperationException">A defect: a request ended with an unexpected exception, which is the inner one.</exception>
    public async Task RunAsync()
    {
        Task writing = _writer.RunAsync();
        try
        {
            await _reader.RunAsync();
            if (_reader.IsIdleExpired)
            {
                _writer.Abandon();
            }
        }
        finally
        {
            await writing;
        }

        if (_writer.Defect is { } defect)
        {
            throw new InvalidOperationException("A request ended with an unexpected exception.", defect);
        }
    }
}
