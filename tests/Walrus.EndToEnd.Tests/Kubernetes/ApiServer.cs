using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kubernetes;

/// <summary>A real kube-apiserver and etcd on the loopback, without controllers, with helm and kubectl as their clients.</summary>
internal sealed class ApiServer : IAsyncDisposable
{
    public const string Namespace = "shop";

    private readonly TempDirectory _home = new();
    private readonly Stack<ChildProcess> _servers = [];

    public static bool IsInstalled => File.Exists(PathOf("kube-apiserver"));

    /// <summary>Starts the servers. The namespace admits only pods that meet the restricted security standard.</summary>
    public async Task StartAsync()
    {
        (string etcd, int port, Guid token) = ($"http://127.0.0.1:{FreePorts.Next()}", FreePorts.Next(), Guid.NewGuid());
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await File.WriteAllTextAsync(_home.File("key"), key.ExportECPrivateKeyPem());
        await File.WriteAllTextAsync(_home.File("tokens"), $"{token},test,test,system:masters");
        await File.WriteAllTextAsync(_home.File("config"), $$"""
            current-context: test
            contexts: [{name: test, context: {cluster: test, user: test, namespace: {{Namespace}} } }]
            clusters: [{name: test, cluster: {server: "https://127.0.0.1:{{port}}", certificate-authority: apiserver.crt} }]
            users: [{name: test, user: {token: "{{token}}"} }]
            """);
        _servers.Push(Start(
            "etcd", [$"--listen-client-urls={etcd}", $"--advertise-client-urls={etcd}", "--listen-peer-urls=http://127.0.0.1:0"]));
        _servers.Push(Start("kube-apiserver",
        [
            $"--etcd-servers={etcd}", $"--secure-port={port}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--cert-dir=.",
            "--endpoint-reconciler-type=none", "--token-auth-file=tokens", "--disable-admission-plugins=ServiceAccount",
            "--service-account-issuer=test", "--service-account-key-file=key", "--service-account-signing-key-file=key",
            "--feature-gates=PodTopologyLabelsAdmission=true",
        ]));
        await Wait.UntilAsync(
            async () => (await TryRunAsync("kubectl", "get", "--raw", "/readyz")).ExitCode == 0,
            "the API server is ready",
            () => _servers.Peek().Errors.Text);
        await RunAsync("kubectl", "create", "namespace", Namespace);
        await RunAsync("kubectl", "label", "namespace", Namespace, "pod-security.kubernetes.io/enforce=restricted");
    }

    public async Task<JsonNode> GetAsync(string resource) => JsonNode.Parse(await RunAsync("kubectl", "get", resource, "--output=json"))!;

    /// <summary>Runs a kubectl command on a manifest. Unknown fields are errors.</summary>
    public async Task SendAsync(string manifest, params string[] command)
    {
        string file = _home.File(Path.GetRandomFileName());
        await File.WriteAllTextAsync(file, "---\n" + manifest);
        await RunAsync("kubectl", [.. command, "--validate=strict", "--filename", file]);
    }

    public async Task<string> RunAsync(string tool, params string[] arguments)
    {
        Finished run = await TryRunAsync(tool, arguments);
        run.ExitCode.ShouldBe(0, run.Errors);
        return run.Output;
    }

    public async Task<Finished> TryRunAsync(string tool, params string[] arguments)
    {
        await using ChildProcess process = Start(tool, arguments);
        return await process.FinishAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess server in _servers)
        {
            await server.DisposeAsync();
        }

        _home.Dispose();
    }

    private static string PathOf(string tool) => RepositoryFile.PathOf($"out/kubernetes/bin/{tool}");

    /// <summary>The empty environment keeps the tools away from the developer's own clusters.</summary>
    private ChildProcess Start(string tool, string[] arguments) => ChildProcess.Start(
        "env", ["-i", $"HOME={_home.Path}", $"KUBECONFIG={_home.File("config")}", PathOf(tool), .. arguments], _home.Path);
}
