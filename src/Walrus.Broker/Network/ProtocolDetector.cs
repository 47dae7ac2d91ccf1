using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;

namespace Walrus.Broker.Network;

/// <summary>Waits for the first bytes of a connection, and tells what it speaks. Takes nothing: the protocol that serves it reads them again.</summary>
internal sealed class ProtocolDetector(PipeReader input, TimeProvider time) : IFrameIdleTarget
{
    private long _midFrameSince = IFrameIdleTarget.NotInFrame;

    /// <inheritdoc/>
    public long MidFrameSince => Volatile.Read(ref _midFrameSince);

    /// <summary>Looks once, at a socket that no pipes read yet. Unknown when too few bytes have come to tell.</summary>
    /// <exception cref="SocketException">The client reset the connection.</exception>
    public static async ValueTask<ClientProtocol> PeekAsync(Socket socket, CancellationToken cancellationToken)
    {
        byte[] first = new byte[ProtocolSignature.Enough];
        int bytes = await socket.ReceiveAsync(first, SocketFlags.Peek, cancellationToken);
        return ProtocolSignature.Tell(first.AsSpan(0, bytes));
    }

    /// <summary>Ends the wait.</summary>
    public void CloseIdle() => input.CancelPendingRead();

    /// <summary>The protocol; unknown when nothing that tells it comes any more.</summary>
    /// <exception cref="IOException">The client reset the connection.</exception>
    public async ValueTask<ClientProtocol> TellAsync()
    {
        while (true)
        {
            ReadResult read = await input.ReadAsync();
            Volatile.Write(ref _midFrameSince, IFrameIdleTarget.NotInFrame);
            ClientProtocol spoken = Tell(read.Buffer);
            if (spoken != ClientProtocol.Unknown || read.IsCompleted || read.IsCanceled)
            {
                input.AdvanceTo(read.Buffer.Start);
                return spoken;
            }

            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            if (!read.Buffer.IsEmpty)
            {
                Volatile.Write(ref _midFrameSince, time.GetTimestamp());
            }
        }
    }

    private static ClientProtocol Tell(in ReadOnlySequence<byte> come)
    {
        Span<byte> first = stackalloc byte[ProtocolSignature.Enough];
        int length = (int)Math.Min(come.Length, first.Length);
        come.Slice(0, length).CopyTo(first);
        return ProtocolSignature.Tell(first[..length]);
    }
}
