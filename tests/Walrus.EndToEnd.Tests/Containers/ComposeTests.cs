using System.Text.Json.Nodes;
using Walrus.EndToEnd.Tests.Kubernetes;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Containers;

/// <summary>Follows docs/containers.md. Compose itself parses the files.</summary>
[Trait("Run", "long")]
[Trait("Part", "containers")]
public sealed class ComposeTests
{
    private const string App = "app";
    private const string Json = "-H Content-Type:application/json";

    private static readonly string Compose = RepositoryFile.PathOf("out/kubernetes/bin/docker-compose");
    private static readonly string Manual = RepositoryFile.Read("docs/containers.md");

    [Fact]
    public async Task DockerRun_OfTheManual_ServesTheHost()
    {
        await using Engine engine = await CreateAsync("walrus");
        string line = Manual.Replace("\\\n", "", StringComparison.Ordinal).Split("\ndocker run ")[1].Split('\n')[0];
        string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

        await engine.CreateAsync("walrus");
        engine.Start("walrus", words[(Array.LastIndexOf(words, "walrus") + 1)..]);
        foreach (string mapping in words.Skip(1).Where((_, index) => words[index] == "-p"))
        {
            await engine.PublishAsync("walrus", mapping);
        }

        await engine.WaitUntilHealthyAsync("walrus");
        await CheckAsync(engine, Engine.Host, "127.0.0.1:9092", "127.0.0.1:8081", password: null);
        await engine.ExecAsync("walrus", "walrus-cli put logs hello && bash /opt/eng/healthcheck 8081");
    }

    [Theory]
    [InlineData(null)]
    [InlineData("a-long-password")]
    public async Task OneNode_OfTheManual_ServesTheHostAndOtherContainers(string? password)
    {
        await using Engine engine = await CreateAsync("walrus");

        await UpAsync(engine, Manual.Split("```yaml\n")[1].Split("```")[0], password);

        await CheckAsync(engine, Engine.Host, "127.0.0.1:9092", "127.0.0.1:8081", password);
        await CheckAsync(engine, App, "walrus:8080", "walrus:8081", password);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("a-long-password")]
    public async Task Cluster_OfTheComposeFile_ServesTheHostAndOtherContainers_AndIsUnhealthyWithoutAMajority(string? password)
    {
        await using Engine engine = await CreateAsync("node1", "node2", "node3", "node4");

        JsonObject services = await UpAsync(engine, RepositoryFile.Read("docker-compose.yml"), password);

        services.Count(static service => service.Value!["build"] is not null).ShouldBe(1);
        await CheckAsync(engine, Engine.Host, "127.0.0.1:9091", "127.0.0.1:9191", password);
        await CheckAsync(engine, App, "node4:9094", "node2:9192", password);
        string login = password is null ? "" : $"WALRUS_USER=admin WALRUS_PASSWORD={password}";
        await engine.ExecAsync("node3", $"{login} walrus-cli put logs hello");
        await Task.WhenAll(engine.StopAsync("node2"), engine.StopAsync("node3"), engine.StopAsync("node4"));
        await Wait.UntilAsync(async () => (await engine.CheckHealthAsync("node1")).ExitCode == 1);
    }

    private static async Task<Engine> CreateAsync(params string[] nodes)
    {
        Assert.SkipUnless(File.Exists(Compose), ChartTests.NotInstalled);
        Engine engine = Engine.For([Engine.Host, App, .. nodes]);
        await engine.CreateAsync(Engine.Host);
        await engine.CreateAsync(App);
        return engine;
    }

    private static async Task<JsonObject> UpAsync(Engine engine, string file, string? password)
    {
        using TempDirectory project = new();
        await File.WriteAllTextAsync(project.File("compose.yaml"), file);
        string[] variables = password is null ? [] : [$"WALRUS_ADMIN_PASSWORD={password}"];
        await using ChildProcess compose =
            ChildProcess.Start("env", [.. variables, Compose, "--profile", "hot-join", "config", "--format", "json"], project.Path);
        Finished config = await compose.FinishAsync();
        config.ExitCode.ShouldBe(0, config.Errors);
        JsonObject services = JsonNode.Parse(config.Output)!["services"]!.AsObject();
        foreach ((string name, JsonNode? service) in services)
        {
            await engine.CreateAsync(name, user: null, service!["environment"]!.AsObject()
                .Where(static variable => variable.Value is not null).Select(static variable => $"{variable.Key}={variable.Value}"));
            engine.Start(name, service["command"]?.AsArray().GetValues<string>() ?? []);
            foreach (JsonNode? port in service["ports"]!.AsArray())
            {
                await engine.PublishAsync(name, $"{port!["host_ip"]}:{port["published"]}:{port["target"]}");
            }
        }

        foreach ((string name, _) in services)
        {
            await engine.WaitUntilHealthyAsync(name);
        }

        return services;
    }

    /// <summary>Uses Kafka's protocol, the registry and the console from the namespace <paramref name="client"/>.</summary>
    private static async Task CheckAsync(Engine engine, string client, string broker, string http, string? password)
    {
        string kcat = $"kcat -b {broker}";
        string basic = "";
        if (password is not null)
        {
            kcat += " -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=SCRAM-SHA-256 -X sasl.username=admin";
            kcat += $" -X sasl.password={password}";
            basic = $"--user admin:{password}";
            foreach (string request in (string[])["subjects", "subjects --user admin:wrong", "api/v1/topics", "metrics"])
            {
                (await engine.ExecAsync(client, $"curl -so /dev/null -w '%{{http_code}}' {http}/{request}")).ShouldBe("401", request);
            }

            await engine.ExecAsync(
                client, $$"""curl -fsS -c /data/cookies {{Json}} -d '{"user":"admin","password":"{{password}}"}' {{http}}/api/v1/login""");
        }

        (await engine.ExecAsync(client, $"echo herring | {kcat} -P -t {client} && {kcat} -C -t {client} -e")).ShouldBe("herring");
        (await engine.ExecAsync(client, $"{kcat} -L")).ShouldContain($" at {broker}");
        (await engine.ExecAsync(client, $$"""curl -fsS {{basic}} {{Json}} -d '{"schema":"\"int\""}' {{http}}/subjects/a/versions"""))
            .ShouldContain("\"id\"");
        (await engine.ExecAsync(client, $"curl -fsS -b /data/cookies {http}/ {http}/api/v1/topics")).ShouldMention("<html", "\"logs\"");
    }
}
