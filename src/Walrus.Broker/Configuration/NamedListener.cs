using Walrus.Peers;

namespace Walrus.Broker.Configuration;

/// <summary>An additional client listener. Its Kafka clients are given each node's address for the listener of the same name.</summary>
/// <param name="Name">The same on all nodes, in lower case.</param>
/// <param name="Bind">The local address.</param>
/// <param name="Advertised">The address that clients use. Null advertises <paramref name="Bind"/>.</param>
internal sealed record NamedListener(string Name, ListenAddress Bind, PeerAddress? Advertised = null);
