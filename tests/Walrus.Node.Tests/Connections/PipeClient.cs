using System.Buffers;
using System.Diagnostics.Metrics;
using System.IO.Pipelines;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Frontends.Native.Connections;
using Walrus.Broker.Security;
using Walrus.Broker.Telemetry;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Connections;

/// <summary>A connection under test, over pipes in memory, with handlers that the test answers by hand.</summary>
internal sealed class PipeClient : IAsyncDisposable
{
    private readonly Pipe _toServer;
    private readonly Pipe _toClient;
    private readonly Meter _meter = new("Walrus.Node.Tests");
    private readonly CancellationTokenSource _left = new();
    private readonly FrameReader _frames = new(FrameLimits.BytesMax);

    public PipeClient(
        IEnumerable<ICommandHandler> handlers, WindowLimits? window = null, int frameBytesMax = 1024, TimeProvider? time = null)
    {
        _toServer = new Pipe(new PipeOptions(pauseWriterThreshold: 4096, resumeWriterThreshold: 2048, useSynchronizationContext: false));
        _toClient = new Pipe(new PipeOptions(pauseWriterThreshold: 4096, resumeWriterThreshold: 2048, useSynchronizationContext: false));
        ConnectionServices services = new(
            Open(new CommandDispatcher(handlers)), window ?? new WindowLimits(), frameBytesMax, new ConnectionProbe(_meter),
            time ?? TimeProvider.System, () => ValueTask.CompletedTask);
        Connection = new ClientConnection(
            new Duplex(_toServer.Reader, _toClient.Writer),
            services,
            new ClientSession("127.0.0.1", isSecure: true),
            _left.Token,
            () => HalfFrames++);
        Run = Connection.RunAsync();
    }

    /// <summary>Commands that every client may use.</summary>
    private static AuthorizingDispatcher Open(CommandDispatcher commands)
    {
        SecurityContext door = SecurityContext.Of(
            static () => ClusterMetadata.Empty, recovers: false, tokens: null, NullLoggerFactory.Instance, TimeProvider.System);
        return new AuthorizingDispatcher(commands, door);
    }

    public ClientConnection Connection { get; }

    /// <summary>How often the server waited for the rest of a frame.</summary>
    public int HalfFrames { get; private set; }

    /// <summary>The server's side; ends when the connection may be closed.</summary>
    public Task Run { get; }

    public ValueTask<FlushResult> SendAsync(params string[] requests)
    {
        foreach (string request in requests)
        {
            FrameWriter.Write(_toServer.Writer, Encoding.UTF8.GetBytes(request));
        }

        return _toServer.Writer.FlushAsync();
    }

    public ValueTask<FlushResult> SendRawAsync(ReadOnlyMemory<byte> bytes) => _toServer.Writer.WriteAsync(bytes);

    public void CloseSending() => _toServer.Writer.Complete();

    /// <summary>The system says that the client sends nothing more, which the reader may not have come to yet.</summary>
    public Task LeaveAsync() => _left.CancelAsync();

    /// <summary>The next answer; null at the end of the stream.</summary>
    public async Task<string?> ReceiveAsync()
    {
        while (true)
        {
            ReadResult read = await _toClient.Reader.ReadAsync();
            ReadOnlySequence<byte> buffer = read.Buffer;
            FrameReadStatus status = _frames.TryRead(ref buffer, out ReadOnlySequence<byte> body);
            string? answer = status == FrameReadStatus.Frame ? Encoding.UTF8.GetString(body) : null;
            _toClient.Reader.AdvanceTo(buffer.Start, answer is null ? buffer.End : buffer.Start);
            if (answer is not null || read.IsCompleted)
            {
                return answer;
            }
        }
    }

    /// <summary>The client goes away without a word.</summary>
    public void StopReading() => _toClient.Reader.Complete();

    /// <summary>Does not wait for <see cref="Run"/>: requests that the test never answers keep it for ever.</summary>
    public ValueTask DisposeAsync()
    {
        _toServer.Writer.Complete();
        _toClient.Reader.Complete();
        _meter.Dispose();
        _left.Dispose();
        return ValueTask.CompletedTask;
    }

    private sealed class Duplex(PipeReader input, PipeWriter output) : IDuplexPipe
    {
        public PipeReader Input => input;

        public PipeWriter Output => output;
    }
}
