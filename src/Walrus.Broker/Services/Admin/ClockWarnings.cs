using System.Globalization;
using Walrus.Cluster.Schedules;

namespace Walrus.Broker.Services;

/// <summary>Names the nodes whose clocks are wrong, for <c>cluster status</c>.</summary>
internal static class ClockWarnings
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(ScheduleClock.ToleranceMs);

    /// <summary>A clock is wrong unless a majority of these clocks agree with it. Of two that disagree, both are named.</summary>
    public static IEnumerable<string> Of(IReadOnlyList<(NodeId Node, TimeSpan Ahead)> clocks)
    {
        foreach ((NodeId node, TimeSpan ahead) in clocks)
        {
            TimeSpan[] differences = [.. clocks.Select(other => ahead - other.Ahead).Where(one => one.Duration() > Tolerance).Order()];
            if (2 * differences.Length >= clocks.Count)
            {
                TimeSpan median = differences[differences.Length / 2];
                string direction = median > TimeSpan.Zero ? "ahead of" : "behind";
                yield return string.Create(
                    CultureInfo.InvariantCulture,
                    $"the clock of node {node} is {median.Duration().TotalSeconds:0} s {direction} the other nodes: synchronize it by NTP");
            }
        }
    }
}
