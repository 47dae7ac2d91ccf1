using System.Text.Json.Nodes;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kubernetes;

/// <summary>Follows docs/kubernetes.md. No container runs: <see cref="Kubelet"/> starts the pods as processes.</summary>
[Trait("Run", "long")]
[Trait("Part", "kubernetes")]
public sealed class PodLifecycleTests : IAsyncDisposable
{
    private const string Password = "a-long-password";
    private const string Cli = $"WALRUS_PASSWORD={Password} walrus-cli --user admin --ca /files/ca.crt --timeout 1m";
    private const string OnFirstPod = $"--addr walrus-0.{Kubelet.Domain}:8080";
    private const string Curl = $"curl -fsS --cacert /files/ca.crt --user admin:{Password}";
    private const string Kcat = "kcat -X security.protocol=SASL_SSL -X ssl.ca.location=/files/ca.crt -X sasl.mechanism=SCRAM-SHA-256 "
        + $"-X sasl.username=admin -X sasl.password={Password}";

    // No object store listens in a pod. The nodes must accept the flags and the credentials file, and work without it.
    private const string AllFeatures = "zones.enabled=true,tls.secretName=tls,auth.secretName=admin,storage.className=fast,"
        + $"external.domain={Kubelet.ExternalDomain},serviceMonitor.enabled=true,serviceMonitor.secretName=admin,"
        + @"podLabels.azure\.workload\.identity/use=true,podAnnotations.team=shop,"
        + "tier.url=s3://bucket/walrus,tier.endpoint=http://127.0.0.1:9000,tier.secretName=tier";

