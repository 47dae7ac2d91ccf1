using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>Asks other nodes. Behind it are the links; tests put their own network there.</summary>
internal interface INodeCalls
{
    /// <summary>Sends a question and waits for its end. It is queued in order, and its bytes are copied, before this returns its task.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled: the question may be carried out.</exception>
    ValueTask<NodeAnswer> AskAsync(NodeId node, PeerChannel channel, MessageKind kind, PeerPayload question, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Completes when a lane to the node is connected; never for a node that no link is known to.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    Task ConnectedAsync(NodeId node, PeerLane lane, CancellationToken cancellationToken);
}

/// <summary>What became of a question to another node.</summary>
internal enum NodeAnswerFate
{
    /// <summary>It answered.</summary>
    Answered = 0,

    /// <summary>Nothing was sent, there is no connection.</summary>
    Unlinked = 1,

    /// <summary>Nothing was done: too much is on its way, or the node stops or knows no such service.</summary>
    NotTaken = 2,

    /// <summary>It was sent, and no answer came: it may have been carried out, or may be later.</summary>
    Lost = 3,
}

/// <summary>The end of a question. The payload is valid until it is disposed.</summary>
/// <param name="Fate">How it ended.</param>
/// <param name="Payload">The answer's bytes.</param>
/// <param name="Text">Why there is no answer, for people.</param>
/// <param name="Owner">Of the payload's memory.</param>
internal readonly record struct NodeAnswer(NodeAnswerFate Fate, ReadOnlyMemory<byte> Payload, string Text, IDisposable? Owner = null) : IDisposable
{
    /// <inheritdoc/>
    public void Dispose() => Owner?.Dispose();
}
