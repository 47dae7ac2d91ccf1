using System.Text;
using System.Text.Json.Nodes;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kubernetes;

/// <summary>
/// Stands in for the StatefulSet controller, the scheduler, the kubelet and DNS. Runs the pods of the release "walrus" with the command,
/// environment, volumes and probes that the API server returns. Every start gets a new address.
/// </summary>
internal sealed class Kubelet(ApiServer api, NodeNetwork network) : IAsyncDisposable
{
    public const string Domain = $"walrus-nodes.{ApiServer.Namespace}.svc";
    public const string Service = $"walrus.{ApiServer.Namespace}.svc";
    public const string ServiceNames = $"walrus walrus.{ApiServer.Namespace} {Service} {Service}.cluster.local";
    public const string ExternalDomain = "example.test";

    private const int ClientSlot = 1;
    private const int ClientUser = 61234;

    private readonly TempDirectory _folder = new();
    private readonly Dictionary<int, Pod> _pods = [];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private int _lastSlot = ClientSlot;

    public string Logs => string.Join('\n', _pods.Select(static pod => $"walrus-{pod.Key}:\n{pod.Value.Process.Errors.Text}"));

    /// <summary>Starts pods in parallel, and waits until their probes pass.</summary>
    public async Task StartAsync(params int[] ordinals)
    {
        foreach (int ordinal in ordinals)
        {
            JsonNode pod = await ScheduleAsync(ordinal);
            PublishNames();
            _pods.Add(ordinal, await RunAsync(pod, ++_lastSlot));
        }

        PublishNames();
        foreach (int ordinal in ordinals)
        {
            await Wait.UntilAsync(() => ProbeAsync(_pods[ordinal], "readinessProbe"), $"pod {ordinal} is ready", () => Logs);
            (await ProbeAsync(_pods[ordinal], "livenessProbe")).ShouldBeTrue();
            await api.RunAsync("kubectl", "patch", "pod", $"walrus-{ordinal}", "--subresource=status",
                "--patch=status: {conditions: [{type: Ready, status: 'True'}]}");
        }
    }

    /// <summary>Deletes a pod, and returns its exit code. Its address then drops all packets.</summary>
    public async Task<int> DeleteAsync(int ordinal, bool exitsByItself = false)
    {
        Pod pod = _pods[ordinal];
        if (!exitsByItself)
        {
            pod.Process.Send(Signal.Terminate);
        }

        int exitCode = await pod.Process.WaitForExitAsync();
        await pod.Process.DisposeAsync();
        _pods.Remove(ordinal);
        network.Cut(pod.Slot);
        PublishNames();
        await api.RunAsync("kubectl", "delete", "pod", $"walrus-{ordinal}", "--force");
        return exitCode;
    }

    public void DeleteVolume(int ordinal) => Directory.Delete(_folder.File($"data-walrus-{ordinal}"), recursive: true);

    /// <summary>Runs a script in a pod of its own, which has <paramref name="files"/> at /files.</summary>
    public async Task<Finished> RunClientAsync(string files, string script)
    {
        Container container = new(network.NameOf(ClientSlot), ClientUser) { Mounts = { ["/files"] = files } };
        await using ChildProcess process = Start(container, ["bash", "-eo", "pipefail", "-c", script]);
        return await process.FinishAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Pod pod in _pods.Values)
        {
            await pod.Process.DisposeAsync();
        }

