using System.Collections.Frozen;
using System.Diagnostics.Metrics;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Telemetry;

/// <summary>Records connection and request metrics without allocating.</summary>
internal sealed class ConnectionProbe
{
    private static readonly object[] CommandTags =
        [.. Enum.GetValues<RequestKind>().Select(kind => (object)kind.ToString().ToUpperInvariant())];
    private static readonly FrozenDictionary<ApiKey, object> KafkaTags =
        Enum.GetValues<ApiKey>().ToFrozenDictionary(key => key, key => (object)$"kafka.{key}");
    private static readonly object[] OutcomeTags = ["ok", "empty", "error"];

    private readonly UpDownCounter<long> _active;
    private readonly Counter<long> _opened;
    private readonly Counter<long> _rejected;
    private readonly Counter<long> _failed;
    private readonly Counter<long> _requests;
    private readonly Histogram<double> _duration;
    private readonly Counter<long> _received;
    private readonly Counter<long> _sent;
    private readonly Counter<long> _protocolErrors;

    public ConnectionProbe(Meter meter)
    {
        _active = meter.CreateUpDownCounter<long>("walrus.node.connections.active", "{connections}", "Client connections open now.");
        _opened = meter.CreateCounter<long>("walrus.node.connections.opened", "{connections}", "Client connections accepted.");
        _rejected = meter.CreateCounter<long>(
            "walrus.node.connections.refused", "{connections}", "Client connections rejected because of the connection limit.");
        _failed = meter.CreateCounter<long>(
            "walrus.node.connections.failed",
            "{connections}",
            "Client connections closed by an unexpected exception; each indicates a bug.");
        _requests = meter.CreateCounter<long>("walrus.node.requests", "{requests}", "Requests completed, by command and outcome.");
        _duration = meter.CreateHistogram<double>(
            "walrus.node.request.duration", "s", "Time from the start of a request until its response is ready to send, by command.");
        _received = meter.CreateCounter<long>("walrus.node.received", "By", "Bytes received from clients.");
        _sent = meter.CreateCounter<long>("walrus.node.sent", "By", "Bytes sent to clients.");
        _protocolErrors = meter.CreateCounter<long>(
            "walrus.node.protocol.errors", "{errors}", "Native protocol errors by kind: invalid frame lengths and stalled requests.");
    }

    /// <summary>The latency of produce requests of both protocols, for the console.</summary>
    public LatencyBuckets Produce { get; } = new();

    public void Opened()
    {
        _active.Add(1);
        _opened.Add(1);
    }

    public void Closed() => _active.Add(-1);

    public void Rejected() => _rejected.Add(1);

    public void Failed() => _failed.Add(1);

    public void BytesReceived(long bytes) => _received.Add(bytes);

    public void BytesSent(long bytes) => _sent.Add(bytes);

    /// <summary>Counts a frame that is empty or exceeds the size limit.</summary>
    public void InvalidFrame() => _protocolErrors.Add(1, new KeyValuePair<string, object?>("kind", "frame_length"));

    /// <summary>Counts a connection that was closed because it stalled in the middle of a frame.</summary>
    public void IdleFrame() => _protocolErrors.Add(1, new KeyValuePair<string, object?>("kind", "idle_frame"));

    /// <summary>Counts native responses with the same command and outcome.</summary>
    public void Answered(RequestKind kind, ReplyOutcome outcome, int count) =>
        _requests.Add(
            count,
            new KeyValuePair<string, object?>("command", CommandTags[(int)kind]),
            new KeyValuePair<string, object?>("outcome", OutcomeTags[(int)outcome]));

    /// <summary>Records the latency of a native request.</summary>
    public void Took(RequestKind kind, TimeSpan took)
    {
        _duration.Record(took.TotalSeconds, new KeyValuePair<string, object?>("command", CommandTags[(int)kind]));
        if (kind is RequestKind.Put or RequestKind.Produce or RequestKind.Append)
        {
            Produce.Add(took);
        }
    }

    /// <summary>Records a Kafka request. It has failed if any of its items has.</summary>
    public void AnsweredKafka(ApiKey key, bool hasFailed, TimeSpan took)
    {
        KeyValuePair<string, object?> command = new("command", KafkaTags[key]);
        ReplyOutcome outcome = hasFailed ? ReplyOutcome.Error : ReplyOutcome.Ok;
        _requests.Add(1, command, new KeyValuePair<string, object?>("outcome", OutcomeTags[(int)outcome]));
        _duration.Record(took.TotalSeconds, command);
        if (key == ApiKey.Produce)
        {
            Produce.Add(took);
        }
    }
}
