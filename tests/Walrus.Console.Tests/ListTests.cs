using Walrus.Broker;
using Walrus.Client;

namespace Walrus.Console.Tests;

[Collection(SceneCollection.Name)]
public sealed class ListTests(Scene scene)
{
    private const string FirstRow = "name => document.querySelector('td a')?.innerText === name";

    [Fact]
    public async Task Groups_OnSeveralPages_AreAllCountedAndKeepTheirViewInTheUrl()
    {
        Skip.IfMissing(Browser.Missing);
        string suffix = new('x', 80);
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { HttpPort = 0, Topics = [new("orders"), new("returns")] });
        await using WalrusConnection walrus = new(broker.Address);
        await Task.WhenAll(broker.TestKit.SeedAsync("orders", "a", "b", "c"), broker.TestKit.SeedAsync("returns", "a", "b"));
        await Task.WhenAll(Enumerable.Range(10, 70).Select(number => walrus.Admin.TakeBatchAsync("orders", $"{number}{suffix}")));
        await walrus.Admin.TakeBatchAsync("returns", $"10{suffix}");
        await using Visitor visitor = await scene.VisitAsync(broker.HttpAddress!, "/groups?order=name", width: 390);

        await visitor.SeesAsync("70 groups, 141 records to go");
        await visitor.SeesAsync("70 groups are behind");
        await visitor.ClickAsync("th button", "Group");
        await visitor.UntilAsync(FirstRow, $"79{suffix}");
        await visitor.ClickAsync("button", "Next");
        await visitor.Page.ReloadAsync();

        await visitor.UntilAsync(FirstRow, $"29{suffix}");
        await visitor.UntilAsync(
            "() => [...document.querySelectorAll('th, nav a')].every(one => one.getBoundingClientRect().right <= 390)");
        await visitor.UntilAsync("() => [...document.querySelectorAll('nav a')].every(one => one.offsetHeight < 45)");
        (await visitor.FindBarriersAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Topics_SortedAndFiltered_LeadToTheirGrants()
    {
        Skip.IfMissing(Browser.Missing);
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { HttpPort = 0, Topics = [new("idle"), new("large")] });
        await using WalrusConnection walrus = new(broker.Address);
        await broker.TestKit.SeedAsync("large", "herring");
        await walrus.Admin.CreateTopicAsync("safe", 1, new Protocol.SettingsPatch().WithConfig("deletion.protection", "true"));
        await walrus.Admin.ChangeAccessAsync(
            new() { Grants = [new("Group:ops", "read", "topic", "sa", IsPrefix: true), new("unrelated", "read", "topic", "idle")] });
        await using Visitor visitor = await scene.VisitAsync(broker.HttpAddress!, "/topics");

        await visitor.ClickAsync("th button", "Size");
        await visitor.UntilAsync(FirstRow, "large");
        await visitor.Page.SelectAsync("select", "protected");
        await visitor.SeesAsync("1 matching topic");
        await visitor.ClickAsync("td a", "safe");

        await visitor.SeesAsync("Group:ops");
        (await visitor.TextAsync()).ShouldNotContain("unrelated");
    }
}
