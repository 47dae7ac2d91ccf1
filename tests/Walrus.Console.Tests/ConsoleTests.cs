namespace Walrus.Console.Tests;

/// <summary>The console in a real browser, over three real nodes.</summary>
[Collection(SceneCollection.Name)]
public sealed class ConsoleTests(Scene scene)
{
    [Theory]
    [InlineData(false, 1280, 390)]
    [InlineData(true, 390, 1280)]
    public async Task Pages_InLightAndDarkOnScreensAndPhones_FitAndHaveNoBarriers(bool isDark, int width, int otherWidth)
    {
        Skip.IfMissing(Browser.Missing);
        await scene.Client.TakeBatchAsync("orders", "billing", 10);
        await using Visitor visitor = await scene.VisitAsync("/", isDark: isDark, width: width);
        foreach ((string path, string sign) in new[]
        {
            ("/", "replica"),
            ("/topics", "тема"),
            ("/topics?name=orders", "a majority of replicas"),
            ("/groups", "billing"),
            ("/groups?name=billing", "Reset offsets"),
            ("/nodes?id=2", "embedded in an application"),
            ("/mirrors", "0 mirrored topics"),
            ("/transactions", "No open transactions"),
            ("/users", "New grant"),
            ("/messages?topic=orders&from=start&offset=0", "Copy link"),
        })
        {
            await visitor.GoAsync(path);
            await visitor.SeesAsync(sign);
            (await visitor.FindBarriersAsync()).ShouldBeEmpty(path);
            (await visitor.OverhangAsync(width)).ShouldBeLessThanOrEqualTo(0, path);
            (await visitor.OverhangAsync(otherWidth)).ShouldBeLessThanOrEqualTo(0, path);
            await visitor.OverhangAsync(width);
        }
    }

