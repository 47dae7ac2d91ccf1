using System.Diagnostics.Tracing;
using System.Globalization;
using System.Numerics;
using Microsoft.Extensions.Logging;

namespace Walrus.Broker.Telemetry;

/// <summary>
/// Logs OTLP export failures, with exponentially decreasing frequency. The SDK reports them only through its event source.
/// </summary>
internal sealed partial class ExportFailures(ILogger log) : EventListener
{
    private const string Exporter = "OpenTelemetry-Exporter-OpenTelemetryProtocol";

    private long _count;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == Exporter)
        {
            EnableEvents(eventSource, EventLevel.Warning);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        long count = Interlocked.Increment(ref _count);
        if (BitOperations.IsPow2(count))
        {
            string what =
                string.Format(CultureInfo.InvariantCulture, eventData.Message ?? eventData.EventName ?? "", [.. eventData.Payload ?? []]);
            LogFailed(what.Split('\n')[0].TrimEnd(), count);
        }
    }

    [LoggerMessage(
        1400, LogLevel.Warning, "Metrics could not be sent over OTLP (OTEL_EXPORTER_OTLP_ENDPOINT): {Problem} ({Count} failures so far)")]
    private partial void LogFailed(string problem, long count);
}
