using System.Diagnostics;
using Walrus.Broker;
using Walrus.Broker.Configuration;
using Walrus.Broker.Hosting;
using Walrus.Client;
using Walrus.Storage;
using Walrus.Testing;

namespace Walrus.Console.Tests;

/// <summary>What open pages cost their node. In the collection, so that no other test takes memory meanwhile.</summary>
[Collection(SceneCollection.Name)]
[Trait("Run", "long")]
public sealed class OpenPagesTests(ITestOutputHelper output)
{
    private const int Topics = 2_000;
    private const int Pages = 10;
    private const int EventsAwaited = 8;

    /// <summary>The stream that the page Cluster opens.</summary>
    private const string Live = "/api/v1/live?of=cluster&of=topics%3Flimit%3D25&of=events";

    [Fact]
    public async Task Pages_TenOverThousandsOfTopics_HoldAtMostTenMegabytes()
    {
        using TempDirectory folder = new();
        NodeOptions options = new WalrusBrokerOptions().ToNodeOptions(folder.File("data"));
        await using NodeHost node = await NodeHost.StartAsync(
            options with { Http = new ListenAddress("127.0.0.1", 0), Fsync = FsyncSchedule.NoFsync },
            TimeProvider.System,
            CancellationToken.None);
        await using WalrusClient client = new(new WalrusClientOptions { Address = node.Client.ToString() });
        await Parallel.ForAsync(0, Topics, new ParallelOptions { MaxDegreeOfParallelism = 100 }, async (number, token) =>
        {
            await client.RegisterAsync($"topic-{number:0000}", cancellationToken: token);
            await client.PutAsync($"topic-{number:0000}", "herring", token);
        });
        using HttpClient browser = new() { BaseAddress = new Uri($"http://{node.Http}") };
        long before = GC.GetTotalMemory(forceFullCollection: true);

        long began = Stopwatch.GetTimestamp();
        (await browser.GetStringAsync(new Uri("/api/v1/topics?limit=25", UriKind.Relative))).ShouldContain("topic-0000");
        TimeSpan first = Stopwatch.GetElapsedTime(began);
        StreamReader[] pages = await Task.WhenAll(Enumerable.Range(0, Pages).Select(_ => OpenAsync(browser)));
        long held = GC.GetTotalMemory(forceFullCollection: true) - before;

        Array.ForEach(pages, static page => page.Dispose());
        output.WriteLine($"the first page took {first.TotalMilliseconds:F0} ms; {Pages} open ones hold {held / 1e6:F1} MB");
        held.ShouldBeLessThanOrEqualTo(10_000_000);
    }

    private static async Task<StreamReader> OpenAsync(HttpClient browser)
    {
        StreamReader page = new(await browser.GetStreamAsync(new Uri(Live, UriKind.Relative)));
        for (int events = 0; events < EventsAwaited;)
        {
            events += (await page.ReadLineAsync()).ShouldNotBeNull().StartsWith("data:", StringComparison.Ordinal) ? 1 : 0;
        }

        return page;
    }
}
