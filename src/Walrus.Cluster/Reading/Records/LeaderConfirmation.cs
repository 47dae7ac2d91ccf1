using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Decides whether to trust a leader's high watermark, which is authoritative only while it is still the leader.</summary>
internal sealed class LeaderConfirmation(IClusterView view, ISegmentPeers peers, TimeProvider time)
{
    private readonly QuorumCheck _proof = new(peers, view.IsLive);

    /// <summary>True if the segment is open and its leader has not restarted, according to local metadata.</summary>
    public bool IsLed(SegmentMetadata segment) =>
        segment.Status == SegmentStatus.Open && view.State.FindNode(segment.Leader.Node)?.CurrentIncarnation == segment.Leader;

    /// <summary>
    /// Returns true if the segment's leader is still the leader, so that its earlier responses can be trusted. For a topic with quorum
    /// acks, a majority of the replicas must confirm this. For other topics the leader alone confirms it, which a restarted leader never
    /// does.
    /// </summary>
    public async ValueTask<bool> HoldsAsync(PartitionId partition, SegmentMetadata segment, CancellationToken cancellationToken) =>
        view.State.FindTopic(partition.Topic) is { } topic && view.State.SettingsOf(topic).Acks != AckPolicy.Quorum
            ? await peers.ConfirmLeaderAsync(
                segment.Leader.Node,
                new ConfirmLeaderRequest(new SegmentId(partition, segment.Number), segment.Epoch),
                cancellationToken) is true
            : await _proof.HoldsAsync(partition, segment, cancellationToken);

    /// <summary>Waits for a metadata change or a short retry delay.</summary>
    public Task ChangeOrPauseAsync(ClusterMetadata seen, CancellationToken cancellationToken) =>
        time.WithinAsync(ClusterTimeouts.ReadPause, either => view.ChangedAsync(seen, either), cancellationToken);
}
