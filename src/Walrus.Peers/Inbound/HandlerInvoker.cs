using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>
/// Invokes message and request handlers, and never throws. A handler's exception is counted and logged, and becomes the error response if a
/// request was being handled.
/// </summary>
internal sealed partial class HandlerInvoker(PeerIdentity peer, X509Certificate2? certificate, PeerContext context)
{
    public async ValueTask TakeAsync(InboxItem item, CancellationToken closed)
    {
        try
        {
            await item.Registration.Message!.HandleAsync(Message(item.Header, item.Payload), closed);
        }
        catch (OperationCanceledException) when (closed.IsCancellationRequested)
        {
            // The handler was cancelled because the connection closed.
        }
        catch (Exception defect)
        {
            Failed(item.Header, defect);
        }
        finally
        {
            item.Payload.Return();
        }
    }

    /// <summary>Waits until the request's handler can accept another request. Returns false if the connection closes first.</summary>
    public async ValueTask<bool> WaitForRoomAsync(InboxItem item, CancellationToken closed)
    {
        try
        {
            await item.Registration.Request!.WaitForRoomAsync(closed);
        }
        catch (OperationCanceledException) when (closed.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception defect)
        {
            Failed(item.Header, defect);
        }

        return true;
    }

    public async ValueTask<PeerReply> AnswerAsync(RunningCall call, Registration registration)
    {
        try
        {
            PeerMessage message = Message(call.Header, call.Payload);
            PeerReply reply = await registration.Request!.HandleAsync(message, call.Cancelled);
            if (reply.Payload.Length <= context.Options.FrameBytesMax)
            {
                return reply;
            }

            reply.Owner?.Dispose();
            string text = $"the response has {reply.Payload.Length} bytes; the limit is {context.Options.FrameBytesMax}";
            LogAnswerTooLong(context.Log, call.Header.Channel, call.Header.Code, text);
            return PeerReply.RejectForLink(PeerErrorCode.ResponseTooLarge, text);
        }
        catch (OperationCanceledException) when (call.Cancelled.IsCancellationRequested)
        {
            return PeerReply.RejectForLink(PeerErrorCode.Cancelled, "the handler was cancelled because the caller stopped waiting");
        }
        catch (Exception defect)
        {
            Failed(call.Header, defect);
            return PeerReply.RejectForLink(PeerErrorCode.HandlerFailed, $"the handler failed: {defect.GetType().Name}");
        }
    }

    /// <summary>Notifies the handler that a request was rejected before dispatch.</summary>
    public void TurnAway(Frame frame, Registration registration)
    {
        PooledPayload payload = context.Payloads.Copy(frame.Payload);
        try
        {
            registration.Request?.NotTaken(Message(frame.Header, payload));
        }
        catch (Exception defect)
        {
            Failed(frame.Header, defect);
        }
        finally
        {
            payload.Return();
        }
    }

    private PeerMessage Message(in FrameHeader header, PooledPayload payload) =>
        new(peer, header.Channel, new MessageKind(header.Code), payload.Memory) { Certificate = certificate };

    private void Failed(in FrameHeader header, Exception defect)
    {
        context.Meter.HandlerFailed();
        LogHandlerFailed(context.Log, header.Channel, header.Code, peer.Node.Value, defect);
    }

    [LoggerMessage(
        3100, LogLevel.Error, "Handling a peer message (channel {Channel}, type {Kind}) from node {Peer} failed with an exception")]
    private static partial void LogHandlerFailed(ILogger logger, ushort channel, ushort kind, long peer, Exception exception);

    [LoggerMessage(3101, LogLevel.Error, "The response to a peer request (channel {Channel}, type {Kind}) could not be sent: {Problem}")]
    private static partial void LogAnswerTooLong(ILogger logger, ushort channel, ushort kind, string problem);
}
