using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>Passes inbound replication messages and link changes to the local followers and leaders. Thread-safe.</summary>
internal sealed class ReplicationHandler(
    ReplicaCatalog catalog, ReplicaReconciler reconciler, LogEngine engine, ReplicationMeter meter, ReplicationLog logger)
    : IPeerMessageHandler, IPeerObserver
{
    /// <summary>
    /// Handles a leader's append or a follower's response. Logs and drops malformed messages. Applies backpressure while the engine's write
    /// buffer is full.
    /// </summary>
    public async ValueTask HandleAsync(PeerMessage message, CancellationToken cancellationToken)
    {
        if (catalog.Running is not { } running)
        {
            return;
        }

        if (message.Kind == ReplicationCodec.AnswerKind)
        {
            TakeAnswer(message);
            return;
        }

        if (!ReplicationCodec.TryRead(message.Payload.Span, out AppendMessage append))
        {
            logger.Unreadable(message.From.Node);
            return;
        }

        if (append.BatchBytes > 0)
        {
            await engine.WaitForRoomAsync(cancellationToken);
        }

        NodeIncarnation from = new(message.From.Node, message.From.Incarnation);
        LocalReplica? copy = running.Copies.Find(append.Segment);
        LeaderMessage read = new(from, append.Epoch, append.Attempt, append.Base, append.Next, append.Committed);
        if (copy is null || !copy.Take(read, message.Payload.Span[ReplicationCodec.AppendBytes..]))
        {
            Reject(running, from.Node, append, copy?.SealedEnd is null ? FollowerResponseStatus.Unknown : FollowerResponseStatus.Sealed);
        }
    }

    /// <inheritdoc/>
    public void Connected(PeerIdentity peer, PeerLane lane)
    {
        if (lane == ClusterChannels.Replication.Lane)
        {
            foreach ((_, SegmentLeader leader) in reconciler.Leaders)
            {
                leader.LinkUp(peer.Node);
            }
        }
    }

    /// <inheritdoc/>
    public void Disconnected(NodeId peer, PeerLane lane, LinkEndReason reason, int messagesLost)
    {
        if (lane == ClusterChannels.Replication.Lane)
        {
            foreach ((_, SegmentLeader leader) in reconciler.Leaders)
            {
                leader.LinkLost(peer);
            }
        }
    }

    private void TakeAnswer(in PeerMessage message)
    {
        if (!ReplicationCodec.TryRead(message.Payload.Span, out FollowerResponseMessage read))
        {
            logger.Unreadable(message.From.Node);
        }
        else if (catalog.Metadata.FindNode(message.From.Node) is { } node && message.From.Incarnation < node.Incarnation)
        {
            // Ignore an acknowledgement that the follower sent before it restarted, because the restart may have lost that data.
            meter.Rejected(FollowerResponseStatus.Unknown);
        }
        else if (reconciler.FindLeader(read.Segment) is { } leader && leader.Lease.Epoch == read.Epoch)
        {
            leader.Answered(message.From.Node, message.From.Incarnation, read.Answer);
        }
    }

    /// <summary>Rejects an append for a segment that this node does not follow. Best effort, because the leader retries.</summary>
    private void Reject(RunningHost running, NodeId leader, in AppendMessage message, FollowerResponseStatus status)
    {
        meter.Rejected(status);
        byte[] bytes = new byte[ReplicationCodec.AnswerBytes];
        FollowerResponse response = new(status, message.Attempt, Offset.Zero, Offset.Zero, new SegmentEpoch(0));
        ReplicationCodec.Write(new FollowerResponseMessage(message.Segment, message.Epoch, response), bytes);
        running.Context.Senders.TrySend(leader, ReplicationCodec.AnswerKind, new PeerPayload(bytes));
    }
}
