using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <content>The follower's side of replication.</content>
internal sealed partial class LocalReplica
{
    /// <summary>Processes a leader's message. Returns false if this node does not follow the segment.</summary>
    public bool Take(in LeaderMessage message, ReadOnlySpan<byte> batches)
    {
        ValueTask<ReplicaAppendResult> stored = default;
        int storing = 0;
        bool owes;
        bool hasMoved;
        lock (Gate)
        {
            if (Follower is not { } follower || Log is not { } log)
            {
                return false;
            }

            Offset committed = follower.Committed;
            if (follower.Take(message) == TakeOutcome.Append)
            {
                storing = Append(log, message.Base, batches, out stored);
            }

            hasMoved = follower.Committed > committed;
            owes = follower.HasPendingResponse;
        }

        if (hasMoved)
        {
            RaiseMoved();
        }

        if (storing > 0)
        {
            _ = StoreAsync(stored, storing, message.Next);
        }

        if (owes)
        {
            context.Senders.Call(Follower.Leader.Node, this); // Follower is never reset, so no lock is needed.
        }

        return true;
    }

    /// <inheritdoc/>
    public override async ValueTask<bool> SendAsync(PeerLink link, CancellationToken cancellationToken)
    {
        FollowerResponseMessage message;
        lock (Gate)
        {
            if (Follower is not { HasPendingResponse: true } follower)
            {
                return false;
            }

            message = new FollowerResponseMessage(Id, follower.Epoch, follower.TakeAnswer());
        }

        if (message.Answer.Status != FollowerResponseStatus.Taken)
        {
            context.Meter.Rejected(message.Answer.Status);
        }

        ReplicationCodec.Write(message, _response);
        _ = await link.SendAsync(ClusterChannels.Replication, ReplicationCodec.AnswerKind, new PeerPayload(_response), cancellationToken);

        // No more to send: the next response is scheduled when it is created. If this response is lost, the leader requests another.
        return false;
    }

    /// <inheritdoc/>
    public override void OnNoLink()
    {
        // Nothing to do: after reconnecting, the leader requests this follower's log end offset again.
    }

    /// <summary>Starts the local write. Returns the record count, or 0 if the write is rejected.</summary>
    private int Append(PartitionLog log, Offset expected, ReadOnlySpan<byte> batches, out ValueTask<ReplicaAppendResult> stored)
    {
        try
        {
            stored = log.AppendReplicaAsync(expected, batches, new ReplicaOrigin { MayLeaveOut = true, HasInflated = true });
            Arrived();
            return Note(batches);
        }
        catch (StorageException fault)
        {
            stored = default;
            Follower!.Failed();
            context.Log.NotStored(Id, fault.Message);
            return 0;
        }
    }

    private async Task StoreAsync(ValueTask<ReplicaAppendResult> storing, int entries, Offset next)
    {
        bool isStored = false;
        try
        {
            ReplicaAppendResult result = await storing;
            isStored = result.Outcome == ReplicaAppendOutcome.Appended && result.End == next;
        }
        catch (StorageException fault)
        {
            context.Log.NotStored(Id, fault.Message);
        }

        FollowerReplica follower = Follower!;
        bool owes;
        lock (Gate)
        {
            if (isStored)
            {
                follower.Stored(next);
            }
            else
            {
                follower.Failed();
            }

            owes = follower.HasPendingResponse;
        }

        if (isStored)
        {
            context.Meter.Stored(entries);
            RaiseMoved();
        }

        if (owes)
        {
            context.Senders.Call(follower.Leader.Node, this);
        }
    }
}
