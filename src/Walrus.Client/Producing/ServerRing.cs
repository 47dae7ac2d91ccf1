namespace Walrus.Client.Producing;

/// <summary>A producer's server list. All partitions use the same server until it fails. Thread-safe.</summary>
internal sealed class ServerRing : IAsyncDisposable
{
    private readonly Lazy<WalrusClient>[] _clients;
    private readonly Lazy<WalrusClient>[] _spares;
    private int _present;

    public ServerRing(WalrusProducerOptions options)
    {
        _clients = [.. options.Servers.Select(ClientOf)];
        _spares = [.. options.Servers.Select(ClientOf)];

        Lazy<WalrusClient> ClientOf(ServerAddress server) => new(() => new WalrusClient(options.ClientOptions(server)));
    }

    /// <summary>
    /// Returns the current server's client and index. Responses arrive in order, so the requests for an offline partition use a spare
    /// connection, where they delay no others.
    /// </summary>
    public WalrusClient Present(out int place, bool isOffline = false)
    {
        place = Volatile.Read(ref _present);
        return (isOffline ? _spares : _clients)[place].Value;
    }

    /// <summary>Fails over from the server at index <paramref name="place"/>, unless another caller already has.</summary>
    public void Leave(int place) => Interlocked.CompareExchange(ref _present, (place + 1) % _clients.Length, place);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (Lazy<WalrusClient> client in _clients.Concat(_spares))
        {
            if (client.IsValueCreated)
            {
                await client.Value.DisposeAsync().ConfigureAwait(false);
            }
        }
    }
}
