using System.Collections.Immutable;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Telemetry;

namespace Walrus.Broker.Frontends.Http.Monitoring;

/// <summary>The cluster's load since the previous point. A value is null if it is unknown.</summary>
/// <param name="At">Unix milliseconds.</param>
/// <param name="Rate">Records produced per second.</param>
/// <param name="LatencyMs">The 99th percentile of the produce requests.</param>
/// <param name="DiskPercent">The use of the fullest disk.</param>
/// <param name="Lag">The lag of all groups.</param>
internal sealed record TrendPoint(long At, double? Rate, double? LatencyMs, double? DiskPercent, long? Lag);

/// <summary>The cluster's load during the last hour. One thread adds samples, and any may read.</summary>
internal sealed class TrendHistory
{
    private ClusterSample? _previous;

    public ImmutableList<TrendPoint> Points { get; private set; } = [];

    public void Add(ClusterSample sample)
    {
        double? fullest = sample.Nodes.Values.Where(static node => node.DiskSize > 0)
            .Max(static node => 100 - (100.0 * node.DiskFree / node.DiskSize));
        TrendPoint point = new(
            sample.At.ToUnixTimeMilliseconds(),
            Round(RateOf(sample)),
            LatencyBuckets.QuantileOf(NewLatencies(sample), 0.99),
            Round(fullest),
            sample.HasAllGroups ? sample.Groups.Sum(static group => group.Lag) : null);
        (Points, _previous) = ((Points.Count < LagHistory.PointsMax ? Points : Points.RemoveAt(0)).Add(point), sample);
    }

    private static double? Round(double? value) => value is { } known ? Math.Round(known, 1) : null;

    /// <summary>The first sample after a start may lack end offsets, which would later look like a burst.</summary>
    private double? RateOf(ClusterSample sample) => _previous is { } before && sample.At > before.At && Points.Count > 1
        ? before.State.Topics.Keys.Sum(topic => Math.Max(0, sample.SumOf(topic) - before.SumOf(topic)))
            / (sample.At - before.At).TotalSeconds
        : null;

    private long[] NewLatencies(ClusterSample sample)
    {
        long[] counts = new long[LatencyBuckets.Count];
        foreach ((NodeId id, NodeStats node) in sample.Nodes)
        {
            if (node.ProduceLatencies is { Count: LatencyBuckets.Count } now
                && _previous?.Nodes.GetValueOrDefault(id)?.ProduceLatencies is { Count: LatencyBuckets.Count } before)
            {
                counts = [.. counts.Select((count, bucket) => count + Math.Max(0, now[bucket] - before[bucket]))];
            }
        }

        return counts;
    }
}
