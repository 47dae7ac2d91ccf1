namespace Walrus.Peers;

/// <summary>
/// Validates peer identities during the handshake. Tracks each node's latest incarnation and the removed nodes. Public members are
/// thread-safe; internal members require the lock.
/// </summary>
internal sealed class PeerRoster(PeerIdentity own, VersionRange versions, bool takesGuests)
{
    /// <summary>Maximum peers tracked, including former members.</summary>
    public const int PeersKnownMax = 1_024;

    /// <summary>
    /// Maximum IDs of removed nodes that a node remembers in order to reject their connections. The oldest are evicted first.
    /// </summary>
    public const int PeersRemovedMax = 4_096;

    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, PeerIdentity> _newest = [];
    private readonly List<NodeId> _removed = []; // The oldest first.
    private FormatLevel _required = FormatLevel.Baseline;

    internal int Known => _newest.Count;

    /// <summary>Validates a client's handshake request (hello), and records the client's identity if it is accepted.</summary>
    public Verdict Admit(Introduction hello, Func<NodeId, bool> isConnected)
    {
        lock (_gate)
        {
            return Remember(hello, ValidateHello(hello, isConnected));
        }
    }

    /// <summary>
    /// Returns the rejection for a client that has not authenticated with the cluster secret. A wrong cluster ID or an unsupported format
    /// level is reported as the cause if there is one. Records nothing about the client.
    /// </summary>
    public Verdict RejectUnauthenticated(Introduction hello)
    {
        lock (_gate)
        {
            return ValidateHello(hello, static _ => false) is { Rejection: HandshakeError.Level or HandshakeError.WrongCluster } cause
                ? cause
                : Verdict.Unauthenticated(hello.Identity.Node);
        }
    }

    /// <summary>Validates a server's handshake response (welcome), and records the server's identity if it is accepted.</summary>
    public Verdict AdmitWelcome(Introduction welcome, NodeId expected, Func<NodeId, bool> isConnected)
    {
        lock (_gate)
        {
            return Remember(welcome, ValidateWelcome(welcome, expected, isConnected));
        }
    }

    /// <summary>
    /// Validates a client's handshake request. <paramref name="isConnected"/> returns whether the latest known incarnation (process start)
    /// of a node is still connected.
    /// </summary>
    internal Verdict ValidateHello(Introduction hello, Func<NodeId, bool> isConnected)
    {
        if (versions.Common(hello.Versions) is not { } version)
        {
            return Verdict.Reject(
                HandshakeError.Version,
                $"node {own.Node} speaks protocol versions {versions}, node {hello.Identity.Node} speaks {hello.Versions}");
        }

        if (hello.Identity.Level < _required)
        {
            return BelowLevel(hello.Identity);
        }

        if (hello.IsGuest)
        {
            return takesGuests
                ? Verdict.Accept(version)
                : Verdict.Reject(HandshakeError.NoGuests, $"node {own.Node} does not accept nodes without an id");
        }

        // Skip the check of the expected node ID if the client belongs to another cluster or has this node's ID. ValidateIdentity returns a
        // more specific error for those cases.
        bool isFellow = hello.Identity.Cluster == own.Cluster && hello.Identity.Node != own.Node;
        if (isFellow && !hello.Expected.IsNone && hello.Expected != own.Node)
        {
            return Verdict.Reject(
                HandshakeError.WrongNode,
                $"this is node {own.Node} at {own.Advertised}; node {hello.Identity.Node} expected node {hello.Expected}");
        }

        return ValidateIdentity(hello.Identity, version, isConnected);
    }

    /// <summary>Validates the server's response to this node's handshake request.</summary>
    internal Verdict ValidateWelcome(Introduction welcome, NodeId expected, Func<NodeId, bool> isConnected)
    {
        if (welcome.Versions.Min != welcome.Versions.Max || versions.Common(welcome.Versions) is not { } version)
        {
            return Verdict.Reject(
                HandshakeError.Version,
                $"node {welcome.Identity.Node} chose protocol version {welcome.Versions}, node {own.Node} speaks {versions}");
        }

        if (welcome.Identity.Level < _required)
        {
            return BelowLevel(welcome.Identity);
        }

        if (own.Node.IsNone)
        {
            return Verdict.Accept(version); // This node is still joining, so it has no cluster or node ID to check the server against.
        }

        if (welcome.Identity.Cluster == own.Cluster && welcome.Identity.Node != expected)
        {
            return welcome.Identity.Node == own.Node
                ? Verdict.Reject(HandshakeError.SameNode, $"the address of node {expected} points to this node itself, node {own.Node}")
                : Verdict.Reject(HandshakeError.WrongNode, $"the address of node {expected} leads to node {welcome.Identity.Node}");
        }

        return ValidateIdentity(welcome.Identity, version, isConnected);
    }

    /// <summary>Raises the minimum format level for peers. Returns the known nodes below it.</summary>
    public NodeId[] Require(FormatLevel level)
    {
        lock (_gate)
        {
            _required = level > _required ? level : _required;
            return [.. _newest.Values.Where(known => known.Level < level).Select(known => known.Node)];
        }
    }

