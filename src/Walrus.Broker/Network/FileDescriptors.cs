using System.Globalization;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Walrus.Broker.Network;

/// <summary>
/// Keeps connections from taking the last file descriptors of the process, without which the store and the runtime itself end. The system gives out the lowest
/// free number, so a connection's own number says how many are taken. (The runtime has raised the soft limit to the hard one by the time that this is asked.)
/// </summary>
/// <param name="max">The process's limit, <c>ulimit -n</c>.</param>
internal sealed class FileDescriptors(int max)
{
    private const string LimitLine = "Max open files";

    /// <summary>The limit of this process; none where the system does not tell.</summary>
    public static FileDescriptors OfThisProcess()
    {
        const string Path = "/proc/self/limits";
        return new FileDescriptors(File.Exists(Path) ? Parse(File.ReadAllText(Path)) : int.MaxValue);
    }

    /// <summary>The process's limit.</summary>
    public int Max => max;

    /// <summary>How many stay free of clients, for the store's files, the other nodes and the runtime.</summary>
    public int Kept { get; } = Math.Min(Limits.DescriptorsKept, max / 8);

    /// <summary>Whether a connection may stay. One without a socket, as in tests, may.</summary>
    public bool HasRoomFor(ConnectionContext connection) => !IsAbove(connection, max - Kept);

    /// <summary>Whether there is no time left even for a refusal in words.</summary>
    public bool IsNearlyOut(ConnectionContext connection) => IsAbove(connection, max - (Kept / 2));

    /// <summary>The soft limit in the text of <c>/proc/self/limits</c>.</summary>
    internal static int Parse(string limits)
    {
        string? line = limits.Split('\n').FirstOrDefault(line => line.StartsWith(LimitLine, StringComparison.Ordinal));
        string? soft = line?[LimitLine.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries).FirstOrDefault();
        return int.TryParse(soft, NumberStyles.None, CultureInfo.InvariantCulture, out int max) ? max : int.MaxValue;
    }

    private static bool IsAbove(ConnectionContext connection, int bound)
    {
        try
        {
            return !OperatingSystem.IsWindows()
                && connection.Features.Get<IConnectionSocketFeature>() is { Socket: { } socket }
                && socket.SafeHandle.DangerousGetHandle() >= bound;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }
}
