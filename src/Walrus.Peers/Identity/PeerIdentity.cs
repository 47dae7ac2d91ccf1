namespace Walrus.Peers;

/// <summary>
/// The identity that a node presents in every handshake. The incarnation is a counter that increases with each restart. The advertised
/// address may change only when the incarnation does.
/// </summary>
public sealed record PeerIdentity(ClusterId Cluster, NodeId Node, Incarnation Incarnation, PeerAddress Advertised)
{
    /// <summary>
    /// The highest format level that the node's build supports. <see cref="FormatLevel.First"/> if the node does not report one.
    /// </summary>
    public FormatLevel Level { get; init; } = FormatLevel.Newest;
}
