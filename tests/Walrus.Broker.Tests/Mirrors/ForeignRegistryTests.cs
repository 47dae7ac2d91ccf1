using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Walrus.Broker.Tests.Queues;
using Walrus.Client;
using Walrus.Testing.Programs;
using static Walrus.Broker.Tests.Mirrors.MirrorSites;

namespace Walrus.Broker.Tests.Mirrors;

/// <summary>Copies a registry that has subjects which Walrus cannot store, and that limits its request rate.</summary>
public sealed class ForeignRegistryTests : IAsyncLifetime
{
    private static readonly Dictionary<string, string> Subjects = new(StringComparer.Ordinal)
    {
        [":.staging:orders-value"] = """{"id":1,"schema":"\"long\""}""",
        ["broken-value"] = """{"id":2,"schema":"{"}""",
        ["com.shop.Card"] = """{"id":3,"schema":"\"int\"","ruleSet":{"domainRules":[{"type":"ENCRYPT"}]}}""",
        ["cards-value"] = """{"id":4,"schema":"\"int\"","references":[{"name":"Card","subject":"com.shop.Card","version":1}]}""",
        ["lost-value"] = """{"id":5,"schema":"\"int\"","references":[{"name":"Gone","subject":"gone","version":1}]}""",
        ["orders-value"] = """{"id":1,"schema":"\"string\""}""",
    };

    private readonly ConcurrentQueue<string> _fetched = new();
    private WebApplication _registry = null!;
    private int _requests;

    private string Url => _registry.Urls.Single();

    public async ValueTask InitializeAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _registry = builder.Build();
        _registry.Run(RespondAsync);
        await _registry.StartAsync();
    }

    public async ValueTask DisposeAsync() => await _registry.DisposeAsync();

    [Fact]
    public async Task Import_OfSubjectsThatWalrusCannotStore_NamesThemAndCopiesTheRest()
    {
        await using WalrusBroker target = await WalrusBroker.StartAsync();

        (int code, _, string notes) = await WalrusCli.EndAsync(default, ["schemas", "import", Url, "--addr", target.Address]);

        code.ShouldBe(1, notes);
        Subjects.Keys.Where(name => !notes.Contains($"subject {name} is not copied", StringComparison.Ordinal)).ShouldBe(["orders-value"]);
        (await AdministerAsync(target, "schemas get orders-value")).ShouldBe("\"string\"\n");
    }

    [Fact]
    public async Task Promote_WithSkippedSubjects_StopsOnlyForTheTopicsThatUseThem()
    {
        await using MirrorSites sites = await StartAsync();
        await AdministerAsync(sites.Source, "topics create cards\ntopics create mixed");
        await using WalrusClient client = Jobs.Connect(sites.Source.Address);
        await client.PutAsync("mixed", new byte[] { 0, 0, 0, 0, 3, 2 });

        await sites.RunAsync(0, "promote", Topic, "--schemas", Url);
        _fetched.ShouldBeUnique();

        (await sites.RunAsync(1, "promote", "cards", "mixed", "--schemas", Url))
            .ShouldMention("Topic mixed uses it", "Topic cards uses it");
    }

    private Task RespondAsync(HttpContext context)
    {
        string[] path = context.Request.Path.Value!.Split('/', StringSplitOptions.RemoveEmptyEntries);
        context.Response.StatusCode = Interlocked.Increment(ref _requests) % 9 == 2 ? 429 : path is ["config", _] ? 404 : 200;
        if (context.Response.StatusCode == 200 && path is ["subjects", var subject, "versions", _])
        {
            _fetched.Enqueue(subject);
        }

        return context.Response.WriteAsync(path switch
        {
            ["subjects"] => $"[\"{string.Join("\",\"", Subjects.Keys)}\"]",
            ["subjects", _, "versions"] => "[1]",
            ["subjects", var name, "versions", _] => Subjects[name],
            _ => "{}",
        });
    }
}
