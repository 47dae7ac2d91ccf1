using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kubernetes;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Containers;

/// <summary>Stands in for Docker: runs the image's commands as processes, with a read-only root and a network namespace each.</summary>
internal sealed class Engine : IAsyncDisposable
{
    /// <summary>The namespace of the published ports. It cannot resolve the names of containers.</summary>
    public const string Host = "host";

    private readonly TempDirectory _folder = new();
    private readonly Dictionary<string, Container> _containers = [];
    private readonly Dictionary<string, ChildProcess> _nodes = [];
    private readonly List<ChildProcess> _processes = [];
    private readonly NodeNetwork _network;
    private readonly string[] _names;

    private Engine(NodeNetwork network, string[] names)
    {
        (_network, _names) = (network, names);
        File.WriteAllLines(_folder.File("hosts"), names.Select(name => $"{AddressOf(name)} {name}"));
    }

    /// <summary>Creates a network for the named containers, or skips the test.</summary>
    public static Engine For(params string[] names)
    {
        NodeNetwork? network = NodeNetwork.TryCreate(names.Length, out string reason);
        Assert.SkipWhen(network is null, reason);
        return new Engine(network, names);
    }

    public string AddressOf(string name) => _network.PeerHostOf(Array.IndexOf(_names, name) + 1);

    /// <summary>Creates a directory that belongs to root.</summary>
    public string CreateDirectory(string mode)
    {
        DirectoryInfo directory = Directory.CreateDirectory(_folder.File(Path.GetRandomFileName()));
        directory.UnixFileMode = (UnixFileMode)Convert.ToInt32(mode, 8);
        return directory.FullName;
    }

    /// <summary>Creates or replaces a container, with a new volume. As with <c>--user</c>, an arbitrary user is in group 0.</summary>
    public async Task<Container> CreateAsync(string name, int? user = null, params IEnumerable<string> variables)
    {
        string volume = _folder.File(Path.GetRandomFileName());
        await using ChildProcess install = ChildProcess.Start("sh", ["-c", Image.CreateData(volume)], _folder.Path);
        (await install.WaitForExitAsync()).ShouldBe(0);
        Container container = new(_network.NameOf(Array.IndexOf(_names, name) + 1), user ?? Image.User, user is null ? null : 0)
        {
            Mounts = { ["/data"] = volume, ["/dev/shm"] = CreateDirectory("1777"), ["/opt/eng"] = RepositoryFile.PathOf("eng") },
            Environment = { ["WALRUS_JOURNAL_FILE_BYTES"] = "4194304", ["DOTNET_EnableWriteXorExecute"] = "0" },
        };
        foreach (string[] pair in Image.Variables.Concat(variables).Select(static variable => variable.Split('=', 2)))
        {
            container.Environment[pair[0]] = pair[1];
        }

        if (name != Host)
        {
            container.Mounts["/etc/hosts"] = _folder.File("hosts");
        }

        return _containers[name] = container;
    }

    public ChildProcess Start(string name, params IEnumerable<string> arguments) =>
        _nodes[name] = Spawn(name, [.. Image.EntryPoint, .. arguments]);

    /// <summary>Forwards <c>ADDRESS:PORT:TARGET</c> from the host, like Docker's userland proxy.</summary>
    public Task PublishAsync(string name, string mapping)
    {
        string[] parts = mapping.Split(':');
        return Spawn(Host, ["socat", "-d", "-d", $"TCP-LISTEN:{parts[1]},bind={parts[0]},fork", $"TCP:{AddressOf(name)}:{parts[2]}"])
            .Errors.FindAsync(static line => line.Contains("listening on", StringComparison.Ordinal));
    }

    public Task<Finished> CheckHealthAsync(string name) => Spawn(name, Image.HealthCheck).FinishAsync();

    public async Task WaitUntilHealthyAsync(string name)
    {
        await _nodes[name].Output.FindAsync(static line => line.StartsWith("walrus ready", StringComparison.Ordinal));
        await Wait.UntilAsync(
            async () => (await CheckHealthAsync(name)).ExitCode == 0, $"{name} is healthy", () => _nodes[name].Errors.Text);
    }

    public async Task StopAsync(string name)
    {
        _nodes[name].Send(Signal.Terminate);
        (await _nodes[name].WaitForExitAsync()).ShouldBe(0);
    }

    public Task<Finished> TryExecAsync(string name, string script) => Spawn(name, ["bash", "-eo", "pipefail", "-c", script]).FinishAsync();

    public async Task<string> ExecAsync(string name, string script)
    {
        Finished run = await TryExecAsync(name, script);
        run.ExitCode.ShouldBe(0, $"{script}\n{run}");
        return run.Output;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess process in _processes)
        {
            await process.DisposeAsync();
        }

        _network.Dispose();
        _folder.Dispose();
    }

    private ChildProcess Spawn(string name, IEnumerable<string> command)
    {
        _processes.Add(_containers[name].Start(Directory.CreateDirectory(_folder.File("root")).FullName, command));
        return _processes[^1];
    }
}
