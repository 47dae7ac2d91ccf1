using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>
/// Describes tiered storage for <c>cluster status</c>. <paramref name="tier"/> is null on a node without an object store.
/// </summary>
internal sealed class TierStatus(IClusterView view, TieredStorage? tier, TierOwnership? ownership, long segmentsMax, TimeProvider time)
{
    /// <summary>Returns null if the cluster does not use tiered storage.</summary>
    public ClusterTierDocument? Describe()
    {
        ClusterMetadata state = view.State;
        if (state.TierId == Guid.Empty && !TierPolicy.PartitionsOf(state).Any())
        {
            return null;
        }

        TierTotals totals = TierTotals.Of(state, time.GetUtcNow());
        return new ClusterTierDocument(
            tier?.Options.Store.Location, totals.Objects, totals.ObjectBytes, totals.Pending, totals.PendingBytes,
            (long)totals.PendingAge.TotalMilliseconds, [.. ProblemsOf(state, totals)])
        {
            OwnershipConflict = ownership?.Conflict,
        };
    }

    private IEnumerable<string> ProblemsOf(ClusterMetadata state, TierTotals totals)
    {
        if (tier is null)
        {
            return ["a topic has remote.storage.enable=true or segments in an object store, but this node was started without --tier"];
        }

        string?[] others =
        [
            totals.PendingAge > tier.Options.SlowInterval
                ? $"a segment has waited {(long)totals.PendingAge.TotalMinutes} minutes for its upload: check the object store and "
                    + "--tier-upload-rate"
                : null,
            state.SegmentCount >= segmentsMax
                ? $"segments no longer roll over by age (segment.ms), because the cluster has too many segments ({state.SegmentCount}): "
                    + $"use larger segments or shorter retention"
                : null,
        ];
        return tier.Log.Problems.Concat(tier.Reader.Damage).Concat(others.OfType<string>()).Concat(DelayedRollovers(state).Take(1));
    }

    /// <summary>Names the topics whose uploads start more than a minute later than configured.</summary>
    private IEnumerable<string> DelayedRollovers(ClusterMetadata state)
    {
        SegmentAllowance allowance = new(state, segmentsMax);
        foreach (TopicMetadata topic in state.Topics.Values)
        {
            if (TierPolicy.SettingsOf(topic) is { } settings && allowance.MinAgeOf(topic) is { } age
                && age.TotalMilliseconds - settings.SegmentMs > TimeSpan.MillisecondsPerMinute)
            {
                yield return $"topic {topic.Name} has so many segments that it rolls over only every {(long)age.TotalSeconds} s: "
                    + "raise its segment.ms, or shorten its retention";
            }
        }
    }
}
