using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace Walrus.Testing;

/// <summary>One end of an in-memory connection. Aborting it breaks both ends, like a reset.</summary>
public sealed class MemoryConnection : ConnectionContext
{
    private readonly MemoryWire _wire;

    private MemoryConnection(string id, MemoryWire wire, PipeReader input, PipeWriter output)
    {
        ConnectionId = id;
        _wire = wire;
        Transport = new Pipes(input, output);
        ConnectionClosed = wire.Closed;
    }

    /// <inheritdoc/>
    public override string ConnectionId { get; set; }

    /// <inheritdoc/>
    public override IFeatureCollection Features { get; } = new FeatureCollection();

    /// <inheritdoc/>
    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    /// <inheritdoc/>
    public override IDuplexPipe Transport { get; set; }

    /// <summary>Creates both ends. Each direction buffers twice <paramref name="bufferBytes"/> before its writer waits.</summary>
    public static (MemoryConnection Dialled, MemoryConnection Accepted) Pair(string id, int bufferBytes = 32 * 1024)
    {
        PipeOptions options =
            new(pauseWriterThreshold: bufferBytes, resumeWriterThreshold: bufferBytes / 2, useSynchronizationContext: false);
        (Pipe fromDialled, Pipe toAccepted, Pipe fromAccepted, Pipe toDialled) =
            (new Pipe(options), new Pipe(options), new Pipe(options), new Pipe(options));
        MemoryWire wire = new();
        wire.Connect(fromDialled, toAccepted, fromAccepted, toDialled);
        return (new MemoryConnection(id, wire, toDialled.Reader, fromDialled.Writer),
            new MemoryConnection(id, wire, toAccepted.Reader, fromAccepted.Writer));
    }

    /// <inheritdoc/>
    public override void Abort(ConnectionAbortedException abortReason) => _wire.Cut();

    /// <summary>Breaks both ends. No write arrives after the task has completed.</summary>
    public Task ResetAsync() => _wire.CutAsync();

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await Transport.Input.CompleteAsync();
        await Transport.Output.CompleteAsync();
        await base.DisposeAsync();
    }

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