    [Fact]
    public async Task Cluster_WithAHungDiskZonesAndBalancing_ShowsEach()
    {
        Skip.IfMissing(Browser.Missing);
        await using Visitor visitor = await scene.VisitAsync("/");
        await visitor.Page.EvaluateExpressionOnNewDocumentAsync("""
            const parse = JSON.parse;
            JSON.parse = text => {
                const status = parse(text);
                if (status?.cluster?.nodes) {
                    const hung = { is_live: false, condition: "disk_hung", problem: "has a hung disk", rack: "east" };
                    Object.assign(status.cluster.nodes[2], hung);
                    status.cluster.nodes[0].rack = "west";
                    status.cluster.zones = [{ rack: "west", can_be_lost: false, reasons: ["no majority"] }];
                    status.cluster.balancing = { moved_replicas: 12, moved_bytes: 12, pending_replicas: 28, pending_bytes: 28 };
                }
                return status;
            };
            """);

        await visitor.GoAsync("/");

        await visitor.SeesAsync("node-3 is unhealthy");
        (await visitor.TextAsync()).ShouldMention(
            "12 replicas moved, 28 to go", "node-3 has a hung disk", "Losing zone west would cause an outage", "No majority", "rack east");
        (await visitor.FindBarriersAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Cluster_WhenANodeIsKilled_SaysSo_AndWhenItIsBackThatAllIsWell()
    {
        Skip.IfMissing(Browser.Missing);
        await using Visitor visitor = await scene.VisitAsync("/");
        await visitor.SeesAsync("All segments are fully replicated");

        scene.Cluster.Kill(3);
        await visitor.SeesAsync("unreachable");
        await visitor.SeesNoMoreAsync("All segments are fully replicated");
        await visitor.UntilAsync("() => document.querySelector('h1').innerText === 'node-3 is unreachable'");
        await visitor.SeesAsync("under-replicated partition");
        await scene.Client.PutAsync("payments", "while one is away");
        await visitor.ClickAsync("a", "Affected topics");
        await visitor.SeesAsync("matching topics");
        await visitor.SeesAsync("orders");
        await visitor.ClickAsync("a", "Cluster");

        await scene.Cluster.RestartAsync(3);
        await visitor.SeesAsync("All segments are fully replicated");
        await scene.Cluster.WaitForCopiesAsync();
    }

    [Fact]
    public async Task Page_WhenItsOwnNodeStartsAgain_GoesOnByItself()
    {
        Skip.IfMissing(Browser.Missing);
        await using Visitor visitor = await scene.VisitAsync("/topics", node: 2);
        await visitor.SeesAsync("orders");

        scene.Cluster.Kill(2);
        await visitor.SeesAsync("This node is unreachable");
        await scene.Cluster.RestartAsync(2);
        await visitor.SeesNoMoreAsync("This node is unreachable");
        await scene.Client.RegisterAsync("made-later");
        await visitor.SeesAsync("made-later");
        await scene.Cluster.WaitForCopiesAsync();
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task Topics_WithoutAMajority_ShowThatTheListMayBeIncomplete()
    {
        Skip.IfMissing(Browser.Missing);
        await using Visitor visitor = await scene.VisitAsync("/topics", node: 1);
        await visitor.SeesAsync("orders");

        scene.Cluster.Pause(1);
        await visitor.SeesAsync("may be incomplete");
        scene.Cluster.Resume(1);
        await visitor.SeesNoMoreAsync("may be incomplete");
        await scene.Cluster.WaitForCopiesAsync();
    }

    [Fact]
    public async Task Messages_OfAnyTextAndTopicsOfAnyName_AreShownAsTheyAre()
    {
        Skip.IfMissing(Browser.Missing);
        const string Markup = "<script>alert(1)</script><img src=x onerror=alert(2)>";
        foreach (string topic in new[] { "a/b", "тема", "<b>bold</b>" })
        {
            await scene.Client.RegisterAsync(topic);
            await scene.Client.PutAsync(topic, $"{{\"id\":9223372036854775807,\"text\":\"{Markup}\"}}");
            await using Visitor visitor = await scene.VisitAsync($"/topics?name={Uri.EscapeDataString(topic)}");
            await visitor.SeesAsync(topic);
            await visitor.ClickAsync("a.button", "Records");
            await visitor.ClickAsync("button.entry", "9223372036854775807");
            await visitor.SeesAsync("\"id\": 9223372036854775807");
            await visitor.SeesAsync(Markup);
        }
    }

    [Fact]
    public async Task CompactedTopic_CompactedOnRequest_ShowsThePassAndTheRemainingRecord()
    {
        Skip.IfMissing(Browser.Missing);
        await scene.Client.CreateTopicAsync("prices", settings: new Protocol.SettingsPatch().WithConfig("cleanup.policy", "compact"));
        await scene.Client.PutAsync("prices", new Client.EntryData("outdated") { Key = "herring"u8.ToArray() });
        await scene.Client.PutAsync("prices", new Client.EntryData("current") { Key = "herring"u8.ToArray() });
        await using Visitor visitor = await scene.VisitAsync("/topics?name=prices");
        await visitor.SeesAsync("none yet");

        await visitor.ClickAsync("button", "Compact now");
        await visitor.SubmitAsync("Compact");

        await visitor.SeesAsync("1 record");
        await visitor.SeesNoMoreAsync("none yet");
        (await visitor.FindBarriersAsync()).ShouldBeEmpty();
        await visitor.ClickAsync("a.button", "Records");
        await visitor.SeesAsync("current");
        (await visitor.TextAsync()).ShouldNotContain("outdated");
    }

    [Fact]
    public async Task Search_ForAText_FindsTheMessage()
    {
        Skip.IfMissing(Browser.Missing);
        await scene.Client.PutAsync("payments", "needle in a haystack");
        await using Visitor visitor = await scene.VisitAsync("/messages?topic=payments&from=start&contains=needle");
        await visitor.SeesAsync("1 found");
        await visitor.ClickAsync("button.entry", "needle");
        await visitor.ClickAsync("button", "hex");
        await visitor.SeesAsync("6e 65 65 64 6c 65");
    }

    [Fact]
    public async Task Group_ByKeyboardAlone_IsMovedToTheEnd()
    {
        Skip.IfMissing(Browser.Missing);
        await scene.Client.TakeBatchAsync("orders", "slow", 1);
        await using Visitor visitor = await scene.VisitAsync("/");
        await visitor.SeesAsync("Busiest topics");
        await visitor.TabToAsync("Groups");
        await visitor.PressAsync("Enter");
        await visitor.SeesAsync("slow");
        await visitor.TabToAsync("slow");
        await visitor.PressAsync("Enter");
        await visitor.SeesAsync("Reset offsets");
        await visitor.TabToAsync("Reset offsets");
        await visitor.PressAsync("Enter");
        await visitor.SeesAsync("may be redelivered");
        await visitor.TabToAsync("Preview");
        await visitor.PressAsync("Enter");
        await visitor.SeesAsync("New offset");
        await visitor.TabToAsync("Reset");
        await visitor.PressAsync("Enter");
        await visitor.IsNotifiedAsync("slow were reset");
        (await scene.Client.TakeBatchAsync("orders", "slow", 1)).ShouldBeEmpty();
    }
}
