namespace Walrus.Consensus.Runtime;

/// <summary>
/// Sends Raft messages. May drop, delay, duplicate and reorder them, but must not corrupt them. An implementation passes inbound messages
/// to <see cref="RaftHost.Receive"/> and reports known losses to <see cref="RaftHost.ReportUnreachable"/>.
/// </summary>
public interface IRaftTransport
{
    /// <summary>Queues a message for <see cref="Message.To"/>, or drops it if the queue is full. Never blocks or throws.</summary>
    void Send(Message message);
}
