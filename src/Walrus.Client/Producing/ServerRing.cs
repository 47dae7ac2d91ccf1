namespace Walrus.Client.Producing;

/// <summary>A producer's server list. All partitions use the same server until it fails. Thread-safe.</summary>
internal sealed class ServerRing : IAsyncDisposable
{
    private readonly Lazy<WalrusClient>[] _clients;
    private int _present;

    public ServerRing(WalrusProducerOptions options) =>
        _clients = [.. options.Servers.Select(server => new Lazy<WalrusClient>(() => new WalrusClient(options.ClientOptions(server))))];

    /// <summary>Returns the current server's client and index.</summary>
    public WalrusClient Present(out int place)
    {
        place = Volatile.Read(ref _present);
        return _clients[place].Value;
    }

    /// <summary>Fails over from the server at index <paramref name="place"/>, unless another caller already has.</summary>
    public void Leave(int place) => Interlocked.CompareExchange(ref _present, (place + 1) % _clients.Length, place);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (Lazy<WalrusClient> client in _clients)
        {
            if (client.IsValueCreated)
            {
                await client.Value.DisposeAsync().ConfigureAwait(false);
            }
        }
    }
}
