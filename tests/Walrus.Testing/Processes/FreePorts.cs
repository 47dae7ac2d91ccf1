using System.Net;
using System.Net.Sockets;

namespace Walrus.Testing.Processes;

/// <summary>
/// Ports that a node can keep across restarts. They are below the ephemeral range (ip_local_port_range, from 32768), so no outgoing
/// connection takes the port of a stopped node. Each test process has its own block, so no other test takes it either.
/// </summary>
public static class FreePorts
{
    private const int First = 12_000;
    private const int BlockPorts = 500;
    private const int Blocks = 40;

    private static readonly Lazy<PortBlock> Own = new(Take);

    /// <summary>Returns a port that has no listener, and is not among the last few hundred that this process has returned.</summary>
    public static int Next()
    {
        while (true)
        {
            int port = Own.Value.Next();
            try
            {
                using TcpListener probe = new(IPAddress.Loopback, port);
                probe.Start();
                return port;
            }
            catch (SocketException)
            {
                // The port is in use.
            }
        }
    }

    /// <summary>Locks a block's file. The lock ends with the process, and the empty file stays for later processes.</summary>
    private static PortBlock Take()
    {
        string folder = Path.Combine(Path.GetTempPath(), "walrus-ports");
        Directory.CreateDirectory(folder);
        for (int block = 0; block < Blocks; block++)
        {
            try
            {
                FileStream file = new(
                    Path.Combine(folder, $"{First + (block * BlockPorts)}"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
                return new PortBlock(First + (block * BlockPorts), BlockPorts, file);
            }
            catch (IOException)
            {
                // Another process has this block.
            }
        }

        throw new InvalidOperationException($"All {Blocks} blocks of ports are taken ({folder}): too many test processes are running.");
    }
}
