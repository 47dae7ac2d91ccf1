namespace Walrus.Broker.Configuration;

/// <summary>A startup failure that the operator can fix. The message is a single line for stderr.</summary>
internal sealed class NodeStartException(string message, Exception? inner = null) : Exception(message, inner)
{
    public static NodeStartException RaftStopped() => new("The Raft metadata service of this node has stopped; see the log for the cause.");
}
