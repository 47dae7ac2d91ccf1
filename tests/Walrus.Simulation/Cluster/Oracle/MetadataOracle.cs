using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Checks each metadata state that a node applies. It must be the same on all nodes, and satisfy the invariants. A segment has one leader
/// per epoch, and its sealed end never changes.
/// </summary>
internal sealed class MetadataOracle(SimLoop loop, RetentionOracle retention, ClusterTrace? trace)
{
    private readonly Dictionary<SegmentId, (Offset End, long Version)> _sealed = [];
    private readonly Dictionary<(SegmentId Segment, SegmentEpoch Epoch), NodeIncarnation> _leaders = [];

    /// <summary>Called for each event when the first node applies it, before that node acts on it.</summary>
    public Action<MetadataEvent>? Learned { get; set; }

    /// <summary>Called when the first node applies a completed compaction pass.</summary>
    public Action<PartitionCompacted>? Compacted { get; set; }

    /// <summary>Called when the first node applies a version of the metadata.</summary>
    public Action<ClusterMetadata>? Changed { get; set; }

    /// <summary>The changes of replica sets that have not been checked yet.</summary>
    public Queue<ReplicasChanged> Moves { get; } = new();

    /// <summary>The newest metadata that any node has applied.</summary>
    public ClusterMetadata Newest { get; private set; } = ClusterMetadata.Empty;

    /// <summary>The first known end of a sealed segment, even if the metadata no longer has that segment.</summary>
    public Offset? SealedEnd(SegmentId segment) => _sealed.TryGetValue(segment, out (Offset End, long Version) known) ? known.End : null;

    /// <summary>
    /// Checks a response that <paramref name="offset"/> is trimmed, and that the partition starts at <paramref name="start"/>.
    /// </summary>
    /// <exception cref="ClusterViolationException">The metadata has no such trim.</exception>
    public void CheckGone(PartitionId partition, Offset offset, Offset start, string reader)
    {
        if (Newest.FindPartition(partition) is { } known && (offset >= known.Start || start > known.Start || start <= offset))
        {
            throw new ClusterViolationException(
                "KeptForEver", $"{partition} rejected offset {offset} for {reader} with the start {start}, but starts at {known.Start}.");
        }
    }

    public void Look(int node, ClusterMetadata state, ImmutableArray<MetadataEvent> events)
    {
        try
        {
            foreach (MetadataEvent item in events)
            {
                trace?.Note($"node {node}", $"applies {item}");
            }

            if (state.Version > Newest.Version)
            {
                Check(MetadataInvariants.Check(state));
                Check(StepInvariants.Check(Newest, state));
                retention.Look(Newest, state);
                ClusterMetadata before = Newest;
                Newest = state;
                Changed?.Invoke(state);
                foreach (MetadataEvent item in events)
                {
                    Learned?.Invoke(item);
                    if (item is PartitionCompacted swap)
                    {
                        Compacted?.Invoke(swap);
                    }
                    else if (item is ReplicasChanged move)
                    {
                        Moves.Enqueue(move);
                    }
                    else if (item is SegmentSealed { Segment: var done } seal
                        && before.FindPartition(seal.Partition)?.Find(done.Number) is { } open
                        && !open.Replicas.Equals(done.Replicas))
                    {
                        Moves.Enqueue(new ReplicasChanged(seal.Partition, done.Number, open.Replicas, done.Replicas)); // A spare.
                    }
                }
            }

            foreach ((PartitionId id, _, PartitionMetadata partition) in state.Partitions())
            {
                foreach (SegmentMetadata segment in partition.Segments.TakeLast(3))
                {
                    Look(node, new SegmentId(id, segment.Number), segment, state);
                }
            }
        }
        catch (ClusterViolationException violation)
        {
            loop.Fail(violation);
            throw;
        }
    }

    private static void Check(ImmutableArray<string> broken)
    {
        if (!broken.IsEmpty)
        {
            throw new ClusterViolationException("Metadata", string.Join("; ", broken));
        }
    }

    private void Look(int node, SegmentId id, SegmentMetadata segment, ClusterMetadata state)
    {
        if (_leaders.TryGetValue((id, segment.Epoch), out NodeIncarnation leader) && leader != segment.Leader)
        {
            throw new ClusterViolationException(
                "SingleWriter",
                $"{id} has leaders {leader} and {segment.Leader} in epoch {segment.Epoch}, on node {node} at {state.Version}.");
        }

        _leaders[(id, segment.Epoch)] = segment.Leader;
        if (segment.SealedEnd is { } end)
        {
            if (_sealed.TryGetValue(id, out (Offset End, long Version) known) && known.End != end)
            {
                throw new ClusterViolationException(
                    "SealedCountsStable", $"{id} was sealed at {known.End} but now ends at {end}, on node {node} at {state.Version}.");
            }

            _sealed[id] = (end, state.Version.Value);
        }
    }
}
