using PuppeteerSharp;
using Walrus.Broker;
using Walrus.Client;
using Walrus.Testing;

namespace Walrus.Console.Tests;

/// <summary>The pictures in the README: <c>make screenshots</c> has them written there, and every run sees that they can be made.</summary>
[Collection(SceneCollection.Name)]
public sealed class ScreenshotTests(Scene scene)
{
    private const int BytesMax = 150_000;

    /// <summary>Where <c>make screenshots</c> wants the pictures, or null in a test run.</summary>
    public static string? Folder => Environment.GetEnvironmentVariable("WALRUS_SCREENSHOTS");

    [Fact]
    public async Task Screenshots_OfTheReadme_AreSmall()
    {
        Skip.IfMissing(Browser.Missing);
        using TempDirectory own = new();
        string? readme = Folder;
        if (readme is not null)
        {
            await WorkAsync();
        }

        await scene.Client.TakeBatchAsync("orders", "search", 1);
        foreach ((string name, string path, string[] signs) in new (string, string, string[])[]
        {
            ("console-cluster", "/", ["All segments are fully replicated", "Busiest topics"]),
            ("console-messages", "/messages?topic=orders&from=0&offset=3", ["Copy link"]),
            ("console-groups", "/groups", ["search"]),
        })
        {
            await using Visitor visitor = await scene.VisitAsync(path);
            foreach (string sign in signs)
            {
                await visitor.SeesAsync(sign);
            }

            await visitor.Page.SetViewportAsync(new ViewPortOptions { Width = 1280, Height = 750 });
            string file = Path.Combine(readme ?? own.Path, $"{name}.png");
            await visitor.Page.ScreenshotAsync(file, new ScreenshotOptions { Type = ScreenshotType.Png });
            new FileInfo(file).Length.ShouldBeInRange(5_000, BytesMax);
        }
    }

    /// <summary>
    /// A minute and a half of a small company: orders come, one group keeps up, one falls behind, one catches up, and leadership goes
    /// round.
    /// </summary>
    private async Task WorkAsync()
    {
        const int Seconds = 90;
        Random chance = new(3);
        await scene.Client.TakeBatchAsync("orders", "mail", 1);
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(1));
        for (int second = 0; second < Seconds && await timer.WaitForNextTickAsync(); second++)
        {
            await Task.WhenAll(
                Enumerable.Range(0, 20 + chance.Next(20)).Select(number => scene.Client.PutAsync("orders", Order(chance)).AsTask()));
            await scene.Client.PutAsync("payments", Order(chance));
            await scene.Client.PutAsync(second % 3 == 0 ? "customers" : "shipments", Order(chance));
            await scene.Client.TakeBatchAsync("orders", "billing", 100);
            await scene.Client.TakeBatchAsync("orders", "mail", second < Seconds / 2 ? 8 : 60);
            await scene.Client.TakeBatchAsync("orders", "search", second < Seconds / 3 ? 40 : 14);
            if (second % 7 == 6)
            {
                await scene.Cluster.MoveLeaderAsync(chance.Next(4) == 0 ? "payments" : "orders", 0);
                await scene.Cluster.MoveLeaderAsync("orders", 1 + chance.Next(2));
            }
        }

        await scene.Cluster.WaitForCopiesAsync();
    }

    private static string Order(Random chance) =>
        $"{{\"id\":{9007199254740993 + chance.Next(1_000_000)},\"customer\":\"c-{chance.Next(500)}\",\"total\":{chance.Next(90)}.5,"
            + $"\"items\":[{{\"sku\":\"SKU-{chance.Next(100)}\",\"n\":{1 + chance.Next(4)}}}],\"note\":null}}";
}
