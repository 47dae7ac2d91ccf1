using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>Reports an outbound connection's events to observers, logs and metrics. Observer exceptions are logged.</summary>
internal sealed partial class LinkEvents(NodeId peer, PeerLane lane, PeerContext context)
{
    public void Connected(PeerIdentity identity)
    {
        context.Meter.Opened(isDialled: true, lane);
        LogConnected(context.Log, identity.Node.Value, identity.Incarnation.Value, identity.Advertised, lane);
        Tell(observer => observer.Connected(identity, lane));
    }

    public void Disconnected(FrameConnection ended)
    {
        context.Meter.Ended(isDialled: true, lane, ended.Reason);
        if (ended.FramesLost > 0)
        {
            context.Meter.Lost(ended.FramesLost);
        }

        if (ended.Defect is { } defect)
        {
            Failed(defect);
        }

        LogDisconnected(context.Log, peer.Value, lane, ended.Reason, ended.FramesLost);
        Tell(observer => observer.Disconnected(peer, lane, ended.Reason, ended.FramesLost));
    }

    /// <summary>
    /// Counts a failed connection attempt. Also logs it and notifies observers if <paramref name="isNew"/> is true, which means that the
    /// previous attempt had a different result.
    /// </summary>
    public void Rejected(PeerAddress address, Verdict verdict, bool isNew)
    {
        context.Meter.Rejected(verdict.Rejection, verdict.IsOurs);
        if (isNew)
        {
            LogRefused(
                context.Log,
                verdict.Rejection == HandshakeError.Stopping ? LogLevel.Information : LogLevel.Warning,
                peer.Value,
                address,
                lane,
                verdict.Rejection,
                verdict.IsOurs ? "this node" : "the other side",
                verdict.Text);
            Tell(observer => observer.Rejected(peer, lane, verdict.Rejection, verdict.IsOurs, verdict.Text));
        }
    }

    /// <summary>Logs an unexpected exception in the connection or the reconnect loop.</summary>
    public void Failed(Exception defect) => LogDefect(context.Log, peer.Value, lane, defect);

    private void Tell(Action<IPeerObserver> tell)
    {
        foreach (IPeerObserver observer in context.Services.Observers)
        {
            try
            {
                tell(observer);
            }
            catch (Exception defect)
            {
                LogObserverFailed(context.Log, observer.GetType().Name, defect);
            }
        }
    }

    [LoggerMessage(3000, LogLevel.Information, "Connected to node {Peer}, incarnation {Incarnation}, at {Address}, traffic class {Lane}")]
    private static partial void LogConnected(ILogger logger, long peer, long incarnation, PeerAddress address, PeerLane lane);

    [LoggerMessage(
        3001, LogLevel.Information, "Connection to node {Peer}, traffic class {Lane}, ended: {Reason}; {Lost} messages were queued")]
    private static partial void LogDisconnected(ILogger logger, long peer, PeerLane lane, LinkEndReason reason, int lost);

    [LoggerMessage(
        EventId = 3002, Message = "No connection to node {Peer} at {Address}, traffic class {Lane}: {Refusal} by {Side}: {Text}")]
    private static partial void LogRefused(
        ILogger logger, LogLevel level, long peer, PeerAddress address, PeerLane lane, HandshakeError refusal, string side, string text);

    [LoggerMessage(3003, LogLevel.Error, "Unexpected exception on the link to node {Peer}, traffic class {Lane}")]
    private static partial void LogDefect(ILogger logger, long peer, PeerLane lane, Exception exception);

    [LoggerMessage(3004, LogLevel.Error, "The observer {Observer} failed")]
    private static partial void LogObserverFailed(ILogger logger, string observer, Exception exception);
}
