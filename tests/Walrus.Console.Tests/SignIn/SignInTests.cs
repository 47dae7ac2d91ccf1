using System.Net;
using System.Net.Http.Json;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Console.Tests.SignIn;

[Collection(SceneCollection.Name)]
public sealed class SignInTests(Scene scene, SignInCluster cluster) : IClassFixture<SignInCluster>
{
    private const string Orders = "api/v1/topics/orders";

    private readonly Provider _provider = cluster.Reset();
    private readonly CookieContainer _cookies = new();

    [SkippableFact]
    public async Task Person_InABrowser_SignsInStaysSignedInAndSignsOut()
    {
        Skip.If(Browser.Missing is not null, Browser.Missing);
        await using Visitor visitor = await scene.VisitAsync(cluster.Consoles[0], "/topics");
        visitor.Provider = _provider.Issuer;

        await visitor.LeaveByAsync("single sign-on");
        await visitor.SeesAsync("orders");
        await cluster.Admin.CreateTopicAsync("invoices");
        await cluster.Admin.ChangeAccessAsync(new() { Grants = [new($"Group:{_provider.Groups[1]}", "read", "topic", "invoices")] });
        await visitor.SeesAsync("invoices");
        await visitor.ClickAsync("button", "operator1");
        await visitor.SeesAsync("Group:ops");
        (await visitor.FindBarriersAsync()).ShouldBeEmpty();
        await visitor.ClickAsync("button", "Close");
        await visitor.LeaveByAsync("Log out");

        await visitor.SeesAsync("Password");
        _provider.SignOuts.ShouldBe(1);
        await cluster.Nodes[0].FindLogAsync(
            static line => line.Contains("7f3a (operator1) at 127.0.0.1 signed out", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("/topics?name=orders", "/topics?name=orders")]
    [InlineData("https://foreign.invalid/", "/")]
    [InlineData("//foreign.invalid", "/")]
    [InlineData("/\\foreign.invalid", "/")]
    [InlineData("/\t/foreign.invalid", "/")]
    public async Task Callback_OnAnotherNode_SignsInAndReturnsOnlyToTheConsole(string requested, string expected)
    {
        Uri callback = new(await FollowAsync(await FollowAsync($"sign-in?return={Uri.EscapeDataString(requested)}")));

        (await FollowAsync(new Uri(cluster.Consoles[1], callback.PathAndQuery).AbsoluteUri)).ShouldBe(expected);

        await ExpectAsync(HttpStatusCode.OK);
        _cookies.GetCookieHeader(cluster.Consoles[0]).Length.ShouldBeLessThan(1_000);
    }

    [Theory]
    [InlineData("state")]
    [InlineData("nonce")]
    public async Task Callback_WithAChangedParameter_IsRejected(string name)
    {
        string callback = await FollowAsync((await FollowAsync("sign-in")).Replace($"&{name}=", $"&{name}=0000", StringComparison.Ordinal));

        (await ExpectAsync(HttpStatusCode.Forbidden, callback)).ShouldContain(name);
        await ExpectAsync(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task Callback_InAnotherBrowser_IsRejected()
    {
        string callback = await FollowAsync(await FollowAsync("sign-in"));

        (await ExpectAsync(HttpStatusCode.Forbidden, callback, new())).ShouldContain("this browser");
    }

    [Fact]
    public async Task Session_WithConcurrentRequestsAfterExpiry_RefreshesOnceAndGetsNewGroups()
    {
        _provider.ExpiresAtOnce = true;
        await SignInAsync();
        (int before, _provider.ExpiresAtOnce, _provider.Groups) = (_provider.Refreshes, false, ["other"]);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => ExpectAsync(HttpStatusCode.Forbidden, Orders, CopyCookies())));

        _provider.Refreshes.ShouldBe(before + 1);
    }

    [Fact]
    public async Task Session_WhenTheProviderRejectsTheRefresh_Ends()
    {
        _provider.ExpiresAtOnce = true;
        await SignInAsync();

        _provider.RejectsPerson = true;

        (await ExpectAsync(HttpStatusCode.Unauthorized)).ShouldContain("has ended the session");
        _cookies.GetCookieHeader(cluster.Consoles[0]).ShouldBeEmpty();
    }

    [Fact]
    public async Task Session_WhileTheProviderIsDown_WaitsAndPasswordsWork()
    {
        await SignInAsync();
        CookieContainer session = CopyCookies();
        _provider.IsDown = true;
        await cluster.Admin.ChangeAccessAsync(new() { Grants = [new("Group:forces-a-refresh", "read", "topic", "x")] });

        await ExpectAsync(HttpStatusCode.ServiceUnavailable, $"{cluster.Consoles[1]}{Orders}", session);
        (await ExpectAsync(HttpStatusCode.ServiceUnavailable, "sign-in")).ShouldContain("password");
        await ExpectAsync(HttpStatusCode.OK, "api/v1/login", body: new { user = "admin", password = "a long password" });
        await ExpectAsync(HttpStatusCode.OK, "api/v1/access");
        _provider.IsDown = false;
        await ExpectAsync(HttpStatusCode.OK, Orders, session);
    }

    [Fact]
    public async Task Session_AfterTheSigningKeyAndClientSecretRotate_Continues()
    {
        _provider.ExpiresAtOnce = true;
        await SignInAsync();
        int before = _provider.Refreshes;

        _provider.RotateKey();
        await _provider.RegisterAsync("console", "second", cluster.Consoles);
        await File.WriteAllTextAsync(cluster.SecretFile, "second");

        await ExpectAsync(HttpStatusCode.OK);
        _provider.Refreshes.ShouldBe(before + 1);
        _provider.RotateKey();
        await SignInAsync();
    }

    [Fact]
    public async Task Session_AfterTheClusterSecretRotates_Ends()
    {
        await SignInAsync();

        (await cluster.Admin.RotateSecretAsync()).PendingNodes.ShouldBeEmpty();

        await ExpectAsync(HttpStatusCode.Unauthorized, $"{cluster.Consoles[1]}{Orders}");
        await SignInAsync();
        await ExpectAsync(HttpStatusCode.OK);
    }

    [Fact]
    public async Task CopiedCookie_AfterTheSignOut_CannotRefresh()
    {
        await SignInAsync();
        CookieContainer copy = CopyCookies();

        await ExpectAsync(HttpStatusCode.OK, "api/v1/logout", body: new { });

        await cluster.Admin.ChangeAccessAsync(new() { Grants = [new("Group:forces-another-refresh", "read", "topic", "x")] });
        await ExpectAsync(HttpStatusCode.Unauthorized, $"{cluster.Consoles[1]}{Orders}", copy);
    }

    [Fact]
    public async Task Cli_ByTheDeviceFlow_LogsInRefreshesAndLogsOut()
    {
        using TempDirectory home = new();
        (_provider.ExpiresAtOnce, _provider.Groups) = (true, ["ops"]);

        (await RunCliAsync(home, "login")).Output.ShouldBe("User:7f3a (operator1)\nGroup:ops");
        Finished[] concurrent = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => RunCliAsync(home, "topics")));

        concurrent.ShouldAllBe(run => run.Output.Contains("orders"));
        (await RunCliAsync(home, "whoami", node: 1)).Output.ShouldBe("not logged in");
        string file = Directory.GetFiles(home.File("walrus"), "*.json").ShouldHaveSingleItem();
        (OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite)).ShouldBeTrue();
        File.Copy(file, home.File("copy"));
        (await RunCliAsync(home, "logout")).Errors.ShouldBeEmpty();
        File.Copy(home.File("copy"), file);
        (await RunCliAsync(home, "topics")).Errors.ShouldContain("has ended the saved login");
    }

    [Fact]
    public async Task Cli_WhenThePersonDeclines_FailsAndSavesNothing()
    {
        using TempDirectory home = new();
        _provider.RejectsPerson = true;

        Finished login = await RunCliAsync(home, "login");

        login.Errors.ShouldContain("access_denied");
        (login.ExitCode, Directory.Exists(home.File("walrus"))).ShouldBe((1, false));
    }

    private async Task<Finished> RunCliAsync(TempDirectory home, string command, int node = 0)
    {
        await using ChildProcess cli = ChildProcess.Start(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"),
            [command, "--addr", $"{cluster.Nodes[node].Client}", "--timeout", "1m"],
            home.File(""),
            new Dictionary<string, string> { ["XDG_CONFIG_HOME"] = home.File("") });
        if (command == "login")
        {
            await FollowAsync((await cli.Errors.FindAsync(static line => line.Contains("open ", StringComparison.Ordinal))).Split(' ')[^1]);
        }

        return await cli.FinishAsync();
    }

    private async Task SignInAsync() => (await FollowAsync(await FollowAsync(await FollowAsync("sign-in")))).ShouldBe("/");

    private Task<string> FollowAsync(string url) => ExpectAsync(HttpStatusCode.Redirect, url);

    private CookieContainer CopyCookies()
    {
        CookieContainer copy = new();
        copy.SetCookies(cluster.Consoles[0], _cookies.GetCookieHeader(cluster.Consoles[0]));
        return copy;
    }

    /// <summary>Returns the response's location, or else its body.</summary>
    private async Task<string> ExpectAsync(HttpStatusCode status, string url = Orders, CookieContainer? cookies = null, object? body = null)
    {
        using SocketsHttpHandler handler = new() { AllowAutoRedirect = false, CookieContainer = cookies ?? _cookies };
        using HttpClient http = new(handler);
        Uri address = new(cluster.Consoles[0], url);
        using HttpResponseMessage response = await (body is null ? http.GetAsync(address) : http.PostAsJsonAsync(address, body));
        string text = response.Headers.Location?.OriginalString ?? await response.Content.ReadAsStringAsync();
        response.StatusCode.ShouldBe(status, text);
        return text;
    }
}
