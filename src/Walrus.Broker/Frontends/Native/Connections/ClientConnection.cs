using System.IO.Pipelines;
using Walrus.Broker.Network;
using Walrus.Broker.Security;

namespace Walrus.Broker.Frontends.Native.Connections;

/// <summary>Serves one native connection with a read loop and a write loop, which share a <see cref="RequestWindow"/>.</summary>
internal sealed class ClientConnection : IFrameIdleTarget
{
    private readonly ConnectionServices _services;
    private readonly RequestReader _reader;
    private readonly ReplyWriter _writer;

    /// <summary>
    /// The caller must complete the pipes of <paramref name="transport"/>. <paramref name="left"/> is cancelled when the client
    /// disconnects. <paramref name="onHalfFrame"/> is called before each wait for the rest of a frame.
    /// </summary>
    public ClientConnection(
        IDuplexPipe transport, ConnectionServices services, ClientSession session, CancellationToken left, Action? onHalfFrame = null)
    {
        _services = services;
        RequestWindow window = new(services.Window);
        _reader = new RequestReader(transport.Input, window, services, session, onHalfFrame, left);
        _writer = new ReplyWriter(transport.Output, window, services, session) { OnDefect = _reader.Stop };
    }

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

    /// <summary>Stops reading requests. In-flight requests still get their responses. Thread-safe.</summary>
    public void Stop() => _reader.Stop();

    /// <summary>Runs until the client disconnects or <see cref="Stop"/> is called, and all in-flight requests have completed.</summary>
    /// <exception cref="IOException">The client reset the connection.</exception>
    /// <exception cref="InvalidOperationException">A handler threw the inner exception, which indicates a bug.</exception>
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
