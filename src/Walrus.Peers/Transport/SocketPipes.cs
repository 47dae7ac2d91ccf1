using System.IO.Pipelines;
using System.Net.Sockets;

namespace Walrus.Peers;

/// <summary>
/// A socket as two pipes. Kestrel's own move everything in pieces of 4 KiB, which is a system call for each of them on the way in. These receive in large
/// pieces while much is coming, and a flush sends on the caller's thread. An idle connection holds no buffer.
/// </summary>
internal sealed class SocketPipes : IDuplexPipe
{
    private const int SmallPieceBytes = 2 * 1024;
    private const int LargePieceBytes = 64 * 1024;

    /// <summary>
    /// Begins to receive, at most <paramref name="readAheadBytes"/> and one piece beyond what the reader has examined. Calls <paramref name="onEnd"/> when
    /// nothing more comes.
    /// </summary>
    public SocketPipes(NetworkStream stream, int readAheadBytes, Action onEnd)
    {
        Pipe received = new(new PipeOptions(pauseWriterThreshold: readAheadBytes, resumeWriterThreshold: readAheadBytes / 2, useSynchronizationContext: false));
        Input = received.Reader;
        Output = PipeWriter.Create(stream, new StreamPipeWriterOptions(minimumBufferSize: LargePieceBytes, leaveOpen: true));
        Receiving = ReceiveAsync(stream.Socket, received.Writer, onEnd);
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    /// <summary>Completes when the socket is no longer read, at the latest after it was closed. Never fails.</summary>
    public Task Receiving { get; }

    /// <summary>Sends what is not flushed yet, if the other side is still there, and gives the buffers back.</summary>
    public async ValueTask CompleteAsync()
    {
        await Input.CompleteAsync();
        try
        {
            await Output.CompleteAsync();
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException)
        {
            // Nothing can be sent any more.
        }
    }

    private static async Task ReceiveAsync(Socket socket, PipeWriter into, Action onEnd)
    {
        IOException? failure = null;
        try
        {
            bool isMoreWaiting = false;
            while (true)
            {
                if (!isMoreWaiting)
                {
                    _ = await socket.ReceiveAsync(Memory<byte>.Empty);
                }

                Memory<byte> room = into.GetMemory(isMoreWaiting ? LargePieceBytes : SmallPieceBytes);
                int bytes = await socket.ReceiveAsync(room);
                into.Advance(bytes);
                isMoreWaiting = bytes == room.Length;
                if (bytes == 0 || (await into.FlushAsync()).IsCompleted)
                {
                    break;
                }
            }
        }
        catch (Exception broken) when (broken is SocketException or ObjectDisposedException)
        {
            failure = new IOException(broken.Message, broken);
        }

        await into.CompleteAsync(failure);
        onEnd();
    }
}
