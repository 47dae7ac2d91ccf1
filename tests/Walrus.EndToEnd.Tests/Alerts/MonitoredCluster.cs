using System.Security.Cryptography.X509Certificates;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Soak;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Alerts;

/// <summary>Three nodes with TLS, logins and an object store. Node 2's disk can be slowed, and node 3's can be shrunk.</summary>
internal sealed class MonitoredCluster(TempMount volume, TempMount thirdVolume, SlowDisk secondDisk) : IAsyncDisposable
{
    public const string Password = Site.Password;
    public const int ConnectionsMax = 200;

    /// <summary>More than the threshold of WalrusDiskNearlyFull. A tmpfs takes memory only for its files.</summary>
    public const string VolumeSize = "size=8g";

    private readonly TempDirectory _certificates = new();
    private TestCluster? _nodes;

    public TestCluster Nodes => _nodes ?? throw new InvalidOperationException("The cluster has not started.");

    public Site Site { get => field ?? throw new InvalidOperationException("The cluster has not started."); private set; }

    public TempMount ThirdVolume => thirdVolume;

    public SlowDisk SecondDisk => secondDisk;

    public string CaFile => _certificates.File("ca.crt");

    public string Tier => Path.Combine(Nodes.Folder, "tier");

    /// <summary>The nodes' HTTP addresses, which are their labels in Prometheus.</summary>
    public string[] Instances => [.. Enumerable.Range(1, 3).Select(node => $"127.0.0.1:{Nodes.SettingsOf(node).HttpPort}")];

    public async Task StartAsync()
    {
        await WalrusCli.RunAsync(
            "certs", "new", _certificates.Path, "--node", "1=127.0.0.1", "--node", "2=127.0.0.1", "--node", "3=127.0.0.1");
        _nodes = await TestCluster.StartAsync(3, node => Configure(Site.Configure(node)));
        Site = new Site(Nodes);
        await Site.CreateUserAsync();
        await RunAsync("users create prometheus --new-password-file password", "grants add prometheus describe --on cluster");
    }

    public string CaFileOf(int node) => _certificates.File($"node-{node}/ca.crt");

    /// <summary>Runs commands of walrus-cli in order. Each must succeed.</summary>
    public async Task RunAsync(params string[] commands)
    {
        foreach (string command in commands)
        {
            await Site.RunCliAsync(command.Split(' '));
        }
    }

    public async Task<Protocol.ClusterDocument> StatusAsync()
    {
        await using WalrusClient client = Nodes[Nodes.Running[0]].Connect();
        return await client.ClusterAsync();
    }

    /// <summary>Returns the status code and the body.</summary>
    public async Task<string> GetAsync(string instance, string path)
    {
        X509ChainPolicy trust = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(CaFile);
        using SocketsHttpHandler handler = new() { SslOptions = { CertificateChainPolicy = trust } };
        using HttpClient http = new(handler);
        using HttpResponseMessage response = await http.GetAsync(new Uri($"https://{instance}{path}"));
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }

    public async ValueTask DisposeAsync()
    {
        await (_nodes?.DisposeAsync() ?? default);
        _certificates.Dispose();
    }

    private NodeSettings Configure(NodeSettings node) => node with
    {
        DataDirectory = Path.Combine(node.NodeId == 3 ? thirdVolume.Path : volume.Path, $"node-{node.NodeId}"),
        JournalFileBytes = 4 << 20,
        CaFile = CaFile,
        Variables = new Dictionary<string, string>(node.NodeId == 2 ? node.Variables.Concat(secondDisk.Variables) : node.Variables)
        {
            ["Logging__LogLevel__Walrus.Audit"] = "Warning", // One incident's grants would fill the captured log.
        },
        Flags = [.. node.Flags, "--certs-dir", _certificates.File($"node-{node.NodeId}"), "--max-connections", $"{ConnectionsMax}"],
    };
}
