using PuppeteerSharp;
using Walrus.Broker;
using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Console.Tests;

/// <summary>
/// Three nodes with something in them, and a browser to look at them: for all tests together, which leave the cluster whole.
/// </summary>
public sealed class Scene : IAsyncLifetime
{
    private readonly TempDirectory _folder = new();
    private IBrowser? _browser;

    /// <summary>The cluster.</summary>
    internal WalrusCluster Cluster { get; private set; } = null!;

    /// <summary>A client of all nodes.</summary>
    internal WalrusClient Client { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        if (Browser.Missing is not null)
        {
            return;
        }

        Task<IBrowser> browser = Browser.StartAsync(_folder.File("profile"));

        // A restarted node binds its HTTP port again. The three consecutive ports are in this process's block, so nothing else takes one.
        Cluster = await WalrusCluster.StartAsync(new WalrusBrokerOptions { HttpPort = FreePorts.Next() });
        Client = new WalrusClient(new WalrusClientOptions { Address = Cluster.ConnectionString, RequestTimeout = Wait.Timeout });
        await Client.RegisterAsync("orders", partitions: 3);
        foreach (
            string topic in ScreenshotTests.Folder is null ? ["payments", "a/b", "тема"] : (string[])["payments", "shipments", "customers"])
        {
            await Client.RegisterAsync(topic);
        }

        await Task.WhenAll(
            Enumerable.Range(0, 300).Select(number =>
                Client.PutAsync(
                    "orders",
                    $"{{\"id\":{9007199254740993 + (number * 21L)},\"customer\":\"c-{(number * 37) % 500}\",\"total\":{number % 90}.5,"
                        + $"\"note\":null}}").AsTask()));
        _browser = await browser;
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null)
        {
            await _browser.CloseAsync();
            await Client.DisposeAsync();
            await Cluster.DisposeAsync();
        }

        _folder.Dispose();
    }

    /// <summary>Opens a page with a profile of its own.</summary>
    internal async Task<Visitor> VisitAsync(Uri console, string path, bool isDark = false, int width = 1280) =>
        await Visitor.OpenAsync(_browser!, console, path, isDark, width);

    /// <summary>Opens a page of one of the nodes.</summary>
    internal Task<Visitor> VisitAsync(string path, int node = 1, bool isDark = false, int width = 1280) =>
        VisitAsync(Cluster.HttpAddressOf(node), path, isDark, width);
}

/// <summary>The tests that share a <see cref="Scene"/>.</summary>
[CollectionDefinition(Name)]
public sealed class SceneCollection : ICollectionFixture<Scene>
{
    public const string Name = "scene";
}
