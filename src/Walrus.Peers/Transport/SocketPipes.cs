using System.IO.Pipelines;
using System.Security.Authentication;

namespace Walrus.Peers;

/// <summary>
/// A duplex pipe over a connection. Replaces Kestrel's pipes, which make a system call per 4 KiB received. This class uses large buffers
/// under load and sends on the caller's thread. An idle connection holds no buffer.
/// </summary>
internal sealed class SocketPipes : IDuplexPipe
{
    private const int SmallPieceBytes = 2 * 1024;
    private const int LargePieceBytes = 64 * 1024;

    /// <summary>A read through TLS returns only one or two records of this size, even if more are waiting.</summary>
    private const int BulkReadBytes = 16 * 1024;

    /// <summary>
    /// Starts receiving, up to <paramref name="readAheadBytes"/> plus one buffer ahead of the reader. Calls <paramref name="onEnd"/> at the
    /// end of input, and when <paramref name="stop"/> is cancelled.
    /// </summary>
    public SocketPipes(Stream stream, int readAheadBytes, Action onEnd, CancellationToken stop)
    {
        Pipe received = new(new PipeOptions(
            readerScheduler: new ReaderScheduler(),
            pauseWriterThreshold: readAheadBytes,
            resumeWriterThreshold: readAheadBytes / 2,
            useSynchronizationContext: false));
        Input = received.Reader;
        Output = WriteBufferPool.CreateWriter(stream, LargePieceBytes);
        Receiving = ReceiveAsync(stream, received.Writer, onEnd, stop);
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    /// <summary>Completes when the receive loop ends, at the latest when the socket is closed. Never faults.</summary>
    public Task Receiving { get; }

    /// <summary>Flushes pending output if still connected, and releases the buffers.</summary>
    public async ValueTask CompleteAsync()
    {
        await Input.CompleteAsync();
        try
        {
            await Output.CompleteAsync();
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException)
        {
            // The connection is already closed, so the pending output is dropped.
        }
    }

    private static async Task ReceiveAsync(Stream stream, PipeWriter into, Action onEnd, CancellationToken stop)
    {
        IOException? failure = null;
        try
        {
            bool isMoreWaiting = false;
            bool isBulk = false;
            while (true)
            {
                if (!isMoreWaiting)
                {
                    _ = await stream.ReadAsync(Memory<byte>.Empty, stop);
                }

                Memory<byte> room = into.GetMemory(isMoreWaiting || isBulk ? LargePieceBytes : SmallPieceBytes);
                int bytes = await stream.ReadAsync(room, stop);
                into.Advance(bytes);
                isMoreWaiting = bytes == room.Length;
                isBulk = bytes >= BulkReadBytes;
                if (bytes == 0 || (await into.FlushAsync(CancellationToken.None)).IsCompleted)
                {
                    break;
                }
            }
        }
        catch (Exception broken)
            when (broken is IOException or ObjectDisposedException or AuthenticationException or OperationCanceledException)
        {
            failure = new IOException(broken.Message, broken);
        }

        await into.CompleteAsync(failure);
        onEnd();
    }

    /// <summary>Resumes one pipe's reader, which has at most one pending read.</summary>
    private sealed class ReaderScheduler : PipeScheduler
    {
        private readonly PostedContinuation _continuation = new();

        public override void Schedule(Action<object?> action, object? state) => _continuation.Post(action, state);
    }
}
