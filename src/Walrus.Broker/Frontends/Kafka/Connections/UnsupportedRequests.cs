using System.Buffers.Binary;
using Microsoft.Extensions.Logging;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Connections;

/// <summary>Logs each unsupported request once per client host, because clients reconnect and repeat it. Thread-safe.</summary>
internal sealed partial class UnsupportedRequests(ILogger log)
{
    private const int RememberedMax = 10_000;

    private readonly HashSet<(string Client, short Key, short Version)> _logged = [];

    public void Report(string client, ReadOnlySpan<byte> request)
    {
        (short key, short version) = request.Length < 2 * sizeof(short)
            ? ((short)-1, (short)-1)
            : (BinaryPrimitives.ReadInt16BigEndian(request), BinaryPrimitives.ReadInt16BigEndian(request[sizeof(short)..]));
        lock (_logged)
        {
            if (_logged.Count >= RememberedMax)
            {
                _logged.Clear();
            }

            if (!_logged.Add((client, key, version)))
            {
                return;
            }
        }

        LogUnsupported(log, client, MissingApis.NameOf(key), key, version);
    }

    [LoggerMessage(
        1601,
        LogLevel.Warning,
        "A Kafka client at {Client} sent the unsupported request {Name} (key {Key}, version {Version}); the connection is closed. "
            + "Configure clients that skip ApiVersions for Kafka 2.8 or older")]
    private static partial void LogUnsupported(ILogger logger, string client, string name, short key, short version);
}
