using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Determines the arrival times that an upload stores. They decide a segment's retention once it has no replicas.</summary>
internal static class UploadTimes
{
    public const string Operation = "compare clocks before an upload";

    private const string Unconfirmed =
        "cannot determine the current time for a segment's retention: too few reachable nodes have a reliable clock, "
        + "or their clocks differ by over an hour. Start the stopped nodes, and synchronize the clocks";

    /// <summary>Returns null, and reports the problem, if the upload must wait for the nodes' clocks.</summary>
    public static async Task<SegmentTimes?> ResolveAsync(
        TierDependencies context, SegmentId id, SegmentMetadata segment, CancellationToken cancellationToken)
    {
        if (segment.Facts.Times is { } recorded && !CanBeOutvoted(context.View.State, id.Partition.Topic, segment))
        {
            return recorded;
        }

        // The clocks' response can wait for a node that is down. An age from after that wait would make the arrival time too early.
        TimeSpan age = context.LocalAge(id) ?? TimeSpan.Zero;
        if (await context.Clock.ReadConfirmedAsync(cancellationToken) is not { } now)
        {
            context.Log.Report(Operation, WorkResult.Failure(Unconfirmed));
            return null;
        }

        context.Log.Report(Operation, WorkResult.Success);

        // Without recorded times, the retention period starts now.
        return segment.Facts.Times is { } times ? Correct(times, now, age) : new SegmentTimes(now, now);
    }

    /// <summary>
    /// Replaces recorded times that contradict the age of the last record, which is independent of clock adjustments. A slightly late time
    /// stays, because it only extends the retention. An early one would delete records too soon.
    /// </summary>
    internal static SegmentTimes Correct(SegmentTimes recorded, EntryTimestamp now, TimeSpan age)
    {
        EntryTimestamp arrival = new(Math.Max(now.UnixMilliseconds - (long)age.TotalMilliseconds, 0));
        if (Math.Abs(arrival.UnixMilliseconds - recorded.Last.UnixMilliseconds) > ClusterClock.Tolerance.TotalMilliseconds)
        {
            return new SegmentTimes(arrival, arrival);
        }

        return recorded.Last < arrival ? recorded with { Last = arrival } : recorded;
    }

    /// <summary>True if one clock recorded the segment's times, and the other nodes are a majority.</summary>
    private static bool CanBeOutvoted(ClusterMetadata state, TopicId topic, SegmentMetadata segment) =>
        segment is { Replicas.Count: 1, Object: null } && !state.Compacts(topic) && ClusterClock.NodesOf(state).Count() > 2;
}
