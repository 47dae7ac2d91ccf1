using System.Buffers;
using System.IO.Pipelines;

namespace Walrus.Peers;

/// <summary>Sends and receives the frames of a handshake.</summary>
internal static class HandshakeIo
{
    public static ValueTask<FlushResult> SendAsync(
        PipeWriter output, FrameKind kind, byte[] payload, CancellationToken cancellationToken) =>
        SendAsync(output, new FrameHeader(kind), payload, cancellationToken);

    public static ValueTask<FlushResult> RejectAsync(PipeWriter output, Verdict verdict, CancellationToken cancellationToken) =>
        SendAsync(
            output,
            new FrameHeader(FrameKind.Reject, Code: (ushort)verdict.Rejection),
            PeerErrorText.Write(verdict.Text),
            cancellationToken);

    /// <summary>Receives one frame. Bytes after it stay in the pipe.</summary>
    /// <exception cref="IOException">The connection broke.</exception>
    public static async ValueTask<HandshakeFrame> ReceiveAsync(PipeReader input, CancellationToken cancellationToken)
    {
        while (true)
        {
            ReadResult read = await input.ReadAsync(cancellationToken);
            ReadOnlySequence<byte> buffer = read.Buffer;
            FrameStatus status = FrameCodec.TryRead(ref buffer, PeerOptions.HandshakeBytesMax, out Frame frame);
            if (status == FrameStatus.NeedMore && !read.IsCompleted)
            {
                input.AdvanceTo(buffer.Start, buffer.End);
                continue;
            }

            Verdict? failure = status switch
            {
                FrameStatus.Frame => null,
                FrameStatus.NeedMore when buffer.IsEmpty => new Verdict(HandshakeError.Unreachable, "the other side closed the connection"),
                _ => Verdict.Reject(HandshakeError.NoPeer, $"the other side does not speak the peer protocol ({status})"),
            };
            HandshakeFrame result = failure is null ? new(frame.Header, frame.Payload.ToArray(), null) : new(default, [], failure);
            input.AdvanceTo(buffer.Start);
            return result;
        }
    }

    private static ValueTask<FlushResult> SendAsync(
        PipeWriter output, FrameHeader header, PeerPayload payload, CancellationToken cancellationToken)
    {
        int bytes = FrameCodec.HeaderBytes + payload.Length;
        FrameCodec.Write(output.GetSpan(bytes), header, payload);
        output.Advance(bytes);
        return output.FlushAsync(cancellationToken);
    }
}

/// <summary>A received handshake frame, or the reason why none arrived.</summary>
internal readonly record struct HandshakeFrame(FrameHeader Header, byte[] Payload, Verdict? Failure)
{
    /// <summary>
    /// Decodes a handshake frame that carries a node's identity: the client's hello or the server's welcome. A server may send a rejection
    /// instead of its welcome.
    /// </summary>
    public Verdict ReadIntroduction(FrameKind expected)
    {
        if (Failure is { } failure)
        {
            return failure;
        }

        ReadOnlySequence<byte> payload = new(Payload);
        if (Header.Kind == FrameKind.Reject && expected == FrameKind.Welcome && Header.Code != 0)
        {
            return new Verdict((HandshakeError)Header.Code, PeerErrorText.Read(payload));
        }

        if (Header.Kind != expected)
        {
            return Verdict.Reject(HandshakeError.NoPeer, $"expected a {expected} frame but received {Header.Kind}");
        }

        return IntroductionCodec.TryRead(payload, out Introduction? introduction)
            ? new Verdict(HandshakeError.None, "", Other: introduction)
            : Verdict.Reject(HandshakeError.Malformed, "the handshake frame is invalid");
    }
}
