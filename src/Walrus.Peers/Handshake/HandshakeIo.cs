using System.Buffers;
using System.IO.Pipelines;

namespace Walrus.Peers;

/// <summary>
/// Carries introductions over a connection. What they mean is judged elsewhere (<see cref="PeerRoster"/>); nothing here waits longer than its token allows.
/// </summary>
internal static class HandshakeIo
{
    /// <summary>Sends a hello or a welcome.</summary>
    public static ValueTask<FlushResult> IntroduceAsync(PipeWriter output, FrameKind kind, Introduction introduction, CancellationToken cancellationToken) =>
        SendAsync(output, new FrameHeader(kind), IntroductionCodec.Write(introduction), cancellationToken);

    /// <summary>Sends a rejection.</summary>
    public static ValueTask<FlushResult> RejectAsync(PipeWriter output, Verdict verdict, CancellationToken cancellationToken) =>
        SendAsync(output, new FrameHeader(FrameKind.Reject, Code: (ushort)verdict.Refusal), RefusalText.Write(verdict.Text), cancellationToken);

    /// <summary>Receives the other side's <paramref name="expected"/> frame, or what came instead. What follows it stays in the pipe.</summary>
    /// <exception cref="OperationCanceledException">It took too long.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public static async ValueTask<Verdict> ReceiveAsync(PipeReader input, FrameKind expected, CancellationToken cancellationToken)
    {
        while (true)
        {
            ReadResult read = await input.ReadAsync(cancellationToken);
            ReadOnlySequence<byte> buffer = read.Buffer;
            FrameStatus status = FrameCodec.TryRead(ref buffer, Limits.PeerHandshakeBytesMax, out Frame frame);
            if (status == FrameStatus.NeedMore && !read.IsCompleted)
            {
                input.AdvanceTo(buffer.Start, buffer.End);
                continue;
            }

            Verdict result = status switch
            {
                FrameStatus.Frame => Read(frame, expected),
                FrameStatus.NeedMore when buffer.IsEmpty => new Verdict(HandshakeRefusal.Unreachable, "the other side closed the connection"),
                _ => Verdict.Refuse(HandshakeRefusal.NoPeer, $"the other side does not speak the peer protocol ({status})"),
            };
            input.AdvanceTo(buffer.Start);
            return result;
        }
    }

    private static Verdict Read(Frame frame, FrameKind expected)
    {
        if (frame.Header.Kind == FrameKind.Reject && expected == FrameKind.Welcome && frame.Header.Code != 0)
        {
            return new Verdict((HandshakeRefusal)frame.Header.Code, RefusalText.Read(frame.Payload));
        }

        if (frame.Header.Kind != expected)
        {
            return Verdict.Refuse(HandshakeRefusal.NoPeer, $"{frame.Header.Kind} came instead of {expected}");
        }

        return IntroductionCodec.TryRead(frame.Payload, out Introduction? introduction)
            ? new Verdict(HandshakeRefusal.None, "", Other: introduction)
            : Verdict.Refuse(HandshakeRefusal.Malformed, "the introduction is invalid");
    }

    private static ValueTask<FlushResult> SendAsync(PipeWriter output, FrameHeader header, PeerPayload payload, CancellationToken cancellationToken)
    {
        int bytes = FrameCodec.HeaderBytes + payload.Length;
        FrameCodec.Write(output.GetSpan(bytes), header, payload);
        output.Advance(bytes);
        return output.FlushAsync(cancellationToken);
    }
}
