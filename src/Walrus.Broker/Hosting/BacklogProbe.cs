using System.Diagnostics.Metrics;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;
using Walrus.Broker.Telemetry;

namespace Walrus.Broker.Hosting;

/// <summary>Exports what <see cref="GroupMonitor"/> finds. Each group is reported by its coordinator.</summary>
internal sealed class BacklogProbe
{
    private readonly ClusterNodeHandle _cluster;
    private readonly TimeProvider _time;

    public BacklogProbe(Meter meter, ClusterNodeHandle cluster, TimeProvider time)
    {
        _cluster = cluster;
        _time = time;
        meter.CreateObservableGauge(
            "walrus.group.oldest.age",
            () => Measure(backlog => AgeOf(backlog.Oldest)),
            "s",
            "Age of the oldest unfinished record by its timestamp, or 0, by group and topic.");
        meter.CreateObservableGauge(
            "walrus.group.retention.used",
            () => Measure(static backlog => Math.Max(backlog.Oldest?.RetentionUsed ?? 0, backlog.Letters?.Oldest?.RetentionUsed ?? 0)),
            "{ratio}",
            "Share of its retention that the oldest unfinished record or open dead letter has used, by group and topic.");
        meter.CreateObservableGauge(
            "walrus.queue.open.letters",
            () => Measure(static backlog => backlog.Letters?.Count),
            "{entries}",
            "Dead letters that are neither retried nor discarded, by group and topic.");
        meter.CreateObservableGauge(
            "walrus.queue.oldest.letter.age",
            () => Measure(backlog => backlog.Letters is { } letters ? AgeOf(letters.Oldest) : null),
            "s",
            "Age of the oldest open dead letter, or 0, by group and topic.");
        meter.CreateObservableCounter(
            "walrus.queue.removed.records", Removed, "{entries}", "Unfinished records that were removed from queues, by cause.");
    }

    /// <summary>Null until the node has joined its cluster.</summary>
    public GroupMonitor? Monitor { get; set; }

    public Task RefreshAsync() => Monitor?.RefreshAsync() ?? Task.CompletedTask;

    private static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);

    private double AgeOf(OldestRecord? record) =>
        record is { Time: var then } ? Math.Max(0, _time.GetUtcNow().ToUnixTimeMilliseconds() - then) / 1000.0 : 0;

    /// <summary>Keeps the highest values, so that the limit on labels cannot hide a problem.</summary>
    private IEnumerable<Measurement<double>> Measure(Func<GroupBacklog, double?> valueOf)
    {
        _ = RefreshAsync(); // An OTLP export does not prepare its values.
        IEnumerable<Measurement<double>> all =
            from backlog in Monitor?.Backlogs ?? []
            let value = valueOf(backlog)
            where value is not null
            group value.Value by (backlog.Group, backlog.Topic.Name.Value) into same
            orderby same.Max() descending
            select new Measurement<double>(same.Max(), Label("group", same.Key.Group), Label("topic", same.Key.Value));
        return all.Take(ConsumerProbe.NamesInMetricsMax);
    }

    private IEnumerable<Measurement<long>> Removed() =>
    [
        new(_cluster.Part?.Data.QueueLosses.Deleted ?? 0, Label("cause", "deleted")),
        new(_cluster.Part?.Data.QueueLosses.Compacted ?? 0, Label("cause", "compacted")),
    ];
}
