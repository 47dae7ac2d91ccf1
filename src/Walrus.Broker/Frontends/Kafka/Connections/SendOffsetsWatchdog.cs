using System.Collections.Concurrent;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Connections;

/// <summary>
/// Releases librdkafka producers that hang in <c>send_offsets_to_transaction</c>. If Metadata no longer lists their cached group
/// coordinator, they look for the new one only when a connection opens or closes. One instance serves a node. Thread-safe.
/// </summary>
internal sealed class SendOffsetsWatchdog(TimeProvider time)
{
    public static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(3);

    /// <summary>The hang begins only when a silent coordinator leaves the broker list.</summary>
    public static readonly TimeSpan RepeatTime = TimeSpan.FromSeconds(30);

    private const int HostsMax = 1_000;

    private readonly ConcurrentDictionary<string, long> _stalledAt = new(StringComparer.Ordinal);

    private TimeProvider Time => time;

    private bool HasStalled(string host) => _stalledAt.TryGetValue(host, out long at) && time.GetElapsedTime(at) < RepeatTime;

    private void NoteStall(string host)
    {
        if (_stalledAt.Count >= HostsMax)
        {
            _stalledAt.Clear();
        }

        _stalledAt[host] = time.GetTimestamp();
    }

    /// <summary>
    /// Closes a connection that is idle after AddOffsetsToTxn. A producer that still hangs reconnects, but sends nothing that identifies
    /// it. So for a while, its host's connections that are idle after their handshake are closed too.
    /// </summary>
    internal sealed class Connection(SendOffsetsWatchdog node, string host, Action close) : IDisposable
    {
        private ITimer? _timer;
        private bool _isLibrdkafka;
        private bool _isNew = true;
        private volatile bool _hasAddedOffsets;

        public void Received(ApiKey key, object? request)
        {
            _isLibrdkafka |= request is ApiVersionsRequest versions && ClientSoftware.IsLibrdkafka(versions.Software);
            _isNew &= key is ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate or ApiKey.Metadata;
            _hasAddedOffsets = key == ApiKey.AddOffsetsToTxn;
            _timer?.Dispose();
            _timer = _isLibrdkafka && (_hasAddedOffsets || (_isNew && node.HasStalled(host)))
                ? node.Time.CreateTimer(_ => Expire(), state: null, IdleMax, Timeout.InfiniteTimeSpan)
                : null;
        }

        public void Dispose() => _timer?.Dispose();

        private void Expire()
        {
            if (_hasAddedOffsets)
            {
                node.NoteStall(host);
            }

            close();
        }
    }
}
