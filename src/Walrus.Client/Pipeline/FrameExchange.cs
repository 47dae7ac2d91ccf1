using System.Buffers;
using System.Text;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Exchanges one small request and its response, on a connection that does not pipeline requests yet.</summary>
internal static class FrameExchange
{
    /// <summary>Sends a command without arguments.</summary>
    /// <exception cref="IOException">The connection ended.</exception>
    public static async Task<Response> AskAsync(Wire wire, RequestKind kind, CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte> request = new();
        FrameWriter.Write(request, Encoding.ASCII.GetBytes(RequestKinds.WordOf(kind)));
        byte[] body = await RunAsync(wire, request.WrittenMemory, cancellationToken).ConfigureAwait(false)
            ?? throw new IOException("the broker closed the connection");
        return ResponseParser.Parse(kind, new ReadOnlySequence<byte>(body));
    }

    /// <summary>Returns the response's body, or null if the connection ends without a valid frame.</summary>
    public static async Task<byte[]?> RunAsync(Wire wire, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        while (!request.IsEmpty)
        {
            int sent = await wire.SendAsync(request, cancellationToken).ConfigureAwait(false);
            request = request[sent..];
        }

        byte[] bytes = new byte[FrameLimits.LoginBytesMax * 2];
        int filled = 0;
        while (filled < bytes.Length)
        {
            int received = await wire.ReceiveAsync(bytes.AsMemory(filled), cancellationToken).ConfigureAwait(false);
            if (received == 0)
            {
                break;
            }

            filled += received;
            ReadOnlySequence<byte> arrived = new(bytes, 0, filled);
            FrameReadStatus status = new FrameReader(bytes.Length).TryRead(ref arrived, out ReadOnlySequence<byte> body);
            if (status == FrameReadStatus.Frame)
            {
                return body.ToArray();
            }

            if (status != FrameReadStatus.NeedMore)
            {
                break;
            }
        }

        return null;
    }
}
