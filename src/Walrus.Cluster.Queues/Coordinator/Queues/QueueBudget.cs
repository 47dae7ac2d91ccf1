namespace Walrus.Cluster.Queues;

/// <summary>
/// Limits the unacknowledged deliveries of all consumer groups on this node, and issues the sequence numbers that order deliveries.
/// </summary>
internal sealed class QueueBudget
{
    /// <summary>The last third is only for each group's first records, so that large groups cannot block the others.</summary>
    private const int Reserve = StateBudgets.GroupsInFlightMax / 3;
    private const int ReservePerGroup = 64;

    private long _entries;
    private long _stamps;

    /// <summary>
    /// How many more records this node's consumer groups may deliver before they reach the node-wide limit on unacknowledged records.
    /// </summary>
    public int Room => (int)Math.Clamp(StateBudgets.GroupsInFlightMax - Volatile.Read(ref _entries), 0, StateBudgets.GroupsInFlightMax);

    /// <summary>Reports the limit in metrics and logs.</summary>
    public StateBudget Total { get; set; } = StateBudget.Unlimited;

    public long Bytes => Volatile.Read(ref _entries) * StateBudgets.DeliveryBytes;

    /// <summary>True while the reasons of all failed records would take at most about 20 MiB.</summary>
    public bool HasMemoryForReasons => Volatile.Read(ref _entries) < 2 * QueueLimits.InFlightMax;

    /// <summary>How many more records a group may deliver if it has <paramref name="tracked"/> unacknowledged ones.</summary>
    public int RoomFor(int tracked)
    {
        int room = Room;
        int unreserved = Total.Node is { IsFull: true } ? 0 : room - Reserve;
        return Math.Clamp(Math.Max(unreserved, ReservePerGroup - tracked), 0, room);
    }

    /// <summary>Returns how many of the <paramref name="wanted"/> records fit. Counts a rejection if none does.</summary>
    public int Fit(int wanted, int tracked)
    {
        int room = RoomFor(tracked);
        if (room == 0)
        {
            Total.Reject(Bytes + StateBudgets.DeliveryBytes, allowed: Bytes);
        }

        return Math.Min(wanted, room);
    }

    public void Add(long entries) => Interlocked.Add(ref _entries, entries);

    public long NextStamp() => Interlocked.Increment(ref _stamps);
}
