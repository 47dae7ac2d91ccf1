namespace Walrus.Cluster;

/// <summary>The difference between the earliest and the latest clock of a cluster.</summary>
internal readonly record struct ClockSkew(NodeId Behind, NodeId Ahead, TimeSpan Difference)
{
    /// <summary>Returns null unless two clocks differ by more than <paramref name="tolerance"/>. Ignores times of null and 0.</summary>
    public static ClockSkew? Find(IEnumerable<(NodeId Node, long? Time)> clocks, TimeSpan tolerance)
    {
        (NodeId Node, long? Time)[] known = [.. clocks.Where(static clock => clock.Time > 0).OrderBy(static clock => clock.Time)];
        return known.Length > 0 && known[^1].Time - known[0].Time is { } difference && difference > tolerance.TotalMilliseconds
            ? new ClockSkew(known[0].Node, known[^1].Node, TimeSpan.FromMilliseconds(difference))
            : null;
    }
}
