using System.Diagnostics.Metrics;
using Walrus.Storage.Topics;

namespace Walrus.Storage;

/// <summary>Observable gauges of an engine's state. They are computed only when metrics are collected.</summary>
internal static class EngineGauges
{
    public static void Register(Meter meter, EngineContext context)
    {
        meter.CreateObservableGauge(
            "walrus.storage.journal.files.waiting",
            () => context.Ring.FullCount,
            "{file}",
            "Full write-ahead log files that are waiting to be copied to long-term data files.");
        meter.CreateObservableGauge(
            "walrus.storage.unflushed.bytes", () => context.Flusher.UnflushedBytes, "By", "Entry bytes written but not yet flushed.");
        meter.CreateObservableGauge(
            "walrus.storage.staged.bytes",
            () => context.Budget.Bytes,
            "By",
            "Bytes of appends that are queued and not yet in the journal.");
        meter.CreateObservableGauge("walrus.storage.topics", () => context.Catalog.TopicCount, "{topic}", "Number of topics in the store.");
        meter.CreateObservableGauge(
            "walrus.storage.packs", () => context.Catalog.PackCount, "{pack}", "Number of long-term data (pack) files in the store.");
        meter.CreateObservableGauge(
            "walrus.storage.dead.bytes", () => context.Packs.WastedBytes, "By", "Disk space that deleted records still take.");
        meter.CreateObservableGauge(
            "walrus.storage.state", () => (int)context.Health.State, null, "0: open; 1: failed, reads only; 2: closed.");
    }
}
