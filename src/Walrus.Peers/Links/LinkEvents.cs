using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>Tells observers, the log and the meter what happens to one lane that this node dials. An observer's exception goes to the log.</summary>
internal sealed partial class LinkEvents(NodeId peer, PeerLane lane, PeerContext context)
{
    public void Connected(PeerIdentity identity)
    {
        context.Meter.Opened(isDialled: true, lane);
        Log.Connected(context.Log, identity.Node.Value, identity.Incarnation.Value, identity.Advertised, lane);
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

        Log.Disconnected(context.Log, peer.Value, lane, ended.Reason, ended.FramesLost);
        Tell(observer => observer.Disconnected(peer, lane, ended.Reason, ended.FramesLost));
    }

    /// <summary>An attempt failed; <paramref name="isNews"/>: not for the same reason as the one before.</summary>
    public void Refused(Verdict verdict, bool isNews)
    {
        context.Meter.Refused(verdict.Refusal, verdict.IsOurs);
        if (isNews)
        {
            Log.Refused(context.Log, verdict.Refusal == HandshakeRefusal.Stopping ? LogLevel.Information : LogLevel.Warning, peer.Value, lane, verdict.Refusal, verdict.IsOurs ? "this node" : "the other side", verdict.Text);
            Tell(observer => observer.Refused(peer, lane, verdict.Refusal, verdict.IsOurs, verdict.Text));
        }
    }

    /// <summary>A connection, or the loop that dials, died of something unexpected and starts again.</summary>
    public void Failed(Exception defect) => Log.Defect(context.Log, peer.Value, lane, defect);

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
                Log.ObserverFailed(context.Log, observer.GetType().Name, defect);
            }
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3000, LogLevel.Information, "Connected to node {Peer}, incarnation {Incarnation}, at {Address}: {Lane}")]
        public static partial void Connected(ILogger logger, long peer, long incarnation, PeerAddress address, PeerLane lane);

        [LoggerMessage(3001, LogLevel.Information, "Connection to node {Peer}, {Lane}, ended: {Reason}; {Lost} messages were queued")]
        public static partial void Disconnected(ILogger logger, long peer, PeerLane lane, LinkEndReason reason, int lost);

        [LoggerMessage(EventId = 3002, Message = "No connection to node {Peer}, {Lane}: {Refusal} by {Side}: {Text}")]
        public static partial void Refused(ILogger logger, LogLevel level, long peer, PeerLane lane, HandshakeRefusal refusal, string side, string text);

        [LoggerMessage(3003, LogLevel.Error, "Unexpected exception on the link to node {Peer}, {Lane}")]
        public static partial void Defect(ILogger logger, long peer, PeerLane lane, Exception exception);

        [LoggerMessage(3004, LogLevel.Error, "The observer {Observer} failed")]
        public static partial void ObserverFailed(ILogger logger, string observer, Exception exception);
    }
}
