using Walrus.Broker.Configuration;
using Walrus.Broker.Hosting;

namespace Walrus.Broker;

/// <summary>
/// An embedded broker for tests and applications. Kafka and Walrus clients connect to <see cref="Address"/>. It does not handle signals and
/// never exits the process.
/// </summary>
public sealed class WalrusBroker : IAsyncDisposable
{
    private readonly NodeHost _host;
    private readonly DirectoryInfo? _own;

    private WalrusBroker(NodeHost host, NodeOptions options, DirectoryInfo? own)
    {
        _host = host;
        _own = own;
        TestKit = new WalrusTestKit(() => host, options.KafkaPartitions);
        DataDirectory = options.DataDirectory;
        Address = host.Client.ToString();
        NodeAddress = host.Raft.ToString();
        HttpAddress = host.Http is { } http ? new Uri($"{(options.ClientTls is null ? "http" : "https")}://127.0.0.1:{http.Port}") : null;
    }

    /// <summary>The client address, such as <c>127.0.0.1:40123</c>.</summary>
    public string Address { get; }

    /// <summary>The client address, for Kafka's <c>bootstrap.servers</c>.</summary>
    public string BootstrapServers => Address;

    /// <summary>The client address as a <c>walrus://</c> URL.</summary>
    public string ConnectionString => "walrus://" + Address;

    /// <summary>The path of the broker's data directory.</summary>
    public string DataDirectory { get; }

    /// <summary>The peer address. Pass it as <see cref="WalrusBrokerOptions.Join"/> to add another broker to the cluster.</summary>
    public string NodeAddress { get; }

    /// <summary>The URL of the console and the HTTP API. Null without <see cref="WalrusBrokerOptions.HttpPort"/>.</summary>
    public Uri? HttpAddress { get; }

    /// <summary>The URL of the schema registry, for <c>SchemaRegistryConfig.Url</c>.</summary>
    /// <exception cref="InvalidOperationException">The broker was started without
    /// <see cref="WalrusBrokerOptions.SchemaRegistry"/>.</exception>
    public string SchemaRegistryUrl => RegistryUrlOf(HttpAddress);

    /// <summary>Seeds records, waits for records and consumer groups, and resets the data between tests.</summary>
    public WalrusTestKit TestKit { get; }

    /// <summary>Starts a broker and waits until it is ready. By default it uses free ports and a temporary directory.</summary>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    /// <exception cref="InvalidOperationException">One of the initial topics or users could not be created.</exception>
    /// <exception cref="IOException">The port is in use, or the directory cannot be opened.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled before the broker was ready.</exception>
    public static async Task<WalrusBroker> StartAsync(WalrusBrokerOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new WalrusBrokerOptions();
        DirectoryInfo? own = options.DataDirectory is null ? Directory.CreateTempSubdirectory("walrus-") : null;
        NodeHost? host = null;
        try
        {
            NodeOptions node = options.ToNodeOptions(own?.FullName);
            host = await NodeHost.StartAsync(node, TimeProvider.System, cancellationToken);
            await InitialResources.CreateAsync(host, options, cancellationToken);
            return new WalrusBroker(host, node, own);
        }
        catch
        {
            await (host?.DisposeAsync() ?? default);
            TemporaryData.Delete(own);
            throw;
        }
    }

    /// <summary>Stops the broker. A configured data directory keeps all acknowledged records; a temporary one is deleted.</summary>
    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        TemporaryData.Delete(_own);
    }

    internal static string RegistryUrlOf(Uri? http) => http?.GetLeftPart(UriPartial.Authority)
        ?? throw new InvalidOperationException("The schema registry is disabled; set the option SchemaRegistry.");
}
