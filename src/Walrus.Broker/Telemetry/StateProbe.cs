using System.Diagnostics.Metrics;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;

namespace Walrus.Broker.Telemetry;

/// <summary>Exports the use of the node's <see cref="StateBudgets"/>.</summary>
internal sealed class StateProbe
{
    public StateProbe(Meter meter, ClusterNodeHandle cluster)
    {
        meter.CreateObservableGauge(
            "walrus.state.used", () => Each(static (_, measure) => measure()), "By", "Estimated memory of client-created state, by kind.");
        meter.CreateObservableGauge(
            "walrus.state.limit", () => Each(static (budget, _) => budget.Limit), "By", "Memory limit of client-created state, by kind.");
        meter.CreateObservableCounter(
            "walrus.state.rejections",
            () => Each(static (budget, _) => budget.Rejections),
            "{request}",
            "Requests that a memory limit rejected, by kind.");

        IEnumerable<Measurement<long>> Each(Func<StateBudget, Func<long>, long> read) =>
            from item in cluster.Part?.Data.BudgetUsage ?? []
            select new Measurement<long>(read(item.Budget, item.Measure), KeyValuePair.Create<string, object?>("kind", item.Budget.Kind));
    }
}
