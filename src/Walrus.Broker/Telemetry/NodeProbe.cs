using System.Diagnostics.Metrics;
using System.Globalization;
using Walrus.Broker.Node;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Links;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Broker.Telemetry;

/// <summary>Exports node-level gauges, such as readiness, disk space and recovery statistics.</summary>
internal sealed class NodeProbe
{
    private readonly NodeStore _store;

    public NodeProbe(Meter meter, NodeStore store, LifecycleState lifecycle, ClusterNodeHandle cluster, TimeProvider time)
    {
        _store = store;
        double startedAt = time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;
        meter.CreateObservableGauge("process.start.time", () => startedAt, "s", "When the node started, in seconds since 1970.");
        meter.CreateObservableGauge(
            "walrus.node.ready", () => lifecycle.Health.IsReady ? 1 : 0, null, "1 while the node is ready to serve clients.");
        meter.CreateObservableGauge(
            "walrus.node.disk.free", () => DiskFree(cluster.Part?.View), "By", "Free bytes on the volume of the data directory.");
        meter.CreateObservableGauge(
            "walrus.node.memory.anonymous",
            AnonymousMemory,
            "By",
            "Anonymous resident memory of the process, excluding memory-mapped files. Linux only.");
        meter.CreateObservableGauge(
            "walrus.node.topics",
            () => cluster.Part is { } runtime
                ? (IEnumerable<Measurement<double>>)[new Measurement<double>(runtime.View.State.Topics.Count)]
                : [],
            "{topics}",
            "Number of topics in the cluster, including internal topics.");
        meter.CreateObservableGauge(
            "walrus.node.segments",
            () => cluster.Part is { } runtime
                ? (IEnumerable<Measurement<double>>)[new Measurement<double>(runtime.View.State.SegmentCount)]
                : [],
            "{segments}",
            "Number of segments in the cluster.");
        meter.CreateObservableGauge(
            "walrus.node.copies.lacking",
            () => InCluster(cluster, static runtime => runtime.Copies?.Lacking ?? 0),
            "{copies}",
            "Replicas of sealed segments that are missing or incomplete on this node.");
        meter.CreateObservableGauge(
            "walrus.node.copies.damaged",
            () => InCluster(cluster, static runtime => runtime.Copies?.Damaged ?? 0),
            "{copies}",
            "Replicas of sealed segments that are corrupt on this node.");
        meter.CreateObservableGauge(
            "walrus.cluster.node.unhealthy",
            () => cluster.Part is { } runtime ? Faults(runtime.View.State, runtime.View.Health) : [],
            null,
            "1 while a node has a fault, by node and cause.");
        meter.CreateObservableGauge(
            "walrus.balance.pending",
            () => InCluster(cluster, static runtime => runtime.Data.Balancer.Progress?.PendingBytes ?? 0),
            "By",
            "Bytes that the current round of disk balancing has yet to move. 0 except on the metadata leader.");
        CreateCertificateGauges(meter, lifecycle);
        CreateOutageGauges(meter, cluster);
        CreateSchemaGauges(meter, cluster);
        CreateRecoveryGauges(meter);
    }

    private static void CreateCertificateGauges(Meter meter, LifecycleState lifecycle)
    {
        meter.CreateObservableGauge(
            "walrus.node.certificate.expires",
            () => lifecycle.FindCertificates().Min(static one => (double?)one.Expires.ToUnixTimeSeconds()) ?? double.PositiveInfinity,
            "s",
            "Earliest expiry of the node's TLS certificates and CAs, in Unix seconds; +Inf without TLS.");
        meter.CreateObservableGauge(
            "walrus.certificate.expires",
            () => lifecycle.FindCertificates().Select(Expiry).DefaultIfEmpty(new Measurement<double>(double.PositiveInfinity)),
            "s",
            "Expiry of the certificate that expires first in each TLS file, in Unix seconds; +Inf without TLS.");

        static Measurement<double> Expiry(CertificateExpiry first) =>
            new(first.Expires.ToUnixTimeSeconds(), new("file", first.File), new("subject", first.Subject));
    }

    private static void CreateOutageGauges(Meter meter, ClusterNodeHandle cluster)
    {
        meter.CreateObservableGauge(
            "walrus.cluster.has.majority",
            () => InCluster(cluster, static runtime => runtime.View.HasMajority ? 1 : 0),
            null,
            "1 while this node works with a majority of the metadata voters.");
        meter.CreateObservableGauge(
            "walrus.cluster.nodes.silent",
            () => InCluster(cluster, static runtime => runtime.SilentNodes),
            "{nodes}",
            "Cluster members that this node cannot reach.");
        meter.CreateObservableGauge(
            "walrus.cluster.partitions.offline",
            () => InCluster(cluster, static runtime => runtime.OfflinePartitions),
            "{partitions}",
            "Partitions that cannot be written through this node, because too few of their replicas are reachable.");
    }

