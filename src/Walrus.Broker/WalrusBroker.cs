using Walrus.Broker.Configuration;
using Walrus.Broker.Hosting;

namespace Walrus.Broker;

/// <summary>
/// A broker in this process: for tests, and for programs that want a log without another service. Kafka clients and those of Walrus reach it at
/// <see cref="Address"/>. It handles no signals and never ends the process.
/// </summary>
public sealed class WalrusBroker : IAsyncDisposable
{
    private readonly NodeHost _host;
    private readonly DirectoryInfo? _own;

    private WalrusBroker(NodeHost host, NodeOptions options, DirectoryInfo? own)
    {
        _host = host;
        _own = own;
        DataDirectory = options.DataDirectory;
        Address = host.Client.ToString();
        NodeAddress = host.Raft.ToString();
    }

    /// <summary>
    /// Where clients connect, such as <c>127.0.0.1:40123</c>: <c>BootstrapServers</c> of Kafka clients, <c>WalrusClientOptions.Address</c> of ours.
    /// </summary>
    public string Address { get; }

    /// <summary>The same, by the name that Kafka clients have for it.</summary>
    public string BootstrapServers => Address;

    /// <summary>The same as a URL.</summary>
    public string ConnectionString => "walrus://" + Address;

    /// <summary>Where its data is.</summary>
    public string DataDirectory { get; }

    /// <summary>Where other nodes connect: <see cref="WalrusBrokerOptions.Join"/> of the next one.</summary>
    public string NodeAddress { get; }

    /// <summary>Starts a broker, which serves when this returns. Without options it has free ports and a folder of its own that goes with it.</summary>
    /// <exception cref="IOException">The port is taken, or the folder cannot be opened.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled before it served.</exception>
    public static async Task<WalrusBroker> StartAsync(WalrusBrokerOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new WalrusBrokerOptions();
        DirectoryInfo? own = options.DataDirectory is null ? Directory.CreateTempSubdirectory("walrus-") : null;
        try
        {
            NodeOptions node = options.ToNodeOptions(own?.FullName);
            return new WalrusBroker(await NodeHost.StartAsync(node, TimeProvider.System, cancellationToken), node, own);
        }
        catch
        {
            own?.Delete(recursive: true);
            throw;
        }
    }

    /// <summary>Stops it: what was acknowledged is in <see cref="DataDirectory"/>, unless that was its own and goes now.</summary>
    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        if (_own is { Exists: true })
        {
            _own.Delete(recursive: true);
        }
    }
}
