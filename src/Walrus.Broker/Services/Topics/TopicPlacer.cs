using System.Collections.Immutable;
using Walrus.Cluster;

namespace Walrus.Broker.Services;

/// <summary>
/// Places the segments of new topics, knowing of those that are on their way: many that are registered at the same time spread over the nodes, too.
/// Thread-safe.
/// </summary>
internal sealed class TopicPlacer(IClusterView view, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly HashSet<ImmutableArray<SegmentAssignment>> _pending = [];

    /// <summary>
    /// Places for <paramref name="partitions"/> partitions, each with <paramref name="copies"/> copies or as many as the cluster's defaults say, to be given
    /// back with <see cref="End"/>. Null when too few nodes answer for <see cref="Limits.PlacementWaitMax"/>: mostly they are away for a moment only.
    /// </summary>
    public async ValueTask<ImmutableArray<SegmentAssignment>?> BeginAsync(int partitions, int? copies = null)
    {
        long began = time.GetTimestamp();
        while (true)
        {
            if (Begin(partitions, copies) is { } places)
            {
                return places;
            }

            if (time.GetElapsedTime(began) >= Limits.PlacementWaitMax)
            {
                return null;
            }

            await Task.Delay(Limits.PlacementPause, time, CancellationToken.None);
        }
    }

    /// <summary>The topic is there, or will not be.</summary>
    public void End(ImmutableArray<SegmentAssignment> places)
    {
        lock (_gate)
        {
            _ = _pending.Remove(places);
        }
    }

    private ImmutableArray<SegmentAssignment>? Begin(int partitions, int? copies)
    {
        lock (_gate)
        {
            ClusterMetadata state = view.State;
            PlacementFacts facts = PlacementFacts.From(state, view.CanLead, view.IsFull);
            foreach (SegmentAssignment assignment in _pending.SelectMany(places => places))
            {
                facts = facts.With(assignment);
            }

            ImmutableArray<SegmentAssignment>? places = SegmentPlacement.ForTopic(facts, partitions, copies ?? state.Configuration.TopicDefaults.ReplicationFactor);
            if (places is { } placed)
            {
                _ = _pending.Add(placed);
            }

            return places;
        }
    }
}