    private static void CreateSchemaGauges(Meter meter, ClusterNodeHandle cluster)
    {
        meter.CreateObservableGauge(
            "walrus.schema.registry",
            () => InCluster(cluster, static runtime => runtime.View.State.Schemas.ChargedBytes),
            "By",
            "Size of the schema registry, as counted against its limit.");
        meter.CreateObservableGauge(
            "walrus.schema.versions",
            () => InCluster(cluster, static runtime => runtime.View.State.Schemas.VersionCount),
            "{versions}",
            "Schema versions in all subjects, including soft-deleted ones.");
    }

    private void CreateRecoveryGauges(Meter meter)
    {
        Recovery("clean", null, "1 if the store was closed cleanly before this start, otherwise 0.", recovery => recovery.WasClean ? 1 : 0);
        Recovery(
            "duration", "s", "Time to open the store at startup, including recovery.", recovery => recovery.Duration.TotalSeconds);
        Recovery("scanned", "By", "Bytes of journal records that recovery read.", recovery => recovery.BytesScanned);
        Recovery(
            "records", "{records}", "Valid write-ahead log records found by crash recovery at startup.", recovery => recovery.RecordsValid);
        Recovery("cut", "By", "Bytes of unacknowledged, torn writes that recovery truncated.", recovery => recovery.BytesCut);
        Recovery("packs.opened", "{packs}", "Pack files (long-term data files) opened at startup.", recovery => recovery.PacksOpened);
        Recovery(
            "packs.deleted",
            "{packs}",
            "Pack files deleted at startup because no write-ahead log record references them.",
            recovery => recovery.PacksDeleted);

        void Recovery(string name, string? unit, string description, Func<RecoveryReport, double> value) =>
            meter.CreateObservableGauge($"walrus.node.recovery.{name}", () => Observe(engine => value(engine.Recovery)), unit, description);
    }

    private static IEnumerable<Measurement<long>> Faults(ClusterMetadata state, ClusterHealth health)
    {
        foreach (NodeId node in state.Nodes.Keys)
        {
            foreach (NodeCondition fault in Enum.GetValues<NodeCondition>().Where(static one => one > NodeCondition.Recovering))
            {
                yield return Of(node, NodeConditionText.NameOf(fault), health.ConditionOf(node) == fault);
            }

            yield return Of(node, NodeConditionText.DiskFull, health.Disks.GetValueOrDefault(node).IsFull);
        }

        static Measurement<long> Of(NodeId node, string? cause, bool applies) =>
            new(applies ? 1 : 0, new("cause", cause), new("node_id", node.Value));
    }

    /// <summary>Reports no measurement until the node has joined its cluster.</summary>
    private static IEnumerable<Measurement<long>> InCluster(ClusterNodeHandle cluster, Func<ClusterNode, long> value) =>
        cluster.Part is { } runtime ? [new Measurement<long>(value(runtime))] : [];

    /// <summary>Reports no measurement until the store is open.</summary>
    private IEnumerable<Measurement<double>> Observe(Func<LogEngine, double> value) =>
        _store.Engine is { } engine ? [new Measurement<double>(value(engine))] : [];

    private IEnumerable<Measurement<long>> DiskFree(ClusterView? view)
    {
        // Prefer the last measurement, because querying a hung volume can block the scrape.
        if (view?.Health.DiskOf(view.Own.Node) is { } measured)
        {
            return [new Measurement<long>(measured.FreeBytes)];
        }

        try
        {
            return [new Measurement<long>(DiskSpace.Of(_store.Directory).FreeBytes)];
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return []; // Omit the gauge if the volume cannot be queried.
        }
    }

    /// <summary>Reads RssAnon from /proc. The runtime's working set would also count the memory-mapped journal.</summary>
    private static IEnumerable<Measurement<long>> AnonymousMemory()
    {
        const string Field = "RssAnon:";
        try
        {
            string? line = File.ReadLines("/proc/self/status").FirstOrDefault(line => line.StartsWith(Field, StringComparison.Ordinal));
            return line is not null
                && long.TryParse(
                    line.AsSpan(Field.Length).Trim("\t kB"), NumberStyles.None, CultureInfo.InvariantCulture, out long kibibytes)
                ? [new Measurement<long>(kibibytes * 1024)]
                : [];
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException)
        {
            return []; // The system has no /proc.
        }
    }
}
