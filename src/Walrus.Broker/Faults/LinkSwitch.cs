using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Broker.Faults;

/// <summary>Simulates network partitions between the nodes of an in-process cluster. Thread-safe.</summary>
internal sealed class LinkSwitch
{
    private readonly Lock _gate = new();
    private readonly Dictionary<int, int> _nodes = [];
    private readonly Dictionary<int, int> _ports = [];
    private readonly HashSet<(int, int)> _cut = [];
    private readonly HashSet<int> _alone = [];
    private readonly List<(int From, int To, ConnectionContext Connection)> _open = [];

    /// <summary>Registers a node's peer port.</summary>
    public void Listens(int node, int port)
    {
        lock (_gate)
        {
            (_nodes[port], _ports[node]) = (node, port);
        }
    }

    public void Cut(int one, int other) => Change(() => _cut.Add(Pair(one, other)));

    public void Heal(int one, int other) => Change(() => _cut.Remove(Pair(one, other)));

    public void Isolate(int node) => Change(() => _alone.Add(node));

    /// <summary>Reverses <see cref="Isolate"/>. Links that a test has disconnected individually stay disconnected.</summary>
    public void Rejoin(int node) => Change(() => _alone.Remove(node));

    /// <summary>Wraps a node's connection factory, so that connections over a cut link fail.</summary>
    public IConnectionFactory For(int node, IConnectionFactory connections) => new Factory(this, node, connections);

    private static (int, int) Pair(int one, int other) => one < other ? (one, other) : (other, one);

    private bool IsCut(int from, int to) => _alone.Contains(from) || _alone.Contains(to) || _cut.Contains(Pair(from, to));

    /// <summary>
    /// Maps a node's earlier peer port to its current one. A test node gets a new port at each start, so nodes that restart together could
    /// otherwise not find each other.
    /// </summary>
    private EndPoint Redirect(EndPoint endpoint)
    {
        lock (_gate)
        {
            return endpoint is IPEndPoint ip && _nodes.TryGetValue(ip.Port, out int node)
                ? new IPEndPoint(ip.Address, _ports[node]) : endpoint;
        }
    }

    private void Change(Func<bool> change)
    {
        ConnectionContext[] cut;
        lock (_gate)
        {
            _ = change();
            cut = [.. _open.Where(open => IsCut(open.From, open.To)).Select(static open => open.Connection)];
            _ = _open.RemoveAll(open => IsCut(open.From, open.To) || open.Connection.ConnectionClosed.IsCancellationRequested);
        }

        foreach (ConnectionContext connection in cut)
        {
            connection.Abort();
        }
    }

    private sealed class Factory(LinkSwitch links, int node, IConnectionFactory connections) : IConnectionFactory
    {
        public async ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
        {
            ConnectionContext connection = await connections.ConnectAsync(links.Redirect(endpoint), cancellationToken);
            lock (links._gate)
            {
                int to = links._nodes.GetValueOrDefault(endpoint is IPEndPoint ip ? ip.Port : 0);
                if (!links.IsCut(node, to))
                {
                    links._open.Add((node, to, connection));
                    return connection;
                }
            }

            connection.Abort();
            await connection.DisposeAsync();
            throw new SocketException((int)SocketError.HostUnreachable);
        }
    }
}
