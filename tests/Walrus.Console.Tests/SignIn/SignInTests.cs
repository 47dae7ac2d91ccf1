using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.Console.Tests.SignIn;

/// <summary>What must hold with every provider.</summary>
public abstract class SignInTests(Scene scene, SignInCluster cluster) : IDisposable
{
    private const string Orders = "api/v1/topics/orders";

    /// <summary>What either provider's ID token adds to the cookie, at most.</summary>
    private const int IdTokenChars = 1_000;

    private readonly IProvider _provider = cluster.Reset();
    private readonly UserAgent _agent = new(cluster.Consoles[0]);

    [Fact]
    public async Task Person_InABrowser_SignsInStaysSignedInAndSignsOut()
    {
        int signOuts = _provider.SignOuts;
        await using Visitor visitor = await SignInWithABrowserAsync("/topics");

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
        _provider.SignOuts.ShouldBe(signOuts + 1);
        await cluster.Nodes[0].FindLogAsync(
            static line => line.Contains("7f3a (operator1) at 127.0.0.1 signed out", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Buttons_OfAPerson_FollowTheGrantsOnEachTopic()
    {
        _provider.Groups = ["ops", "editors"];
        await cluster.Admin.CreateTopicAsync("drafts");
        await using Visitor visitor = await SignInWithABrowserAsync("/topics");
        await visitor.SeesAsync("orders");
        (await visitor.TextAsync()).ShouldNotContain("New topic");

        await cluster.Admin.ChangeAccessAsync(new() { Grants = [new("Group:editors", "delete", "topic", "drafts")] });

        await visitor.ClickAsync("a", "drafts");
        await visitor.SeesAsync("Delete records…");
        (await visitor.TextAsync()).ShouldNotContain("Settings…");
        await visitor.GoAsync("/topics?name=orders");
        await visitor.SeesAsync("may not see users and grants");
        (await visitor.TextAsync()).ShouldNotContain("Delete");
        cluster.Nodes[0].Log.ShouldNotContain("may not see users and grants");
    }

    [Fact]
    public async Task Person_WithoutGrants_IsToldWhatToAskFor()
    {
        _provider.Groups = [];

        await using Visitor visitor = await SignInWithABrowserAsync("/");

        await visitor.SeesAsync("Ask an administrator for one, for User:7f3a");
        foreach ((string page, string noun) in new[] { ("/groups", "group"), ("/registry", "schema"), ("/transactions", "transaction") })
        {
            await visitor.GoAsync(page);
            await visitor.SeesAsync($"No grant lets you see a {noun}");
        }
    }

    [Fact]
    public async Task Window_OnAnotherNode_EndsAfterALogoutElsewhere()
    {
        await using Visitor visitor = await SignInWithABrowserAsync("/topics");
        await visitor.SeesAsync("orders");
        PuppeteerSharp.IPage other = await visitor.Page.BrowserContext.NewPageAsync();
        await other.GoToAsync($"{cluster.Consoles[1]}topics");

        await other.EvaluateExpressionAsync("fetch('/api/v1/logout', { method: 'POST', headers: { 'Content-Type': 'application/json' } })");
        await other.CloseAsync();

        await visitor.SeesAsync("you logged out in another window");
    }

    [Fact]
    public async Task LiveStream_AfterALogout_Ends()
    {
        await SignInAsync();
        using StreamReader events = await _agent.OpenStreamAsync("api/v1/live?of=topics");

        await ExpectAsync(HttpStatusCode.OK, "api/v1/logout", body: new { });

        (await events.ReadToEndAsync().Soon()).ShouldContain("event: expired");
    }

    [Theory]
    [InlineData("/topics?name=orders", "/topics?name=orders")]
    [InlineData("https://foreign.invalid/", "/")]
    [InlineData("//foreign.invalid", "/")]
    [InlineData("/\\foreign.invalid", "/")]
    [InlineData("/\t/foreign.invalid", "/")]
    public async Task Callback_OnAnotherNode_SignsInAndReturnsOnlyToTheConsole(string requested, string expected)
    {
        (await _agent.SignInAsync($"sign-in?return={Uri.EscapeDataString(requested)}", cluster.Consoles[1])).ShouldBe(expected);

        await ExpectAsync(HttpStatusCode.OK);
        _agent.Cookies.Length.ShouldBeLessThan(1_000 + IdTokenChars);
    }

    [Theory]
    [InlineData("state")]
    [InlineData("nonce")]
    public async Task Callback_WithAChangedParameter_IsRejected(string name)
    {
        string request = await _agent.FollowAsync("sign-in");
        string callback = await _agent.ApproveAsync(request.Replace($"&{name}=", $"&{name}=0000", StringComparison.Ordinal));

        (await ExpectAsync(HttpStatusCode.Forbidden, callback)).ShouldContain(name);
        await ExpectAsync(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task Callback_InAnotherBrowser_IsRejected()
    {
        using UserAgent other = new(cluster.Consoles[0]);

        (await other.ExpectAsync(HttpStatusCode.Forbidden, await _agent.AuthorizeAsync())).ShouldContain("this browser");
    }

    [Fact]
    public async Task Callback_RepeatedByTheBackButton_LeadsToTheConsoleUntilTheLogout()
    {
        string request = await _agent.FollowAsync("sign-in?prompt=consent");
        await _agent.FollowAsync(await _agent.ApproveAsync(request));

        string repeated = await _agent.ApproveAsync(request);

        (await _agent.FollowAsync(repeated)).ShouldBe("/");
        await ExpectAsync(HttpStatusCode.OK, "api/v1/logout", body: new { });
        (await ExpectAsync(HttpStatusCode.Forbidden, repeated)).ShouldContain("Try again");
        await ExpectAsync(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task Name_LimitedToCertificates_EndsItsSessionAndOffersAnotherAccount()
    {
        await SignInAsync();
        int signOuts = _provider.SignOuts;
        await cluster.Admin.ChangeAccessAsync(new() { Users = [new("7f3a") { LoginBy = "certificate" }] });
        try
        {
            await ExpectAsync(HttpStatusCode.Unauthorized, $"{cluster.Consoles[1]}{Orders}");
            Uri callback = new(await _agent.AuthorizeAsync());
            string page = await ExpectAsync(HttpStatusCode.Forbidden, new Uri(cluster.Consoles[1], callback.PathAndQuery).AbsoluteUri);

            page.ShouldContain("cannot log in with a token");
            Match link = Regex.Match(page, "href=\"(?<url>[^\"]+)\">Use another account", RegexOptions.None, Wait.Timeout);
            (await _agent.ApproveAsync(WebUtility.HtmlDecode(link.Groups["url"].Value))).ShouldBe(cluster.Consoles[1].AbsoluteUri);
            _provider.SignOuts.ShouldBe(signOuts + 1);
        }
        finally
        {
            await using Client.WalrusClient first = cluster.Nodes[0].Connect();
            await first.ChangeAccessAsync(new() { Users = [new("7f3a") { LoginBy = "token" }] });
        }
    }

    [Fact]
    public async Task Session_WithConcurrentRequestsAfterExpiry_RefreshesOnceAndGetsNewGroups()
    {
        _provider.ExpiresAtOnce = true;
        await SignInAsync();
        (int before, _provider.ExpiresAtOnce, _provider.Groups) = (_provider.Refreshes, false, ["other"]);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            using UserAgent copy = _agent.Copy();
            await copy.ExpectAsync(HttpStatusCode.Forbidden, Orders);
        }));

        _provider.Refreshes.ShouldBe(before + 1);
    }

    [Fact]
    public async Task Session_WhenTheProviderRejectsTheRefresh_EndsAndKeepsTheReason()
    {
        _provider.ExpiresAtOnce = true;
        await SignInAsync();

        _provider.RejectsPerson = true;

        (await ExpectAsync(HttpStatusCode.Unauthorized)).ShouldContain("has ended the session");
        _provider.RejectsPerson = false;
        (await ExpectAsync(HttpStatusCode.OK, "api/v1/session")).ShouldContain("has ended the session");
        await ExpectAsync(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task Session_WhileTheProviderIsDown_WaitsAndPasswordsWork()
    {
        await SignInAsync();
        using UserAgent session = _agent.Copy();
        _provider.IsDown = true;
        await cluster.Admin.ChangeAccessAsync(new() { Grants = [new("Group:forces-a-refresh", "read", "topic", "x")] });

        await session.ExpectAsync(HttpStatusCode.ServiceUnavailable, $"{cluster.Consoles[1]}{Orders}");
        (await ExpectAsync(HttpStatusCode.ServiceUnavailable, "sign-in")).ShouldContain("password");
        await ExpectAsync(HttpStatusCode.OK, "api/v1/login", body: new { user = "admin", password = "a long password" });
        await ExpectAsync(HttpStatusCode.OK, "api/v1/access");
        _provider.IsDown = false;
        await session.ExpectAsync(HttpStatusCode.OK, Orders);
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

        (await ExpectAsync(HttpStatusCode.Unauthorized, $"{cluster.Consoles[1]}{Orders}")).ShouldContain("cluster secret");
        await SignInAsync();
        await ExpectAsync(HttpStatusCode.OK);
    }

    [Fact]
    public async Task CopiedCookie_AfterTheSignOut_CannotRefresh()
    {
        await SignInAsync();
        using UserAgent copy = _agent.Copy();

        await ExpectAsync(HttpStatusCode.OK, "api/v1/logout", body: new { });

        await cluster.Admin.ChangeAccessAsync(new() { Grants = [new("Group:forces-another-refresh", "read", "topic", "x")] });
        await copy.ExpectAsync(HttpStatusCode.Unauthorized, $"{cluster.Consoles[1]}{Orders}");
    }

    [Fact]
    public async Task Cli_ByTheDeviceFlow_LogsInRefreshesAndLogsOut()
    {
        using TempDirectory home = new();
        (_provider.ExpiresAtOnce, _provider.Groups) = (true, ["ops"]);

        (await cluster.RunCliAsync(home, ["login"], codes: 1)).Output.ShouldBe("User:7f3a (operator1)\nGroup:ops");
        Finished[] concurrent = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => cluster.RunCliAsync(home, ["topics"])));

        concurrent.ShouldAllBe(run => run.Output.Contains("orders"));
        (await cluster.RunCliAsync(home, ["whoami"], node: 1)).Output.ShouldBe("not logged in");
        string file = Directory.GetFiles(home.File("walrus"), "*.json").ShouldHaveSingleItem();
        (OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite)).ShouldBeTrue();
        File.Copy(file, home.File("copy"));
        (await cluster.RunCliAsync(home, ["logout"])).Errors.ShouldBeEmpty();
        File.Copy(home.File("copy"), file);
        (await cluster.RunCliAsync(home, ["topics"])).Errors.ShouldContain("has ended the saved login");
    }

    [Fact]
    public async Task Cli_WhileTheProviderIsDown_UsesItsTokenUntilItExpires()
    {
        using TempDirectory home = new();
        await cluster.RunCliAsync(home, ["login"], codes: 1);
        string file = Directory.GetFiles(home.File("walrus"), "*.json").ShouldHaveSingleItem();
        _provider.IsDown = true;

        await SetPastAsync("refresh_at");
        (await cluster.RunCliAsync(home, ["topics"])).Output.ShouldContain("orders");
        await SetPastAsync("refresh_at");
        await SetPastAsync("expires_at");
        (await cluster.RunCliAsync(home, ["topics"])).Errors.ShouldContain("cannot be refreshed");

        async Task SetPastAsync(string field)
        {
            JsonNode saved = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
            saved[field] = DateTimeOffset.UnixEpoch;
            await File.WriteAllTextAsync(file, saved.ToJsonString());
        }
    }

    [Fact]
    public async Task Cli_WhenThePersonDeclines_FailsAndSavesNothing()
    {
        using TempDirectory home = new();
        _provider.RejectsPerson = true;

        Finished login = await cluster.RunCliAsync(home, ["login"], codes: 1);

        login.Errors.ShouldContain("access_denied");
        (login.ExitCode, Directory.Exists(home.File("walrus"))).ShouldBe((1, false));
    }

    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    protected virtual void Dispose(bool disposing) => _agent.Dispose();

    private async Task SignInAsync() => (await _agent.SignInAsync()).ShouldBe("/");

    private Task<string> ExpectAsync(HttpStatusCode status, string url = Orders, object? body = null) =>
        _agent.ExpectAsync(status, url, body);

    private async Task<Visitor> SignInWithABrowserAsync(string path)
    {
        Skip.IfMissing(Browser.Missing);
        Visitor visitor = await scene.VisitAsync(cluster.Consoles[0], path);
        visitor.Provider = _provider.Issuer;
        await visitor.LeaveByAsync("single sign-on");
        await visitor.SeesAsync("Log out");
        return visitor;
    }
}

[Collection(SceneCollection.Name)]
[Trait("Native", "yes")]
public sealed class OpenIddictSignInTests(Scene scene, OpenIddictCluster cluster)
    : SignInTests(scene, cluster), IClassFixture<OpenIddictCluster>;

[Trait("Run", "long")]
[Trait("Part", "sign-in")]
[Collection(SceneCollection.Name)]
[Trait("Native", "yes")]
public sealed class OidcProviderSignInTests(Scene scene, OidcProviderCluster cluster)
    : SignInTests(scene, cluster), IClassFixture<OidcProviderCluster>;
