using System.IO.Pipelines;

namespace Walrus.Peers;

/// <summary>Adapts a duplex pipe to a stream for <see cref="System.Net.Security.SslStream"/>.</summary>
internal sealed class PipeStream(IDuplexPipe pipes) : AsyncStream
{
    private readonly Stream _input = pipes.Input.AsStream(leaveOpen: true);
    private readonly Stream _output = pipes.Output.AsStream(leaveOpen: true);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _input.ReadAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        _output.WriteAsync(buffer, cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => _input.Read(buffer, offset, count);

    public override void Write(byte[] buffer, int offset, int count) => _output.Write(buffer, offset, count);
}

/// <summary>Adapts a TLS stream to a duplex pipe.</summary>
internal sealed class StreamPipes(Stream stream) : IDuplexPipe
{
    public PipeReader Input { get; } =
        PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: SendChunk.ChunkBytes, leaveOpen: true));

    public PipeWriter Output { get; } = WriteBufferPool.CreateWriter(stream, SendChunk.ChunkBytes);
}