    /// <summary>Lets the API server store a ServiceMonitor. It does not validate the fields.</summary>
    private const string MonitorDefinition = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: servicemonitors.monitoring.coreos.com}
        spec:
          group: monitoring.coreos.com
          scope: Namespaced
          names: {kind: ServiceMonitor, plural: servicemonitors}
          versions:
            - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
        """;

    private readonly TempDirectory _folder = new();
    private readonly ApiServer _api = new();
    private NodeNetwork? _network;
    private Kubelet? _kubelet;

    private Kubelet Pods => _kubelet!;

    private string Files => Directory.CreateDirectory(_folder.File("files")).FullName;

    public async ValueTask DisposeAsync()
    {
        await (_kubelet?.DisposeAsync() ?? default);
        await _api.DisposeAsync();
        _network?.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Manifest_AppliedOverTheReleasedOne_ServesOnlyClientsThatLogIn()
    {
        await StartAsync();
        string released = $"{Releases.OlderBuild.CommitOf("0.1.1536")}:{ChartTests.Manifest}";
        await using ChildProcess git = ChildProcess.Start("git", ["-c", "safe.directory=*", "show", released], RepositoryFile.PathOf(""));
        await _api.SendAsync((await git.FinishAsync()).Output, "apply");

        await _api.RunAsync("kubectl", "create", "secret", "generic", "walrus", $"--from-literal=admin-password={Password}");
        await _api.SendAsync(RepositoryFile.Read(ChartTests.Manifest), "apply");
        await Pods.StartAsync(0, 1, 2);

        const string kcat = "kcat -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=SCRAM-SHA-256 -X sasl.username=admin "
            + $"-X sasl.password={Password} -b {Kubelet.Service}:8080 -t logs";
        await RunAsync($"echo herring | {kcat} -P");
        (await RunAsync($"{kcat} -C -e")).ShouldBe("herring");
        JsonNode port = (await _api.GetAsync("service/walrus"))["spec"]!["ports"]![1]!["port"]!;
        (await RunAsync($"curl -sS {Kubelet.Service}:{port}/subjects")).ShouldContain("40101");
    }

    [Fact]
    public async Task Release_WithAllFeatures_KeepsEveryRecordThroughRestartsAWipeAndScaling()
    {
        await StartAsync();
        await CreateSecretsAsync();
        await _api.SendAsync(MonitorDefinition, "create");
        await _api.RunAsync("kubectl", "wait", "crd", "--all", "--for=condition=Established");
        await _api.RunAsync("helm", "install", "walrus", ChartTests.Chart, "--set", AllFeatures);
        await _api.SendAsync(await _api.RunAsync("helm", "get", "manifest", "walrus"), "apply", "--dry-run=server");
        await Pods.StartAsync(0, 1, 2);
        await WaitForNodesAsync("1 zone-0", "2 zone-1", "3 zone-2");
        await CheckEndpointsAsync();
        JsonNode pod = (await _api.GetAsync("pod/walrus-0"))["metadata"]!;
        $"{pod["labels"]!["azure.workload.identity/use"]} {pod["annotations"]!["team"]}".ShouldBe("true shop");
        await RunAsync($"{Cli} {OnFirstPod} topics create orders segment_entries=500");

        Task operations = OperateAsync();
        Task<int> writing = WriteAsync(until: operations);
        await Task.WhenAll(operations, writing);

        await RunAsync($"{Kcat} -b walrus-0.{Kubelet.ExternalDomain}:9094 -C -t orders -e | cmp - <(seq {await writing})");
    }

    private async Task OperateAsync()
    {
        string[] three = ["1 zone-0", "2 zone-1", "3 zone-2"];
        foreach (int ordinal in (int[])[2, 1, 0])
        {
            (await Pods.DeleteAsync(ordinal)).ShouldBe(0);
            await Pods.StartAsync(ordinal);
        }

        // The first pod bootstrapped the cluster, and must not bootstrap another one.
        await WaitForNodesAsync(three);
        await Pods.DeleteAsync(0);
        Pods.DeleteVolume(0);
        Finished degraded = await _api.TryRunAsync("helm", "upgrade", "walrus", ChartTests.Chart, "--reuse-values");
        degraded.ExitCode.ShouldBe(1);
        degraded.Errors.ShouldMention("walrus-0 is not ready");
        await UpgradeAsync("upgradeWhileDegraded=true");
        await Pods.StartAsync(0);
        await WaitForNodesAsync(three);

        await UpgradeAsync("replicas=4,upgradeWhileDegraded=false");
        await Pods.StartAsync(3);
        await WaitForNodesAsync([.. three, "4 zone-0"]);

        await RunAsync($"{Cli} {OnFirstPod} node remove 4");
        await UpgradeAsync("replicas=3");
        await Pods.DeleteAsync(3, exitsByItself: true);
        Pods.DeleteVolume(3);
        await WaitForNodesAsync(three);

        await UpgradeAsync("replicas=4,nodeIds.3=104");
        await Pods.StartAsync(3);
        await WaitForNodesAsync([.. three, "104 zone-0"]);
    }

    /// <summary>Produces consecutive numbers, and returns the last one.</summary>
    private async Task<int> WriteAsync(Task until)
    {
        int count = 0;
        for (; !until.IsCompleted; count += 100)
        {
            await RunAsync($"seq {count + 1} {count + 100} | {Kcat} -b {Kubelet.Service}:8080 -P -E -t orders -X enable.idempotence=true");
        }

        return count;
    }

    private async Task CheckEndpointsAsync()
    {
        JsonNode scrape = (await _api.GetAsync("servicemonitor/walrus"))["spec"]!["endpoints"]![0]!;
        (await RunAsync($"{Curl} {scrape["scheme"]}://{scrape["tlsConfig"]!["serverName"]}:8081{scrape["path"]}"))
            .ShouldContain("walrus_node_ready");
        (await RunAsync($"{Curl} https://{Kubelet.Service}:8081/subjects")).ShouldBe("[]");
        (await RunAsync($"curl -s --cacert /files/ca.crt https://{Kubelet.Service}:8081/subjects")).ShouldContain("401");
        (await RunAsync($"{Kcat} -b walrus-0.{Kubelet.ExternalDomain}:9094 -L")).ShouldContain($"walrus-2.{Kubelet.ExternalDomain}:9094");
        await RunAsync($"for host in {Kubelet.ServiceNames}; do {Curl} https://$host:8081/subjects; {Kcat} -b $host:8080 -L; done");

        // The client's pod has the CA at another path.
        string notes = await _api.RunAsync("helm", "get", "notes", "walrus");
        string firstCommand = notes.Split('\n').Single(static line => line.Contains(" exec ", StringComparison.Ordinal)).Split(" -- ")[1];
        await RunAsync($"WALRUS_PASSWORD={Password} {firstCommand.Replace("/etc/walrus/tls", "/files", StringComparison.Ordinal)}");
    }

    private async Task StartAsync()
    {
        Assert.SkipUnless(ApiServer.IsInstalled, ChartTests.NotInstalled);
        _network = NodeNetwork.TryCreate(nodes: 10, out string reason);
        Assert.SkipWhen(_network is null, reason);
        _kubelet = new Kubelet(_api, _network);
        await _api.StartAsync();
    }

    private async Task CreateSecretsAsync()
    {
        await WalrusCli.RunAsync(
            "certs", "new", Files, "--node", $"1={NamesInTheManual()},walrus-node-4,walrus-node-104,*.{Kubelet.ExternalDomain}");
        await CreateAsync("tls", $"--from-file=tls.crt={Files}/node-1/node.crt,tls.key={Files}/node-1/node.key,{Files}/ca.crt");
        await CreateAsync("admin", $"--from-literal=admin-password={Password}");
        await CreateAsync("tier", "--from-literal=credentials=aws_access_key_id = test\naws_secret_access_key = test");

        Task CreateAsync(string name, string content) => _api.RunAsync("kubectl", "create", "secret", "generic", name, content);
    }

    /// <summary>The value that the manual's commands give the shell variable "names".</summary>
    private static string NamesInTheManual() => string.Concat(RepositoryFile.Read("docs/kubernetes.md").Split('\n')
        .Where(static line => line.StartsWith("names", StringComparison.Ordinal))
        .Select(static line => line.Split('\'')[1]));

    private Task<string> UpgradeAsync(string values) =>
        _api.RunAsync("helm", "upgrade", "walrus", ChartTests.Chart, "--reuse-values", "--set", values);

    /// <summary>Waits until the cluster is healthy, and has exactly the given live nodes and racks.</summary>
    private Task WaitForNodesAsync(params string[] expected)
    {
        Finished? status = null;
        return Wait.UntilAsync(HasNodesAsync, $"the nodes are {string.Join(", ", expected)}", () => $"{status}\n{Pods.Logs}");

        async Task<bool> HasNodesAsync()
        {
            status = await Pods.RunClientAsync(Files, $"{Cli} {OnFirstPod} cluster status --output json");
            return status.ExitCode == 0 && JsonNode.Parse(status.Output)!["nodes"]!.AsArray()
                .Where(static node => (bool)node!["is_live"]!)
                .Select(static node => $"{node!["id"]} {node["rack"]}").SequenceEqual(expected, StringComparer.Ordinal);
        }
    }

    private async Task<string> RunAsync(string script)
    {
        Finished run = await Pods.RunClientAsync(Files, script);
        run.ExitCode.ShouldBe(0, $"{script}\n{run}");
        return run.Output;
    }
}
