using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>
/// Assigns replicas to new partitions. It counts placements that are not committed yet, so concurrently created topics spread evenly.
/// Thread-safe.
/// </summary>
internal sealed class TopicPlacer(IClusterView view, TimeProvider time)
{
    /// <summary>How long topic creation waits for enough live nodes before it fails.</summary>
    public static readonly TimeSpan PlacementWaitMax = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly HashSet<ImmutableArray<SegmentAssignment>> _pending = [];

    /// <summary>Returns the partitions that are placed but not committed yet.</summary>
    public SegmentAssignment[] ListPending()
    {
        lock (_gate)
        {
            return [.. _pending.SelectMany(static places => places)];
        }
    }

    /// <summary>
    /// Chooses replicas for new partitions, and counts them as pending until the caller calls <see cref="End"/>. <paramref name="copies"/>
    /// overrides the default replication factor. Returns null if there are still too few reachable nodes after
    /// <see cref="PlacementWaitMax"/>.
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

            if (time.GetElapsedTime(began) >= PlacementWaitMax)
            {
                return null;
            }

            await Task.Delay(ClusterTimeouts.PlacementPause, time, CancellationToken.None);
        }
    }

    /// <summary>Stops counting a pending replica assignment, after the proposal to create its partitions has succeeded or failed.</summary>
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
            PlacementFacts facts = PlacementFacts.From(view);
            foreach (SegmentAssignment assignment in _pending.SelectMany(places => places))
            {
                facts = facts.With(assignment);
            }

            ImmutableArray<SegmentAssignment>? places =
                SegmentPlacement.ForTopic(facts, partitions, copies ?? state.Configuration.TopicDefaults.ReplicationFactor);
            if (places is { } placed)
            {
                _ = _pending.Add(placed);
            }

            return places;
        }
    }
}
