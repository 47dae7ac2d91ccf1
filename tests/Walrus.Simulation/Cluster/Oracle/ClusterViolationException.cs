namespace Walrus.Simulation.Cluster;

/// <summary>The cluster violated a safety or liveness property.</summary>
/// <param name="rule">The name of the property.</param>
/// <param name="what">What was observed, and where.</param>
internal sealed class ClusterViolationException(string rule, string what) : Exception($"{rule}: {what}")
{
    public string Rule => rule;
}
