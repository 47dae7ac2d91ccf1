using System.Runtime.InteropServices;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kubernetes;

/// <summary>
/// Runs a command as a container runtime would: as another user, in a network namespace, and with a read-only root that has only the
/// system's programs, this build and the given mounts. Host names resolve only through a mounted /etc/hosts.
/// </summary>
internal sealed class Container(string network, int user, int? group = null)
{
    public Dictionary<string, string> Environment { get; } = new(StringComparer.Ordinal)
    {
        ["PATH"] = "/opt/walrus:/opt/walrus-cli:/usr/bin",
        ["DOTNET_ROOT"] = "/opt/dotnet",
        ["DOTNET_TieredPGO"] = "0",
    };

    /// <summary>The source of each mount point.</summary>
    public Dictionary<string, string> Mounts { get; } = new(StringComparer.Ordinal)
    {
        ["/opt/walrus"] = Path.GetDirectoryName(BuiltProgram.PathOf("src/Walrus.Node", "walrus"))!,
        ["/opt/walrus-cli"] = Path.GetDirectoryName(BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"))!,
        ["/opt/dotnet"] = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory()),
    };

    /// <param name="root">An empty directory. The mounts on it are private to the process.</param>
    /// <param name="command">Becomes the returned process, so it receives the signals.</param>
    public ChildProcess Start(string root, IEnumerable<string> command)
    {
        string script = $$"""
            mount -t tmpfs -o mode=755 root '{{root}}' && cd '{{root}}'
            mkdir etc && touch etc/hosts && echo 'hosts: files' >etc/nsswitch.conf && echo 'multi on' >etc/host.conf
            for path in /usr /lib /lib64 /dev /proc; do mount --mkdir --rbind $path .$path; done
            {{string.Join('\n', Mounts.Select(static mount => $"mount --mkdir --bind '{mount.Value}' '.{mount.Key}'"))}}
            mount -o remount,ro .
            exec chroot --userspec {{user}}:{{group ?? user}} . env -i "$@"
            """;
        return ChildProcess.Start(
            "ip",
            [
                "netns", "exec", network, "unshare", "--mount", "sh", "-ec", script, "sh",
                .. Environment.Select(static variable => $"{variable.Key}={variable.Value}"), .. command,
            ],
            root);
    }
}
