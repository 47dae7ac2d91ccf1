using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Soak;

internal enum Fault
{
    Kill,
    Pause,
    CutOff,
    SlowDisk,
    Wipe,
    Restart,
    Replace,
}

/// <summary>Five nodes in three zones, and their faults. Node 1 is never restarted, so that a leak has time to show.</summary>
internal sealed class SoakCluster(NodeNetwork network, SlowDisk slowDisk, SoakLog log) : IAsyncDisposable
{
    /// <summary>A replacement needs a new ID, and the network has addresses for this many.</summary>
    public const int NodesMax = 30;

    /// <summary>Only this node can be slowed, because <see cref="SlowDisk"/> disables io_uring.</summary>
    private const int SlowNode = 3;

    public static readonly TimeSpan OutageMax = TimeSpan.FromSeconds(25);

    private readonly TempDirectory _certificates = new();
    private TestCluster? _nodes;

    public TestCluster Nodes => _nodes ?? throw new InvalidOperationException("The cluster has not started.");

    public async Task<Site> StartAsync(string trustStore)
    {
        IEnumerable<string> names = Enumerable.Range(1, NodesMax)
            .SelectMany(node => (string[])["--node", $"{node}={network.ClientHostOf(node)},{network.PeerHostOf(node)}"]);
        await WalrusCli.RunAsync(["certs", "new", _certificates.Path, .. names]);
        File.Copy(_certificates.File("ca.crt"), trustStore, overwrite: true);
        _nodes = await TestCluster.StartAsync(5, node => Place(Site.Configure(node)));
        return new Site(Nodes);
    }

    /// <summary>Returns when the fault has ended and all replicas are complete again.</summary>
    public async Task InjectAsync(Fault fault, Random random, Site site)
    {
        IReadOnlyList<int> running = Nodes.Running;
        fault = fault == Fault.Replace && running[^1] == NodesMax ? Fault.Wipe : fault;
        int node = fault switch
        {
            Fault.SlowDisk => SlowNode,
            Fault.Replace => running[^2],
            Fault.Pause or Fault.CutOff => running[random.Next(running.Count)],
            _ => running[random.Next(1, running.Count)],
        };
        NodeProcess process = Nodes[node];
        TimeSpan start = log.Now;
        log.Note($"{fault}, node {node}");
        try
        {
            await ApplyAsync(fault, node, Task.Delay(OutageMax * random.NextDouble(), TimeProvider.System), site);
        }
        finally
        {
            log.Faults.Enqueue(new(fault, node, start, log.Now));
            await log.SaveAsync($"node-{node}-{process.Id}", process.Log);
        }

        await Nodes.StrongAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_nodes is not null)
        {
            await Task.WhenAll(_nodes.Running.Select(node => log.SaveAsync($"node-{node}-{_nodes[node].Id}", _nodes[node].Log)));
            await _nodes.DisposeAsync();
        }

        _certificates.Dispose();
    }

    private async Task ApplyAsync(Fault fault, int node, Task outage, Site site)
    {
        switch (fault)
        {
            case Fault.Pause:
                Nodes[node].Send(Signal.Stop);
                await outage;
                Nodes[node].Send(Signal.Continue);
                break;
            case Fault.CutOff:
                network.Cut(node);
                await outage;
                network.Heal(node);
                break;
            case Fault.SlowDisk:
                slowDisk.SetDelay(TimeSpan.FromSeconds(2));
                await outage;
                slowDisk.SetDelay(TimeSpan.Zero);
                break;
            case Fault.Restart:
                (await Nodes.StopAsync(node)).ShouldBe(0);
                await Nodes.RestartAsync(node);
                break;
            case Fault.Replace:
                await Nodes.AddAsync(Nodes.Running[^1] + 1);
                await site.RunCliAsync("node", "remove", $"{node}");
                await Nodes.KillAsync(node);
                Nodes.DeleteDirectory(node);
                break;
            default:
                await Nodes.KillAsync(node);
                if (fault == Fault.Wipe)
                {
                    Nodes.DeleteDirectory(node);
                }

                await outage;
                await Nodes.RestartAsync(node);
                break;
        }
    }

    private NodeSettings Place(NodeSettings node) => network.Place(node with
    {
        CaFile = _certificates.File("ca.crt"),
        Variables = node.NodeId == SlowNode ? node.Variables.Concat(slowDisk.Variables).ToDictionary() : node.Variables,
        Flags =
        [
            .. node.Flags, "--rack", $"zone-{node.NodeId % 3}", "--certs-dir", _certificates.File($"node-{node.NodeId}"),
            "--http-host", network.ClientHostOf(node.NodeId),
        ],
    });
}
