using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Http.Api;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Http;

/// <summary>The API behind the console, as programs use it.</summary>
public sealed class ApiTests : IDisposable
{
    private readonly HttpClient _http = new();

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Entries_ThatWerePut_AreReadAsTheyWere()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        await SendAsync(node, HttpMethod.Post, "topics", new JsonObject { ["name"] = "a/тема", ["partitions"] = 2 });
        const string Topic = "topics/a%2F%D1%82%D0%B5%D0%BC%D0%B0";
        for (int number = 0; number < 5; number++)
        {
            JsonNode place = await SendAsync(node, HttpMethod.Post, $"{Topic}/entries", new JsonObject
            {
                ["partition"] = 1,
                ["key"] = $"k{number}",
                ["value"] = $"{{\"id\":{9007199254740993 + number},\"text\":\"<script>\"}}",
                ["headers"] = new JsonArray(
                    new JsonObject { ["name"] = "trace", ["value"] = "t" },
                    new JsonObject { ["name"] = "bare", ["value_base64"] = "/w==" }),
            });
            place.ToJsonString().ShouldBe($"{{\"partition\":1,\"offset\":{number}}}");
        }

        JsonNode last = await ReadToEndAsync(node, $"{Topic}/entries?partition=1&from=-2");
        last["entries"]!.AsArray().Count.ShouldBe(2);
        last["entries"]![1]!["value"]!["text"]!.GetValue<string>().ShouldBe("{\"id\":9007199254740997,\"text\":\"<script>\"}");
        last["entries"]![1]!["headers"]![1]!["value"]!["base64"]!.GetValue<string>().ShouldBe("/w==");

        JsonNode found = await ReadToEndAsync(node, $"{Topic}/entries?partition=1&contains=740995");
        found["entries"]!.AsArray().Count.ShouldBe(1);
        (found["read"]!.GetValue<long>(), found["next"]!.GetValue<long>()).ShouldBe((5, 5));

        // How many there are may be a second old.
        await Wait.UntilAsync(async () => (await GetAsync(node, Topic))["entries"]!.GetValue<long>() == 5);
        (await StatusAsync(node, "topics/none")).ShouldBe(HttpStatusCode.NotFound);
        (await StatusAsync(node, $"{Topic}/entries?partition=2")).ShouldBe(HttpStatusCode.NotFound);
        (await StatusAsync(node, $"{Topic}/entries?from=there")).ShouldBe(HttpStatusCode.BadRequest);
        (await StatusAsync(node, "topics/__walrus_cursors")).ShouldBe(HttpStatusCode.NotFound);
        (await StatusAsync(node, "nothing")).ShouldBe(HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task Entries_WithWait_ReturnsTheNextRecordOrAnEmptyPage()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();
        await client.AskAsync("PUT logs one");

        JsonNode empty = await GetAsync(node, "topics/logs/entries?from=1&wait_ms=20");
        Task<JsonNode> waiting = GetAsync(node, "topics/logs/entries?from=1&wait_ms=5000");
        await client.AskAsync("PUT logs two");

        empty["entries"]!.AsArray().ShouldBeEmpty();
        (await waiting)["entries"]![0]!["value"]!["text"]!.GetValue<string>().ShouldBe("two");
    }

    [Fact]
    public async Task Groups_OfATopic_AreListedAndMoved()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using RawConnection client = await node.ConnectAsync();
        await client.AskAsync("REGISTER orders");
        await client.AskAsync("PUT orders one");
        await client.AskAsync("PUT orders two");
        (await client.AskAsync("RECEIVE orders billing 60000"))!.ShouldStartWith("OK");

        JsonNode? group = null; // The sample may be a second old, and taken in the middle of the RECEIVE.
        await Wait.UntilAsync(async () =>
            (group = (await GetAsync(node, "groups?points=10"))["groups"]!.AsArray().FirstOrDefault()) is not null
            && group["in_flight"]!.GetValue<int>() > 0);
        (group!["topic"]!.GetValue<string>(), group["group"]!.GetValue<string>(), group["lag"]!.GetValue<long>(),
            group["in_flight"]!.GetValue<int>()).ShouldBe(("orders", "billing", 2, 1));