    /// <summary>
    /// Records a peer's identity. Returns true if the peer has restarted since its last recorded identity, so that its older connections
    /// must be closed.
    /// </summary>
    internal bool Accept(PeerIdentity identity)
    {
        bool isNewer = _newest.TryGetValue(identity.Node, out PeerIdentity? known) && identity.Incarnation > known.Incarnation;
        _newest[identity.Node] = identity;
        return isNewer;
    }

    /// <summary>
    /// True if this is still the node's latest known identity: the node has neither been removed nor presented a newer identity.
    /// </summary>
    public bool IsNewest(PeerIdentity identity) => Newest(identity.Node) == identity;

    /// <summary>Returns the node's last accepted identity, or null if it is unknown or removed.</summary>
    public PeerIdentity? Newest(NodeId node)
    {
        lock (_gate)
        {
            return _newest.GetValueOrDefault(node);
        }
    }

    /// <summary>Rejects the node's future handshakes.</summary>
    public void Remove(NodeId node)
    {
        lock (_gate)
        {
            _newest.Remove(node);
            if (!_removed.Contains(node))
            {
                _removed.Add(node);
                _removed.RemoveRange(0, Math.Max(0, _removed.Count - PeersRemovedMax));
            }
        }
    }

    /// <summary>Accepts a removed node's handshakes again.</summary>
    public void Restore(NodeId node)
    {
        lock (_gate)
        {
            _removed.Remove(node);
        }
    }

    private Verdict Remember(Introduction other, Verdict verdict) =>
        verdict.IsAccepted ? verdict with { Other = other, IsNewer = !other.IsGuest && Accept(other.Identity) } : verdict;

    private Verdict BelowLevel(PeerIdentity other)
    {
        string peer = $"{(other.Node.IsNone ? "the node" : $"node {other.Node}")} at {other.Advertised}";
        return Verdict.Reject(
            HandshakeError.Level,
            _required == FormatLevel.Baseline
                ? $"{peer} runs a release before 0.3, which cannot share a cluster with this one: stop all nodes, then start them on the "
                    + "new release"
                : $"the cluster is at level {_required}, and the build of {peer} supports only level {other.Level}: install a newer "
                    + "release there");
    }

    private Verdict ValidateIdentity(PeerIdentity other, ushort version, Func<NodeId, bool> isConnected)
    {
        if (other.Cluster != own.Cluster)
        {
            return Verdict.Reject(
                HandshakeError.WrongCluster,
                $"node {own.Node} belongs to cluster {own.Cluster}, node {other.Node} to cluster {other.Cluster}");
        }

        if (other.Node == own.Node)
        {
            return Verdict.Reject(HandshakeError.SameNode, $"{own.Advertised} and {other.Advertised} both claim to be node {own.Node}");
        }

        if (_removed.Contains(other.Node))
        {
            return Verdict.Reject(HandshakeError.Removed, $"node {other.Node} was removed from the cluster");
        }

        if (!_newest.TryGetValue(other.Node, out PeerIdentity? known))
        {
            return _newest.Count < PeersKnownMax
                ? Verdict.Accept(version)
                : Verdict.Reject(HandshakeError.TooMany, $"node {own.Node} knows {PeersKnownMax} nodes already");
        }

        if (other.Incarnation < known.Incarnation)
        {
            return Verdict.Reject(
                HandshakeError.StaleIncarnation,
                $"node {other.Node} connected as stale incarnation {other.Incarnation} from {other.Advertised}; "
                    + $"incarnation {known.Incarnation} was seen at {known.Advertised}");
        }

        return other.Incarnation == known.Incarnation && other.Advertised != known.Advertised && isConnected(other.Node)
            ? Verdict.Reject(
                HandshakeError.NodeTwice,
                $"{known.Advertised} and {other.Advertised} both claim to be node {other.Node}, incarnation {other.Incarnation}")
            : Verdict.Accept(version);
    }
}

/// <summary>The result of a handshake, as seen by this node.</summary>
/// <param name="Rejection">The failure reason, or None.</param>
/// <param name="Text">The error message for the peer and the log.</param>
/// <param name="IsOurs">True if this side rejected the handshake.</param>
/// <param name="Version">The negotiated protocol version.</param>
/// <param name="Other">The peer's handshake message, with its identity. Null on failure.</param>
/// <param name="IsNewer">True if the peer has restarted, so that its older connections must be closed.</param>
internal readonly record struct Verdict(
    HandshakeError Rejection, string Text, bool IsOurs = false, ushort Version = 0, Introduction? Other = null, bool IsNewer = false)
{
    public bool IsAccepted => Rejection == HandshakeError.None;

    /// <summary>The cluster secret that both sides proved, or null.</summary>
    public ClusterSecret? Secret { get; init; }

    public static Verdict Unauthenticated(NodeId node) => Reject(
        HandshakeError.Unauthenticated,
        $"node {node} and its peer do not share a cluster secret, and either one may be outdated. Replace only the node whose data "
            + "directory predates a secret rotation or lacks the secret: start it with an empty data directory and --join. "
            + "Keep the data of the nodes that still connect to each other");

    public static Verdict Accept(ushort version) => new(HandshakeError.None, "", Version: version);

    public static Verdict Reject(HandshakeError reason, string text) => new(reason, text, IsOurs: true);
}
