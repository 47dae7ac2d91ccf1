namespace Walrus.Kafka.Coordination;

/// <summary>
/// Decides whether a coordinator's state may grow by <paramref name="bytes"/>. <paramref name="ownerBytes"/> is the current size of the
/// group, transactional ID or family of IDs that grows, or 0 for a new group. <paramref name="isTransient"/> is true for group members and
/// the participants of open transactions.
/// </summary>
public delegate bool GrowthCheck(long bytes, long ownerBytes, bool isTransient = false);

/// <summary>Estimates of heap use.</summary>
internal static class StateSizes
{
    public static long Of(string? text) => text is null or "" ? 0 : 32 + (2L * text.Length);
}
