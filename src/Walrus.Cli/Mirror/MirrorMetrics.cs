using System.Diagnostics.Metrics;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Walrus.Mirroring;

namespace Walrus.Cli.Mirror;

/// <summary>Publishes a mirror's progress, and exports it if an OTLP endpoint is set in the environment.</summary>
internal sealed class MirrorMetrics : IDisposable
{
    private readonly Meter _meter = new("Walrus.Mirror");
    private readonly MeterProvider? _provider;

    public MirrorMetrics(Func<MirrorProgress> progress, Func<string, string?> environment)
    {
        _ = _meter.CreateObservableGauge(
            "walrus.mirror.lag", () => ByTopic(static topic => topic.Lag), "{offset}", "Offsets not copied yet");
        _ = _meter.CreateObservableGauge(
            "walrus.mirror.problems", () => ByTopic(static topic => topic.Problems.Count()), "{problem}", "Stopped partitions and topics");
        _ = _meter.CreateObservableGauge(
            "walrus.mirror.last_contact", () => progress().Time.ToUnixTimeSeconds(), "s", "Unix time when both clusters last responded");
        if (environment("OTEL_EXPORTER_OTLP_ENDPOINT") is [_, ..] || environment("OTEL_EXPORTER_OTLP_METRICS_ENDPOINT") is [_, ..])
        {
            _provider = Sdk.CreateMeterProviderBuilder()
                .ConfigureResource(static resource => resource.AddService("walrus-mirror").AddEnvironmentVariableDetector())
                .AddMeter(_meter.Name).AddOtlpExporter().Build();
        }

        IEnumerable<Measurement<long>> ByTopic(Func<TopicProgress, long?> measure) =>
            from topic in progress().Topics
            let value = measure(topic)
            where value is not null
            select new Measurement<long>(value.Value, KeyValuePair.Create<string, object?>("topic", topic.Topic.Name));
    }

    public void Dispose()
    {
        _provider?.Dispose();
        _meter.Dispose();
    }
}
