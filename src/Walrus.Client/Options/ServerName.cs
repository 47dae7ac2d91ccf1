using System.Net;
using System.Net.Sockets;

namespace Walrus.Client;

/// <summary>One server's DNS name, with at most one lookup in flight and the addresses that were last found. Thread-safe.</summary>
internal sealed class ServerName(Func<Task<IPEndPoint[]>> lookUp, TimeProvider time)
{
    /// <summary>How long a lookup may take before the last addresses are used. Its result then serves the next connection.</summary>
    public static readonly TimeSpan LookupWait = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private Task<IPEndPoint[]>? _lookup;
    private volatile IPEndPoint[]? _last;

    /// <summary>Starts a lookup, unless addresses are known.</summary>
    public void Prefetch()
    {
        if (_last is null)
        {
            _ = StartOrJoinAsync();
        }
    }

    /// <summary>Returns the current addresses, or the last ones if DNS is slow or unavailable.</summary>
    /// <exception cref="SocketException">The name cannot be resolved.</exception>
    public async Task<IPEndPoint[]> ResolveAsync(CancellationToken cancellationToken)
    {
        IPEndPoint[]? last = _last;
        Task<IPEndPoint[]> lookup = StartOrJoinAsync();
        if (last is null)
        {
            return await lookup.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        try
        {
            return await lookup.WaitAsync(LookupWait, time, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is TimeoutException or SocketException { SocketErrorCode: SocketError.TryAgain })
        {
            return last;
        }
    }

    private Task<IPEndPoint[]> StartOrJoinAsync()
    {
        lock (_lock)
        {
            if (_lookup is null || _lookup.IsCompleted)
            {
                _lookup = LookUpAsync();

                // A lookup can fail when nobody waits for it, which must not raise UnobservedTaskException.
                _ = _lookup.ContinueWith(
                    static ended => ended.Exception, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
            }

            return _lookup;
        }
    }

    private async Task<IPEndPoint[]> LookUpAsync()
    {
        try
        {
            IPEndPoint[] found = await lookUp().ConfigureAwait(false);
            if (found.Length == 0)
            {
                throw new SocketException((int)SocketError.HostNotFound);
            }

            _last = found;
            return found;
        }
        catch (SocketException failure) when (failure.SocketErrorCode != SocketError.TryAgain)
        {
            _last = null; // The name was removed, so its addresses may now belong to another service.
            throw;
        }
    }
}