        await SendAsync(node, HttpMethod.Post, "topics/orders/groups/billing", new JsonObject { ["place"] = "end" });
        (await client.AskAsync("GROUP orders billing"))!.ShouldContain("\"lag\":0");
        await SendAsync(node, HttpMethod.Delete, "topics/orders/groups/billing", []);
        await SendAsync(node, HttpMethod.Patch, "topics/orders", new JsonObject { ["retention_age"] = 3_600_000 });
        (await GetAsync(node, "topics/orders"))["own_settings"]!["retention_age"]!.GetValue<long>().ShouldBe(3_600_000);
        await SendAsync(node, HttpMethod.Delete, "topics/orders", []);
        (await client.AskAsync("STATE orders")).ShouldBeError(ServerErrorCode.UnknownTopic, "orders");
        (await GetAsync(node, "events"))["events"]!.AsArray().Select(one => one!["text"]!.GetValue<string>()).Take(3)
            .ShouldBe(["orders deleted", "orders configured", "orders created"]);
    }

    [Fact]
    public async Task Live_WhenTheNodeStops_EndsAtOnce()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using HttpResponseMessage response =
            await _http.GetAsync(Address(node, "live?of=session&of=topics%3Flimit%3D1"), HttpCompletionOption.ResponseHeadersRead);
        response.Content.Headers.ContentType!.MediaType.ShouldBe("text/event-stream");
        using StreamReader events = new(await response.Content.ReadAsStreamAsync());
        (await events.ReadLineAsync()).ShouldBe("retry: 1000");
        (await events.ReadLineAsync()).ShouldBe("");
        (await events.ReadLineAsync()).ShouldBe("event: 0");
        (await events.ReadLineAsync())!.ShouldStartWith("data: {\"node\":1");

        Task stopping = node.Host.StopAsync();
        await events.ReadToEndAsync().WaitAsync(Wait.Timeout);
        await stopping;
    }

    [Fact]
    public async Task Console_WhereOnlyUsersAreServed_WantsALogin()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(new NodeOptions { AdminPassword = "a long password" });
        (await GetAsync(node, "session"))["needs_login"]!.GetValue<bool>().ShouldBeTrue();
        (await StatusAsync(node, "cluster")).ShouldBe(HttpStatusCode.Unauthorized);
        (await StatusAsync(node, "topics")).ShouldBe(HttpStatusCode.Unauthorized);

        using HttpResponseMessage wrong = await _http.PostAsJsonAsync(Address(node, "login"), new { user = "admin", password = "wrong" });
        wrong.StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
        using HttpResponseMessage right =
            await _http.PostAsJsonAsync(Address(node, "login"), new { user = "admin", password = "a long password" });
        right.StatusCode.ShouldBe(HttpStatusCode.OK);
        string cookie = right.Headers.GetValues("Set-Cookie").ShouldHaveSingleItem();
        cookie.ShouldContain("samesite=strict");
        cookie.ShouldContain("httponly");

        // The handler keeps the cookie, and a start of the node does not end the login.
        (await GetAsync(node, "session"))["user"]!.GetValue<string>().ShouldBe("admin");
        (await StatusAsync(node, "cluster")).ShouldBe(HttpStatusCode.OK);
        await node.RestartAsync();
        (await StatusAsync(node, "cluster")).ShouldBe(HttpStatusCode.OK);
        await SendAsync(node, HttpMethod.Post, "logout", []);
        (await StatusAsync(node, "cluster")).ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task Console_ThatOnlyShows_ChangesNothing()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(new NodeOptions { Console = ConsoleMode.ReadOnly });
        (await GetAsync(node, "session"))["may_change"]!.GetValue<bool>().ShouldBeFalse();
        using HttpResponseMessage refused = await _http.PostAsJsonAsync(Address(node, "topics"), new { name = "orders" });
        refused.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    [Theory]
    [InlineData("POST", "topics", """{"name":"__walrus_x"}""", 400)]
    [InlineData("POST", "topics", """{"name":"u","partitions":0}""", 400)]
    [InlineData("POST", "topics/__walrus_cursors/entries", """{"value":"v"}""", 400)]
    [InlineData("POST", "topics/t/entries", """{"value":"v","partition":-2}""", 404)]
    [InlineData("POST", "topics/missing/entries", """{"value":"v"}""", 404)]
    [InlineData("PATCH", "topics/t", """{"x may not y":1}""", 400)]
    [InlineData("POST", "topics/t/groups/g", """{"place":"start","partition":-1}""", 400)]
    [InlineData("POST", "topics/t/groups/__walrus_g", """{"place":"start"}""", 400)]
    [InlineData("POST", "nodes/9", """{"draining":true}""", 404)]
    public async Task Change_ThatIsRejected_ReturnsTheStatusOfItsErrorCode(string method, string path, string body, int status)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        await SendAsync(node, HttpMethod.Post, "topics", new JsonObject { ["name"] = "t" });
        using HttpRequestMessage request = new(new HttpMethod(method), Address(node, path));
        request.Content = new StringContent(body, null, "application/json");
        using HttpResponseMessage response = await _http.SendAsync(request);
        response.StatusCode.ShouldBe((HttpStatusCode)status);
    }

    [Fact]
    public async Task Entry_WithoutAKey_IsStoredWithANullKey()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        await SendAsync(node, HttpMethod.Post, "topics/logs/entries", new JsonObject { ["value"] = "v" });
        (await GetAsync(node, "topics/logs/entries"))["entries"]![0]!["key"].ShouldBeNull();
    }

    [Fact]
    public async Task Console_ThatIsOff_IsNotThere()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(new NodeOptions { Console = ConsoleMode.Off });
        (await node.HttpGetAsync("/")).Status.ShouldBe(HttpStatusCode.NotFound);
        (await StatusAsync(node, "session")).ShouldBe(HttpStatusCode.NotFound);
        (await node.HttpGetAsync("/healthz")).Status.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task Console_AskedByAPageOfOthers_Refuses()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        using HttpRequestMessage request = new(HttpMethod.Get, Address(node, "topics"));
        request.Headers.Add("Sec-Fetch-Site", "cross-site");
        using HttpResponseMessage refused = await _http.SendAsync(request);
        refused.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        using HttpRequestMessage misled = new(HttpMethod.Get, Address(node, "topics")) { Headers = { Host = "evil.example" } };
        using HttpResponseMessage unknown = await _http.SendAsync(misled);
        unknown.StatusCode.ShouldBe(HttpStatusCode.MisdirectedRequest);

        using HttpResponseMessage page = await _http.GetAsync(new Uri($"http://{node.Host.Http}/messages?topic=x"));
        page.Content.Headers.ContentType!.MediaType.ShouldBe("text/html");
        page.Headers.GetValues("Content-Security-Policy").ShouldHaveSingleItem().ShouldContain("frame-ancestors 'none'");
    }

    private static Uri Address(NodeFixture node, string path) => new($"http://{node.Host.Http}/api/v1/{path}");

    private async Task<JsonNode> GetAsync(NodeFixture node, string path) =>
        JsonNode.Parse(await _http.GetStringAsync(Address(node, path)))!;

    /// <summary>Returns a page with <c>at_end</c> set. A read beyond <see cref="EntryReader.SearchTimeMax"/> returns only a part.</summary>
    private async Task<JsonNode> ReadToEndAsync(NodeFixture node, string path)
    {
        JsonNode page = null!;
        await Wait.UntilAsync(async () => (page = await GetAsync(node, path))["at_end"]!.GetValue<bool>());
        return page;
    }

    private async Task<HttpStatusCode> StatusAsync(NodeFixture node, string path)
    {
        using HttpResponseMessage response = await _http.GetAsync(Address(node, path));
        return response.StatusCode;
    }

    private async Task<JsonNode> SendAsync(NodeFixture node, HttpMethod method, string path, JsonObject body)
    {
        using HttpRequestMessage request = new(method, Address(node, path)) { Content = JsonContent.Create(body) };
        using HttpResponseMessage response = await _http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        response.StatusCode.ShouldBe(HttpStatusCode.OK, text);
        return JsonNode.Parse(text)!;
    }
}
