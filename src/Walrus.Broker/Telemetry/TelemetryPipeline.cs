using System.Diagnostics.Metrics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Walrus.Broker.Configuration;

namespace Walrus.Broker.Telemetry;

/// <summary>The OpenTelemetry pipeline: our meters into <c>/metrics</c>, and over OTLP when the standard variables ask for it.</summary>
internal sealed class TelemetryPipeline : IDisposable
{
    /// <summary>The engine's meter.</summary>
    public const string StorageMeter = "Walrus.Storage";

    /// <summary>The node's meter.</summary>
    public const string NodeMeter = "Walrus.Node";

    /// <summary>The meter of failover, repair and retention.</summary>
    public const string RepairMeter = "Walrus.Cluster.Failover";

    /// <summary>The meter of scrubbing.</summary>
    public const string ScrubMeter = "Walrus.Cluster.Scrubbing";

    /// <summary>The meter of the metadata group. Only <see cref="RaftPersists"/> is taken from it.</summary>
    private const string RaftMeter = "Walrus.Consensus";

    private const string RaftPersists = "walrus.raft.persist.duration";

    // 50 µs is a flush on a fast disk, a second one that hangs; between them a bucket per factor of about 2.
    private static readonly double[] Seconds =
        [0.000_05, 0.000_1, 0.000_2, 0.000_35, 0.000_5, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1];

    private readonly MeterProvider _provider;
    private readonly CounterNames _counters = new(StorageMeter, NodeMeter, RepairMeter, ScrubMeter);
    private readonly ExportFailures? _failures;

    /// <summary>Starts listening to the meters of this process.</summary>
    /// <param name="exporter">Renders <c>/metrics</c>.</param>
    /// <param name="nodeId">Tells this node from the others, unless the environment says something else.</param>
    /// <param name="otlp">Hears what goes wrong with sending metrics over OTLP; null when they are not sent.</param>
    public TelemetryPipeline(PrometheusExporter exporter, string nodeId, ILogger? otlp)
    {
        MeterProviderBuilder builder = Sdk.CreateMeterProviderBuilder()
            .ConfigureServices(static services => services.AddSingleton<IConfiguration>(Environment()))
            .ConfigureResource(resource => resource.AddService("walrus", serviceVersion: NodeVersion.Text, serviceInstanceId: nodeId).AddEnvironmentVariableDetector()) // OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES win.
            .AddMeter(StorageMeter, NodeMeter, RepairMeter, ScrubMeter, RaftMeter, "System.Runtime")
            .AddView(ViewOf)
            .AddReader(new BaseExportingMetricReader(exporter));
        if (otlp is not null)
        {
            _failures = new ExportFailures(otlp);
            builder.AddOtlpExporter();
        }

        exporter.Counters = _counters;
        _provider = builder.Build();
    }

    public void Dispose()
    {
        _provider.Dispose();
        _counters.Dispose();
        _failures?.Dispose();
    }

    private static MetricStreamConfiguration? ViewOf(Instrument instrument) => instrument switch
    {
        { Meter.Name: RaftMeter, Name: not RaftPersists } => MetricStreamConfiguration.Drop,
        Histogram<double> { Unit: "s" } when instrument.Meter.Name.StartsWith("Walrus.", StringComparison.Ordinal) =>
            new ExplicitBucketHistogramConfiguration { Boundaries = Seconds },
        _ => null,
    };

    /// <summary>What the SDK goes by. OTEL_SDK_DISABLED is for what is sent elsewhere, not for <c>/metrics</c>, which is this node's own.</summary>
    private static IConfigurationRoot Environment() =>
        new ConfigurationBuilder().AddEnvironmentVariables().AddInMemoryCollection([KeyValuePair.Create<string, string?>("OTEL_SDK_DISABLED", "false")]).Build();
}
