using System.ComponentModel;
using System.Diagnostics;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Clusters;

/// <summary>
/// A network namespace for each node, with two links: one to a switch that joins the nodes, and one to the tests. A node that is taken off
/// the switch loses its packets silently, while its clients still reach it. Linux, as root.
/// </summary>
internal sealed class NodeNetwork : IDisposable
{
    // Of 198.18.0.0/15, which is set aside for tests (RFC 2544). Chosen by chance, so that runs on one machine do not meet.
    private readonly int _subnet = Random.Shared.Next(512);
    private readonly List<string> _namespaces = [];

    private NodeNetwork()
    {
    }

    private string Switch => $"walrus{_subnet}-switch";

    /// <summary>Null, with the reason, where this is not possible (the caller skips its test).</summary>
    public static NodeNetwork? TryCreate(int nodes, out string reason)
    {
        reason = "network namespaces need Linux and root";
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
        {
            return null;
        }

        NodeNetwork network = new();
        try
        {
            network.Build(nodes);
            return network;
        }
        catch (Exception refused) when (refused is InvalidOperationException or Win32Exception)
        {
            network.Dispose();
            reason = refused.Message;
            return null;
        }
    }

    /// <summary>Puts a node into its namespace.</summary>
    public NodeSettings Place(NodeSettings settings) => settings with
    {
        Namespace = NameOf(settings.NodeId),
        ClientHost = ClientHostOf(settings.NodeId),
        Flags = [.. settings.Flags, "--raft-host", PeerHostOf(settings.NodeId)],
    };

    /// <summary>The name of a node's namespace.</summary>
    public string NameOf(int node) => $"walrus{_subnet}-{node}";

    /// <summary>The address at which the tests reach a node.</summary>
    public string ClientHostOf(int node) => Address((4 * node) + 2);

    /// <summary>A node's address on the switch.</summary>
    public string PeerHostOf(int node) => Address(128 + node);

    /// <summary>Takes a node off the switch.</summary>
    public void Cut(int node) => Ip($"-n {Switch} link set port{node} nomaster");

    /// <summary>Puts it back.</summary>
    public void Heal(int node) => Ip($"-n {Switch} link set port{node} master switch");

    /// <summary>Removes the namespaces, and their links with them.</summary>
    public void Dispose() => _namespaces.ForEach(name => Ip($"netns delete {name}"));

    private static void Ip(string arguments)
    {
        ProcessTextOutput result = Process.RunAndCaptureText("ip", arguments.Split(' '));
        if (result.ExitStatus.ExitCode != 0)
        {
            throw new InvalidOperationException($"ip {arguments}: {result.StandardError}");
        }
    }

    private string Address(int last) => $"198.{18 + (_subnet / 256)}.{_subnet % 256}.{last}";

    private void Add(string name)
    {
        Ip($"netns add {name}");
        _namespaces.Add(name);
    }

    private void Build(int nodes)
    {
        Add(Switch);
        Ip($"-n {Switch} link add name switch up type bridge");
        for (int node = 1; node <= nodes; node++)
        {
            string name = NameOf(node);
            Add(name);
            Ip($"link add name {name} up type veth peer name clients netns {name}");
            Ip($"address add {Address((4 * node) + 1)}/30 dev {name}");
            Ip($"-n {name} address add {Address((4 * node) + 2)}/30 dev clients");
            Ip($"-n {Switch} link add name port{node} up type veth peer name nodes netns {name}");
            Ip($"-n {name} address add {Address(128 + node)}/25 dev nodes");
            foreach (string link in (string[])["lo", "clients", "nodes"])
            {
                Ip($"-n {name} link set {link} up");
            }

            Heal(node);
        }
    }
}
