using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Walrus.Benchmarks.Kafka.Comparison.Faults;

/// <summary>Finds group IDs and transactional IDs that a given node coordinates. Confluent.Kafka does not expose FindCoordinator.</summary>
internal static class CoordinatorKeys
{
    public const byte Group = 0;
    public const byte Transaction = 1;
    private const int AttemptsMax = 500;

    // The positions in a successful FindCoordinator v1 response.
    private const int ErrorAt = 8;
    private const int NodeAt = 12;

    /// <summary>FindCoordinator v1, with correlation ID 0 and an empty client ID.</summary>
    private static readonly byte[] Header = [0, 10, 0, 1, 0, 0, 0, 0, 0, 0];

    public static async Task<string> FindAsync(IPEndPoint broker, byte kind, string prefix, int node, CancellationToken token)
    {
        using TcpClient connection = new();
        await connection.ConnectAsync(broker, token);
        for (int attempt = 0; attempt < AttemptsMax; attempt++)
        {
            string key = $"{prefix}-{attempt}";
            if (await FindCoordinatorAsync(connection.GetStream(), kind, key, token) == node)
            {
                return key;
            }
        }

        throw new InvalidOperationException($"Node {node} coordinates none of {AttemptsMax} keys before the fault.");
    }

    private static async Task<int?> FindCoordinatorAsync(Stream stream, byte kind, string key, CancellationToken token)
    {
        byte[] length = new byte[sizeof(int)];
        byte[] request = [.. length, .. Header, 0, (byte)key.Length, .. Encoding.ASCII.GetBytes(key), kind];
        BinaryPrimitives.WriteInt32BigEndian(request, request.Length - length.Length);
        await stream.WriteAsync(request, token);
        await stream.ReadExactlyAsync(length, token);
        byte[] response = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await stream.ReadExactlyAsync(response, token);
        return BinaryPrimitives.ReadInt16BigEndian(response.AsSpan(ErrorAt)) == 0
            ? BinaryPrimitives.ReadInt32BigEndian(response.AsSpan(NodeAt))
            : null;
    }
}
