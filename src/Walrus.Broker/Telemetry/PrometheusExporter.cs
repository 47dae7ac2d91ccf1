using System.Diagnostics.Metrics;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace Walrus.Broker.Telemetry;

/// <summary>A pull exporter that renders OpenTelemetry metrics in the Prometheus text format. Scrapes are serialized.</summary>
[ExportModes(ExportModes.Pull)]
internal sealed class PrometheusExporter : BaseExporter<Metric>, IPullMetricExporter
{
    private readonly SemaphoreSlim _oneScrape = new(1, 1);
    private string _text = string.Empty;
    private long _started;
    private (long Number, string? Text) _last;

    /// <summary>Triggers a metrics collection, and returns false if it failed. Set by the OpenTelemetry metric reader.</summary>
    public Func<int, bool>? Collect { get; set; }

    /// <summary>The counters to export as 0 until their first increment.</summary>
    public CounterNames? Counters { get; set; }

    /// <summary>
    /// Refreshes asynchronously computed metrics before a scrape. Awaited for at most <see cref="ConsumerProbe.MetricsPatience"/>.
    /// </summary>
    public Func<Task>? Prepare { get; set; }

    /// <summary>Collects and renders all metrics; null when collecting failed. Waiting scrapes share one collection.</summary>
    public async Task<string?> ScrapeAsync(CancellationToken cancellationToken)
    {
        long startedBefore = Volatile.Read(ref _started);
        await _oneScrape.WaitAsync(cancellationToken);
        try
        {
            if (_last.Number > startedBefore)
            {
                return _last.Text;
            }

            long number = Interlocked.Increment(ref _started);
            if (Prepare is { } prepare)
            {
                await prepare().WaitAsync(ConsumerProbe.MetricsPatience, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }

            _text = string.Empty;
            _last = (number, Collect?.Invoke(Timeout.Infinite) == true ? _text : null);
            return _last.Text;
        }
        finally
        {
            _oneScrape.Release();
        }
    }

    /// <summary>Called by the reader within <see cref="ScrapeAsync"/>.</summary>
    public override ExportResult Export(in Batch<Metric> batch)
    {
        PrometheusText text = new();
        foreach (Metric metric in batch)
        {
            text.Append(metric);
        }

        foreach (Instrument counter in Counters?.All ?? [])
        {
            text.AppendUnlessThere(counter);
        }

        _text = text.ToString();
        return ExportResult.Success;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _oneScrape.Dispose();
        }

        base.Dispose(disposing);
    }
}
