namespace Walrus.Cluster;

/// <summary>The node-wide limit on tracked deliveries, and the counter for delivery stamps.</summary>
internal sealed class GroupBudget
{
    private long _entries;
    private long _stamps;

    /// <summary>The number of further deliveries that all groups together may track.</summary>
    public int Room => (int)Math.Clamp(Limits.GroupsInFlightMax - Volatile.Read(ref _entries), 0, Limits.GroupsInFlightMax);

    public void Add(long entries) => Interlocked.Add(ref _entries, entries);

    public long NextStamp() => Interlocked.Increment(ref _stamps);
}
