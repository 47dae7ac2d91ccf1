using System.ComponentModel;
using System.Globalization;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Walrus.Peers;

/// <summary>
/// Reserves file descriptors for the store and the runtime, which crash without them. The OS assigns the lowest free descriptor, so a new
/// socket's number shows how many are in use.
/// </summary>
/// <param name="max">The process's limit, <c>ulimit -n</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class FileDescriptors(int max)
{
    /// <summary>File descriptors reserved for storage, peers and the runtime. At most an eighth of the process limit.</summary>
    private const int DescriptorsKept = 256;

    private const string LimitLine = "Max open files";

    /// <summary>Reads this process's limit. It is unlimited on systems without <c>/proc</c>.</summary>
    public static FileDescriptors OfThisProcess()
    {
        const string Path = "/proc/self/limits";
        return new FileDescriptors(File.Exists(Path) ? Parse(File.ReadAllText(Path)) : int.MaxValue);
    }

    /// <summary>The process's limit.</summary>
    public int Max => max;

    /// <summary>The number of descriptors that client connections must not use.</summary>
    public int Reserved { get; } = Math.Min(DescriptorsKept, max / 8);

    /// <summary>
    /// Whether the connection can be served without using the file descriptors reserved for storage and the runtime. Always true for a
    /// connection without a socket.
    /// </summary>
    public bool HasRoomFor(ConnectionContext connection) =>
        connection.Features.Get<IConnectionSocketFeature>() is not { Socket: { } socket } || !IsAbove(socket, max - Reserved);

    /// <summary>Whether descriptors are so scarce that the connection must be closed without an error response.</summary>
    internal bool IsNearlyOut(Socket accepted) => IsAbove(accepted, max - (Reserved / 2));

    /// <summary>The soft limit in the text of <c>/proc/self/limits</c>.</summary>
    internal static int Parse(string limits)
    {
        string? line = limits.Split('\n').FirstOrDefault(line => line.StartsWith(LimitLine, StringComparison.Ordinal));
        string? soft = line?[LimitLine.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries).FirstOrDefault();
        return int.TryParse(soft, NumberStyles.None, CultureInfo.InvariantCulture, out int max) ? max : int.MaxValue;
    }

    private static bool IsAbove(Socket socket, int bound)
    {
        try
        {
            return !OperatingSystem.IsWindows() && socket.SafeHandle.DangerousGetHandle() >= bound;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }
}
