namespace Walrus.Cluster;

/// <summary>When a segment's leader is believed about where the segment ends: it alone knows what is acknowledged, as long as it leads.</summary>
internal sealed class LeaderTail(IClusterView view, ISegmentPeers peers, TimeProvider time)
{
    private readonly QuorumCheck _proof = new(peers, view.IsLive);

    /// <summary>Whether the segment takes entries, and the life that leads it is its node's present one, as far as is known here.</summary>
    public bool IsLed(SegmentMetadata segment) =>
        segment.Status == SegmentStatus.Open && view.State.FindNode(segment.Leader.Node)?.Life == segment.Leader;

    /// <summary>
    /// True when what the leader said before this call was true. Where an acknowledgement does not wait for a quorum, nothing is promised about what readers do
    /// not see yet, and the leader's word is enough; but not that of one that has started again, which does not know what they have seen.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<bool> HoldsAsync(PartitionId partition, SegmentMetadata segment, CancellationToken cancellationToken) =>
        view.State.FindTopic(partition.Topic) is { } topic && view.State.SettingsOf(topic).Acks != AckPolicy.Quorum
            ? await peers.StandAsync(segment.Leader.Node, new StandRequest(new SegmentId(partition, segment.Number), segment.Epoch), cancellationToken) is true
            : await _proof.HoldsAsync(partition, segment, cancellationToken);

    /// <summary>Completes when the metadata has changed, or some time has passed in which the leader's link may have come back.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task ChangeOrPauseAsync(ClusterMetadata seen, CancellationToken cancellationToken) =>
        time.WithinAsync(Limits.ReadPause, either => view.ChangedAsync(seen, either), cancellationToken);
}
