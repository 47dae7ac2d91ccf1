using Walrus.Broker;
using Walrus.Broker.Configuration;
using Walrus.Broker.Hosting;
using Walrus.Client;
using Walrus.Storage;
using Walrus.Testing;

namespace Walrus.Console.Tests;

/// <summary>A node that serves only users, with as many topics as large companies have.</summary>
[Collection(SceneCollection.Name)]
public sealed class LoginTests(Scene scene)
{
    /// <summary>Making them takes longer than looking at them: the gate of every change has fewer.</summary>
    private static readonly int Topics = Sizes.AreFull ? 2_000 : 250;

    private const string Password = "a long password";

    [Fact]
    public async Task Console_OfThousandsOfTopics_ShowsThemToWhomLogsIn()
    {
        Skip.IfMissing(Browser.Missing);
        using TempDirectory folder = new();
        NodeOptions options = new WalrusBrokerOptions { AdminPassword = Password }.ToNodeOptions(folder.File("data"));
        await using NodeHost node = await NodeHost.StartAsync(
            options with { Http = new ListenAddress("127.0.0.1", 0), Fsync = FsyncSchedule.NoFsync },
            TimeProvider.System,
            CancellationToken.None);
        await using WalrusClient client = new(new WalrusClientOptions
        {
            Address = node.Client.ToString(),
            Security = new ClientSecurity { User = "admin", Password = Password },
            RequestTimeout = Wait.Timeout,
        });
        await Task.WhenAll(Enumerable.Range(0, Topics).Select(number => client.RegisterAsync($"topic-{number:0000}")));

        await using Visitor visitor = await scene.VisitAsync(new Uri($"http://{node.Http}"), "/topics");
        await visitor.SeesAsync("Password");
        (await visitor.FindBarriersAsync()).ShouldBeEmpty();
        await visitor.Page.TypeAsync("input[name=user]", "admin");
        await visitor.Page.TypeAsync("input[name=password]", "wrong");
        await visitor.PressAsync("Enter");
        await visitor.IsNotifiedAsync("wrong name or password");
        await visitor.Page.EvaluateExpressionAsync("document.querySelector('input[name=password]').select()");
        await visitor.Page.TypeAsync("input[name=password]", Password);
        await visitor.PressAsync("Enter");

        await visitor.SeesAsync("topic-0000");
        await visitor.Page.TypeAsync("input[type=search]", "0123");
        await visitor.SeesAsync("topic-0123");
        await visitor.SeesNoMoreAsync("topic-0000");
        await visitor.ClickAsync("button", "Log out");
        await visitor.SeesAsync("Password");
    }
}
