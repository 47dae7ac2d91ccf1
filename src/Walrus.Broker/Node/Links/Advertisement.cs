using System.Collections.Immutable;
using System.Net;
using Walrus.Broker.Configuration;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Broker.Node.Links;

/// <summary>The addresses that a node advertises.</summary>
/// <param name="Peer">The address of its peer port.</param>
/// <param name="ClientHost">The host of its default client listener.</param>
/// <param name="ClientPort">The port of its default client listener.</param>
internal sealed record Advertisement(PeerAddress Peer, string ClientHost, int ClientPort)
{
    /// <summary>The named listeners, by the local port that each is bound to.</summary>
    private ImmutableDictionary<int, AdvertisedListener> Named { get; init; } = ImmutableDictionary<int, AdvertisedListener>.Empty;

    /// <summary>
    /// True if no advertised client address is configured. This node then advertises the port that the client connected to.
    /// </summary>
    private bool UsesLocalPort { get; init; }

    /// <summary>
    /// True if no host name is configured for clients. This node then advertises the IP address that the client connected to.
    /// </summary>
    private bool UsesLocalHost { get; init; }

    public AdvertisedListeners Listeners => new([.. Named.Values.OrderBy(static listener => listener.Name, StringComparer.Ordinal)]);

    /// <summary>
    /// Derives the advertised addresses from the options and the bound ports. If a listener is bound to a wildcard address and no other
    /// host is configured, the machine's name is advertised.
    /// </summary>
    public static Advertisement Of(NodeOptions options, int peerPort, int clientPort, IEnumerable<int> listenerPorts, string machine)
    {
        string? peer = options.RaftAdvertisedHost ?? UnlessWildcard(options.Raft.Host);
        string? advertised = options.ClientAdvertised?.Host ?? options.ClientAdvertisedHost;
        string? client = advertised ?? UnlessWildcard(options.Client.Host) ?? peer;
        return new Advertisement(
            new PeerAddress(peer ?? machine, peerPort), client ?? machine, options.ClientAdvertised?.Port ?? clientPort)
        {
            UsesLocalPort = advertised is null,
            UsesLocalHost = advertised is null && !IsHostName(UnlessWildcard(options.Client.Host) ?? (peer == "localhost" ? null : peer)),
            Named = options.Listeners.Zip(listenerPorts).ToImmutableDictionary(
                static bound => bound.Second,
                bound => new AdvertisedListener(bound.First.Name, new NodeAddress(
                    bound.First.Advertised?.Host ?? UnlessWildcard(bound.First.Bind.Host) ?? client ?? machine,
                    bound.First.Advertised?.Port ?? bound.Second))),
        };
    }

    /// <summary>The address of this node for a client that is connected to <paramref name="local"/>.</summary>
    public NodeAddress OwnAddress(IPEndPoint local) => Named.TryGetValue(local.Port, out AdvertisedListener listener)
        ? listener.Address
        : new NodeAddress(UsesLocalHost ? local.Address.ToString() : ClientHost, UsesLocalPort ? local.Port : ClientPort);

    /// <summary>
    /// The address of another node for a client that is connected to <paramref name="local"/>. Falls back to the node's default address if
    /// it has no listener of the same name.
    /// </summary>
    public NodeAddress AddressOf(NodeMetadata node, IPEndPoint local) =>
        (Named.TryGetValue(local.Port, out AdvertisedListener listener) ? node.Listeners.Find(listener.Name) : null) ?? node.ClientAddress;

    private static bool IsHostName(string? host) => host is not null && !IPAddress.TryParse(host, out _);

    private static string? UnlessWildcard(string host) =>
        IPAddress.TryParse(host, out IPAddress? address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
            ? null
            : host;
}
