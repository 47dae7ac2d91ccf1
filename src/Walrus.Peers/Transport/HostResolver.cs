using System.Net;
using System.Net.Sockets;

namespace Walrus.Peers;

/// <summary>The result of a DNS lookup: at least one address, or an error.</summary>
public sealed record HostLookup(IReadOnlyList<IPAddress> Addresses, SocketError Error = SocketError.Success);

/// <summary>Resolves host names on dedicated threads, and remembers each name's last addresses. Thread-safe.</summary>
/// <remarks>
/// On Unix, the asynchronous methods of <see cref="Dns"/> block a thread of the pool, even after they are cancelled. The pool starts with
/// one thread for each core, so a few lookups that hang would stop the node's timers and heartbeats.
/// </remarks>
/// <param name="lookUp">A blocking lookup, such as <see cref="Dns.GetHostAddresses(string)"/>.</param>
public sealed class HostResolver(Func<string, IPAddress[]> lookUp)
{
    /// <summary>Bounds the lookups in flight, and separately the remembered names.</summary>
    internal const int NamesMax = NodeId.ClusterNodesMax;

    private const TaskCreationOptions OwnThread =
        TaskCreationOptions.LongRunning | TaskCreationOptions.DenyChildAttach | TaskCreationOptions.RunContinuationsAsynchronously;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task<HostLookup>> _inFlight = new(StringComparer.OrdinalIgnoreCase);
    private readonly OrderedDictionary<string, IReadOnlyList<IPAddress>> _last = new(StringComparer.OrdinalIgnoreCase); // Oldest first.

    /// <summary>Uses the operating system's resolver.</summary>
    public HostResolver()
        : this(Dns.GetHostAddresses)
    {
    }

    /// <summary>Starts a lookup, or returns the one that is in flight for this name. A lookup cannot be cancelled.</summary>
    public Task<HostLookup> ResolveAsync(string host)
    {
        lock (_gate)
        {
            if (_inFlight.TryGetValue(host, out Task<HostLookup>? lookup))
            {
                return lookup;
            }

            if (_inFlight.Count == NamesMax)
            {
                return Task.FromResult(new HostLookup([], SocketError.TryAgain));
            }

            lookup = Task.Factory.StartNew(() => Resolve(host), CancellationToken.None, OwnThread, TaskScheduler.Default);
            _inFlight.Add(host, lookup);
            return lookup;
        }
    }

    /// <summary>The result of the name's last successful lookup, or null.</summary>
    internal IReadOnlyList<IPAddress>? LastAddressesOf(string host)
    {
        lock (_gate)
        {
            return _last.GetValueOrDefault(host);
        }
    }

    private HostLookup Resolve(string host)
    {
        try
        {
            IPAddress[] addresses = lookUp(host);
            if (addresses.Length == 0)
            {
                return new HostLookup([], SocketError.NoData);
            }

            Remember(host, addresses);
            return new HostLookup(addresses);
        }
        catch (SocketException failure)
        {
            return new HostLookup([], failure.SocketErrorCode);
        }
        catch (ArgumentException)
        {
            return new HostLookup([], SocketError.HostNotFound); // The name is too long for DNS.
        }
        finally
        {
            lock (_gate)
            {
                _ = _inFlight.Remove(host);
            }
        }
    }

    private void Remember(string host, IPAddress[] addresses)
    {
        lock (_gate)
        {
            _ = _last.Remove(host);
            if (_last.Count == NamesMax)
            {
                _last.RemoveAt(0);
            }

            _last.Add(host, addresses);
        }
    }
}
