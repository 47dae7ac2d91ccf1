namespace Walrus.Cluster;

/// <summary>Decides whether to trust a leader's high watermark, which is authoritative only while it is still the leader.</summary>
internal sealed class LeaderConfirmation(IClusterView view, ISegmentPeers peers, TimeProvider time)
{
    private readonly QuorumCheck _proof = new(peers, view.IsLive);

    /// <summary>True if the segment is open and its leader has not restarted, according to local metadata.</summary>
    public bool IsLed(SegmentMetadata segment) =>
        segment.Status == SegmentStatus.Open && view.State.FindNode(segment.Leader.Node)?.Life == segment.Leader;

    /// <summary>
    /// Confirms leadership, which validates the leader's earlier responses. Topics with quorum acks need a quorum check. For others, the
    /// leader's own confirmation suffices, provided that it has not restarted.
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
        time.WithinAsync(Limits.ReadPause, either => view.ChangedAsync(seen, either), cancellationToken);
}
