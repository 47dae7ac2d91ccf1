using System.Globalization;

namespace Walrus.Simulation.Cluster;

/// <summary>The result of one seed.</summary>
/// <param name="Seed">The seed.</param>
/// <param name="Failure">The failure, or null if the seed passed.</param>
/// <param name="Steps">Scheduler steps.</param>
/// <param name="Acknowledged">Records that were acknowledged.</param>
/// <param name="HandedOut">Records that cursors delivered.</param>
/// <param name="Hash">The hash of the schedule.</param>
internal sealed record ClusterResult(int Seed, Exception? Failure, long Steps, int Acknowledged, int HandedOut, ulong Hash)
{
    public IReadOnlyList<string> SkippedChecks { get; init; } = [];
}

/// <summary>Runs seeds, in a process with one pool thread.</summary>
internal static class ClusterRunner
{
    public static ClusterResult Run(int seed, Mistake mistake) => Run(ClusterPlan.Of(seed), mistake);

    public static ClusterResult Run(ClusterPlan plan, Mistake mistake)
    {
        SinglePoolThread.Demand();
        using ClusterWorld world = new(plan, mistake, isTraced: false);
        return Run(world);
    }

    /// <summary>Runs a seed and returns its trace.</summary>
    public static string Explain(ClusterPlan plan, Mistake mistake)
    {
        SinglePoolThread.Demand();
        using ClusterWorld world = new(plan, mistake, isTraced: true);
        ClusterResult result = Run(world);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"""
            seed {plan.Seed}, {mistake.Name}: {plan.NodeCount} nodes, segments of {plan.SegmentEntries}, {plan.Lasts.TotalMilliseconds:F0} ms
            {plan.Features} {plan.LastingFault} {plan.Features?.Zones}
            {string.Join('\n', plan.Faults)}
            {string.Join('\n', world.Trace!.Lines)}
            {result.Steps} steps, {result.Acknowledged} acknowledged, {result.HandedOut} delivered, {result.Hash:x16}
            {result.Failure?.ToString() ?? "passed"}
            """);
    }

    /// <summary>
    /// Shrinks a plan to the faults that it needs to violate the same property. Removes halves first, and then single faults.
    /// </summary>
    public static ClusterPlan Shorten(ClusterPlan plan, Mistake mistake)
    {
        string? rule = RuleOf(Run(plan, mistake));
        for (int size = Math.Max(1, plan.Faults.Count / 2); rule is not null; size /= 2)
        {
            for (int at = 0; at < plan.Faults.Count;)
            {
                ClusterPlan shorter = plan with { Faults = [.. plan.Faults.Where((_, i) => i < at || i >= at + size)] };
                bool failsToo = RuleOf(Run(shorter, mistake)) == rule;
                plan = failsToo ? shorter : plan;
                at += failsToo ? 0 : size;
            }

            if (size == 1)
            {
                break;
            }
        }

        return plan;
    }

    private static string? RuleOf(ClusterResult result) =>
        result.Failure is ClusterViolationException violation ? violation.Rule : result.Failure?.GetType().Name;

    private static ClusterResult Run(ClusterWorld world)
    {
        Exception? failure = null;
        try
        {
            world.Run();
        }
        catch (Exception fault)
        {
            failure = fault;
        }

        return new ClusterResult(
            world.Plan.Seed, failure, world.Loop.Steps, world.Oracle.Entries.Acknowledged, world.Oracle.Cursors.Count, world.Loop.Hash)
        {
            SkippedChecks = world.SkippedChecks,
        };
    }
}