        _http.Dispose();
        _folder.Dispose();
    }

    private static IEnumerable<JsonNode> Items(JsonNode? array) => array?.AsArray().OfType<JsonNode>() ?? [];

    private static JsonNode? Named(JsonNode? array, JsonNode? name) => Items(array).SingleOrDefault(item => $"{item["name"]}" == $"{name}");

    /// <summary>Creates a pod and binds it to a machine. The API server then adds the machine's zone label.</summary>
    private async Task<JsonNode> ScheduleAsync(int ordinal)
    {
        string name = $"walrus-{ordinal}";
        JsonNode pod = (await api.GetAsync("statefulset/walrus"))["spec"]!["template"]!;
        (pod["apiVersion"], pod["kind"], pod["metadata"]!["name"]) = ("v1", "Pod", name);
        pod["spec"]!["volumes"] ??= new JsonArray();
        pod["spec"]!["volumes"]!.AsArray()
            .Add(JsonNode.Parse($$"""{"name": "data", "persistentVolumeClaim": {"claimName": "data-{{name}}"} }"""));
        string zone = $"topology.kubernetes.io/zone: zone-{ordinal % 3}";
        await api.SendAsync($$"""{apiVersion: v1, kind: Node, metadata: {name: {{name}}, labels: { {{zone}} } } }""", "apply");
        await api.SendAsync(pod.ToJsonString(), "create");
        await File.WriteAllTextAsync(_folder.File("binding"), $$"""
            {"apiVersion": "v1", "kind": "Binding", "metadata": {"name": "{{name}}"}, "target": {"kind": "Node", "name": "{{name}}"} }
            """);
        await api.RunAsync(
            "kubectl", "create", "--raw", $"/api/v1/namespaces/{ApiServer.Namespace}/pods/{name}/binding", "-f", _folder.File("binding"));
        return await api.GetAsync($"pod/{name}");
    }

    private async Task<Pod> RunAsync(JsonNode pod, int slot)
    {
        JsonNode spec = Items(pod["spec"]!["containers"]).Single();
        Container container = new(network.NameOf(slot), (int)pod["spec"]!["securityContext"]!["runAsUser"]!);
        foreach (JsonNode variable in Items(spec["env"]))
        {
            if (await ResolveAsync(pod["metadata"]!, variable) is { } value)
            {
                container.Environment[$"{variable["name"]}"] = value;
            }
        }

        foreach (JsonNode mount in Items(spec["volumeMounts"]))
        {
            container.Mounts[$"{mount["mountPath"]}"] = await CreateVolumeAsync(Named(pod["spec"]!["volumes"], mount["name"])!);
        }

        IEnumerable<string> command = Items(spec["command"]).Concat(Items(spec["args"])).Select(word => container.Environment.Aggregate(
            $"{word}", static (text, variable) => text.Replace($"$({variable.Key})", variable.Value, StringComparison.Ordinal)));
        return new Pod(spec, slot, Start(container, command));
    }

    private ChildProcess Start(Container container, IEnumerable<string> command)
    {
        container.Mounts["/etc/hosts"] = _folder.File("hosts");
        return container.Start(Directory.CreateDirectory(_folder.File("root")).FullName, command);
    }

    private async Task<string?> ResolveAsync(JsonNode metadata, JsonNode variable) =>
        variable["valueFrom"]?["secretKeyRef"] is { } secret
            ? (bool?)secret["optional"] == true ? null : await ReadSecretAsync(secret["name"], secret["key"])
            : $"{variable["valueFrom"]?["fieldRef"]!["fieldPath"]}".Split('\'') switch
            {
                ["metadata.labels[", var label, "]"] => $"{metadata["labels"]![label]}",
                [['m', ..] path] => $"{metadata[path["metadata.".Length..]]}",
                _ => $"{variable["value"]}",
            };

    private async Task<string> ReadSecretAsync(JsonNode? name, JsonNode? key) =>
        Encoding.UTF8.GetString(Convert.FromBase64String((string)(await api.GetAsync($"secret/{name}"))["data"]![$"{key}"]!));

    /// <summary>As in Kubernetes, the pod can write to the volume, but root owns it.</summary>
    private async Task<string> CreateVolumeAsync(JsonNode volume)
    {
        string path = _folder.File((string?)volume["persistentVolumeClaim"]?["claimName"] ?? Path.GetRandomFileName());
        Directory.CreateDirectory(path).UnixFileMode = (UnixFileMode)0b111_111_111;
        foreach (JsonNode item in Items(volume["secret"]?["items"]))
        {
            string content = await ReadSecretAsync(volume["secret"]!["secretName"], item["key"]);
            await File.WriteAllTextAsync(Path.Combine(path, $"{item["path"]}"), content);
        }

        return path;
    }

    /// <summary>Overwrites the file in place, because running pods have it mounted.</summary>
    private void PublishNames()
    {
        IEnumerable<string> lines = _pods.Select(pod =>
            $"{network.PeerHostOf(pod.Value.Slot)} walrus-{pod.Key}.{Domain} walrus-{pod.Key}.{ExternalDomain} {ServiceNames}\n");
        using FileStream hosts = File.OpenWrite(_folder.File("hosts"));
        hosts.Write(Encoding.ASCII.GetBytes(string.Concat(lines).PadRight(2048, '\n')));
    }

    private async Task<bool> ProbeAsync(Pod pod, string probe)
    {
        pod.Process.Errors.Ended.IsCompleted.ShouldBeFalse(pod.Process.Errors.Text);
        JsonNode request = pod.Spec[probe]!["httpGet"]!;
        JsonNode port = Named(pod.Spec["ports"], request["port"])!["containerPort"]!;
        try
        {
            using HttpResponseMessage response =
                await _http.GetAsync(new Uri($"{request["scheme"]}://{network.ClientHostOf(pod.Slot)}:{port}{request["path"]}"));
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private sealed record Pod(JsonNode Spec, int Slot, ChildProcess Process);
}
