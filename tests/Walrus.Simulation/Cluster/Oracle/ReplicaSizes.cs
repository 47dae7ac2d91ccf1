using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// The stored bytes that replicas have reported. A later measurement could be smaller, after a power failure or a truncation, although
/// retention was right.
/// </summary>
internal sealed class ReplicaSizes
{
    private readonly Dictionary<SegmentId, long> _largest = [];
    private readonly List<(SegmentId Segment, Task<ReplicaAges?> Response)> _inFlight = [];

    /// <summary>Records the responses that pass through the result. Adds no continuation, so a seed's schedule stays the same.</summary>
    public ISegmentPeers Observe(ISegmentPeers peers) => new Observer(peers, this);

    public long LargestOf(SegmentId segment)
    {
        Collect();
        return _largest.GetValueOrDefault(segment);
    }

    private void Collect()
    {
        foreach ((SegmentId segment, Task<ReplicaAges?> response) in _inFlight.Where(static one => one.Response.IsCompletedSuccessfully))
        {
            long bytes = response.GetAwaiter().GetResult()?.Bytes ?? 0;
            _largest[segment] = Math.Max(bytes, _largest.GetValueOrDefault(segment));
        }

        _inFlight.RemoveAll(static one => one.Response.IsCompleted);
    }

    private sealed class Observer(ISegmentPeers peers, ReplicaSizes sizes) : PeersInFront(peers)
    {
        public override ValueTask<ReplicaAges?> AgesAsync(NodeId node, AgesRequest request, CancellationToken cancellationToken)
        {
            sizes.Collect();
            Task<ReplicaAges?> response = base.AgesAsync(node, request, cancellationToken).AsTask();
            sizes._inFlight.Add((request.Segment, response));
            return new ValueTask<ReplicaAges?>(response);
        }
    }
}
