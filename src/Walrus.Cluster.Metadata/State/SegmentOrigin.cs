namespace Walrus.Cluster.Metadata;

/// <summary>Why a segment has another leader than its predecessor. The values are stored.</summary>
internal enum LeaderChange
{
    /// <summary>The leader stayed, or the cluster was below format level 5.</summary>
    None = 0,
    Rotation = 1,
    Balance = 2,
    Drain = 3,
    Shutdown = 4,
    DiskFull = 5,
    Unhealthy = 6,
    Reassignment = 7,
    Failover = 8,
}

/// <summary>How a segment got its leader. Recorded from format level 5.</summary>
/// <param name="Change">Why the leader changed.</param>
/// <param name="Rotates">True if the partition has begun to rotate. Other nodes cannot see its clients, and balance by this flag.</param>
internal readonly record struct SegmentOrigin(LeaderChange Change, bool Rotates)
{
    private const int RotatesBit = 0x10;

    /// <summary>The origin in five bits.</summary>
    public byte Bits => (byte)((int)Change | (Rotates ? RotatesBit : 0));

    /// <summary>Returns null if the bits are invalid.</summary>
    public static SegmentOrigin? FromBits(int bits)
    {
        LeaderChange change = (LeaderChange)(bits & ~RotatesBit);
        return Enum.IsDefined(change) ? new SegmentOrigin(change, (bits & RotatesBit) != 0) : null;
    }
}
