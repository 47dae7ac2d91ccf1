using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Applies metadata changes to the local replicas, and owns this node's leaderships. Thread-safe, except for <see cref="Reconcile"/>.
/// </summary>
internal sealed class ReplicaReconciler(
    ReplicaCatalog catalog,
    SealedReplicas sealedReplicas,
    UnassignedReplicas unassigned,
    DiskReplacement diskReplacement,
    ReplicationLog logger)
{
    /// <summary>
    /// The minimum size at which a replica of an open segment frees the disk space below the log start offset. Smaller replicas wait until
    /// the segment is sealed.
    /// </summary>
    private const long OpenCopyTrimmedBytesMin = 16 * 1024 * 1024;

    private readonly ConcurrentDictionary<PartitionId, SegmentLeader> _leaders = new();
    private readonly CommittedCounts _counts = new();
    private LeaseSet _leases = LeaseSet.Empty;

    /// <inheritdoc cref="SegmentHost.Preparer"/>
    public ISequencePreparer? Preparer { get; set; }

    /// <summary>The leaders of the partitions that this node leads.</summary>
    public IReadOnlyDictionary<PartitionId, SegmentLeader> Leaders => _leaders;

    public SegmentLeader? FindLeader(SegmentId segment) =>
        _leaders.TryGetValue(segment.Partition, out SegmentLeader? leader) && leader.Lease.Segment == segment.Number ? leader : null;

    /// <inheritdoc cref="SegmentHost.CountCommitted"/>
    public IReadOnlyDictionary<TopicId, long> CountCommitted() => _counts.Snapshot();

    /// <inheritdoc cref="SegmentHost.Reconcile"/>
    public void Reconcile(ClusterMetadata state)
    {
        if (catalog.Running is not { } running
            || state.Cluster == ClusterId.None
            || ReferenceEquals(state, catalog.Metadata)
            || state.Version < catalog.Metadata.Version)
        {
            return;
        }

        if (!diskReplacement.HasSettled(running, state))
        {
            return;
        }

        ClusterMetadata before = catalog.Metadata;
        bool isFirst = before.Cluster == ClusterId.None;
        bool isBegun = catalog.IncludesThisIncarnation(before) != catalog.IncludesThisIncarnation(state);
        bool isSame = ReferenceEquals(before.Topics, state.Topics) && !isBegun;
        (LeaseSet leases, LeaseDiff diff) = _leases.Advance(before, state, catalog.Own);
        foreach (Lease lease in diff.Revoked)
        {
            if (_leaders.TryRemove(lease.Partition, out SegmentLeader? leader))
            {
                _ = leader.EndAsync();
                _counts.End(leader, state);
            }
        }

        if (!isSame)
        {
            // Unsealed segments are skipped until the metadata includes this node's latest registration. At that point, process them
            // all.
            ReconcileTopics(running, isBegun ? ClusterMetadata.Empty : before, state);
        }

        if (isFirst || isBegun)
        {
            DeleteObsoleteReplicas(running, state);
        }

        if (before.Configuration != state.Configuration)
        {
            foreach (TopicMetadata topic in state.Topics.Values)
            {
                SetPolicies(state, topic);
            }
        }

        foreach (Lease lease in diff.Granted)
        {
            Grant(running, lease, before, state);
        }

        _leases = leases;
        catalog.Publish(state);
    }

    private void ReconcileTopics(RunningHost running, ClusterMetadata before, ClusterMetadata state)
    {
        int kept = state.Topics.Count;
        foreach ((TopicMetadata? known, TopicMetadata topic) in state.TopicsChangedSince(before))
        {
            kept -= known is null ? 1 : 0;
            if (!ReferenceEquals(known?.Configuration, topic.Configuration))
            {
                SetPolicies(state, topic);
            }

            for (int number = 0; number < topic.Partitions.Length; number++)
            {
                PartitionMetadata? knownPartition = known?.Find(new PartitionNumber(number));
                if (!ReferenceEquals(knownPartition, topic.Partitions[number]))
                {
                    ReconcilePartition(running, topic, number, knownPartition, state);
                }
            }
        }

        if (kept < before.Topics.Count)
        {
            DeleteObsoleteReplicas(running, state);
        }
    }

    private void ReconcilePartition(RunningHost running, TopicMetadata topic, int number, PartitionMetadata? before, ClusterMetadata state)
    {
        PartitionId id = topic.PartitionId(number);
        PartitionMetadata partition = topic.Partitions[number];
        for (int trimmed = before?.First.Number.Value ?? int.MaxValue; trimmed < partition.First.Number.Value; trimmed++)
        {
            SegmentId gone = new(id, new SegmentNumber(trimmed));
            sealedReplicas.CancelRepair(gone);
            if (running.Copies.Find(gone) is { } copy)
            {
                running.Copies.Delete(copy, "its segment was trimmed");
            }
        }

        foreach (SegmentMetadata segment in partition.Segments)
        {
            if (segment.IsSlot)
            {
                UnassignedReplicas.DeleteAbortedOutput(running, new SegmentId(id, segment.Number), partition);
            }
            else if (!ReferenceEquals(before?.Find(segment.Number), segment))
            {
                ReconcileSegment(running, topic, new SegmentId(id, segment.Number), segment, state);
            }
        }

        TrimFront(running, id, partition);
    }

    /// <summary>
    /// Deletes the records below the log start offset from the local replica of the partition's oldest segment. A sealed segment is skipped
    /// if the replica is incomplete or still needed to recover producer sequence numbers. An unsealed segment is trimmed only when it is
    /// large, to free disk space. Lagging followers then skip the deleted part.
    /// </summary>
    private static void TrimFront(RunningHost running, PartitionId id, PartitionMetadata partition)
    {
        SegmentMetadata first = partition.First;
        if (partition.Trimmed == 0 || running.Copies.Find(new SegmentId(id, first.Number)) is not { Damage: null, Log: { } log } copy)
        {
            return;
        }

        bool isAsked = !partition.Last.IsSequenced && partition.Witness == first;
        if (first.SealedEnd is { } end ? !isAsked && copy.End >= end : log.Statistics.Bytes >= OpenCopyTrimmedBytesMin)
        {
            running.Copies.Trim(copy, partition.Start);
        }
    }

    private void ReconcileSegment(RunningHost running, TopicMetadata topic, SegmentId id, SegmentMetadata segment, ClusterMetadata state)
    {
        bool isHeld = segment.Replicas.Contains(catalog.Own.Node);
        if (segment.SealedEnd is { } end)
        {
            bool isEmpty = end == segment.Base;
            LearnSeal(running, id, end, isHeld,
                isEmpty ? "the segment is sealed and empty" : segment.IsRemote ? "the segment is in the object store" : null);
        }
        else if (isHeld && catalog.IncludesThisIncarnation(state))
        {
            LocalReplica copy = running.Copies.Make(id, segment.Base, OnLog);
            Follow(
                segment.Status == SegmentStatus.Open && copy.HasContinued(segment.Epoch) ? running.Copies.Continue(copy, OnLog) : copy,
                topic,
                segment);
        }

        void OnLog(LocalReplica copy) => this.OnLog(running, copy, topic, segment);
    }

    /// <summary>
    /// Applies a segment's seal from the metadata: truncates the local replica to <paramref name="end"/>, and schedules a repair if records
    /// are missing. Deletes the replica if it is not assigned to this node, or if <paramref name="obsolete"/> gives a reason why no node
    /// needs one.
    /// </summary>
    private void LearnSeal(RunningHost running, SegmentId id, Offset end, bool isHeld, string? obsolete)
    {
        LocalReplica? copy = running.Copies.Find(id);
        running.Context.Invariants.Require((copy?.SealedEnd ?? end) == end, "a sealed segment's length never changes");
        if (copy is not null && copy.SealedEnd is null)
        {
            copy.SealAt(end);
            running.Copies.Cut(copy, end);
            running.Copies.ForgetNotes(id);
        }

        if (!isHeld || obsolete is not null)
        {
            sealedReplicas.CancelRepair(id);
            if (copy is not null && (obsolete is not null || !unassigned.IsRetained(copy)))
            {
                running.Copies.Delete(copy, obsolete ?? "the segment is sealed, and its replicas are assigned to other nodes");
            }
        }
        else if (copy is null || copy.End < end)
        {
            sealedReplicas.ScheduleRepair(id, end);
        }
    }

    private void OnLog(RunningHost running, LocalReplica copy, TopicMetadata topic, SegmentMetadata segment)
    {
        Follow(copy, topic, segment);
        if (copy is { Leader: { } leader, Log: { } log } && copy.SealedEnd is null)
        {
            Open(running, leader, log);
        }
    }

    private static void Open(RunningHost running, SegmentLeader leader, PartitionLog log)
    {
        if (leader.ResumeAt > leader.Lease.Base)
        {
            running.Work.Begin("Skipping the offsets of lost records", leader.Segment, _ => leader.OpenAfterLossAsync(log));
        }
        else
        {
            leader.Open(log);
        }
    }

    private void Follow(LocalReplica copy, TopicMetadata topic, SegmentMetadata segment)
    {
        copy.Log?.UsesDiskReserve = topic.IsInternal; // Lets consumers commit offsets on a full disk.
        if (segment.Status == SegmentStatus.Open)
        {
            copy.OpenEpoch = segment.Epoch;
            if (segment.Leader != catalog.Own && copy.SealedEnd is null)
            {
                copy.Follow(segment.Leader, segment.Epoch);
            }
        }
    }

    /// <summary>
    /// Returns a replica's node as it may have been when the segment opened. One metadata update can open a segment and then replace that
    /// node's disk, or restart a follower. The leader must still roll over, because a failover may not trust the replica.
    /// </summary>
    private NodeMetadata AtOpening(NodeMetadata node, ClusterMetadata before) =>
        before.FindNode(node.Id) is { } earlier && (node.Id != catalog.Own.Node || earlier.StoreNumber < node.StoreNumber) ? earlier : node;

    private void Grant(RunningHost running, Lease lease, ClusterMetadata before, ClusterMetadata state)
    {
        SegmentId id = new(lease.Partition, lease.Segment);
        if (running.Copies.Find(id) is not { } copy || copy.SealedEnd is not null)
        {
            return;
        }

        if (copy.WasLoaded || copy.Leader is not null)
        {
            logger.NotResumed(id);
            return;
        }

        TopicMetadata topic = state.FindTopic(lease.Partition.Topic)!;
        PartitionMetadata? partition = topic.Find(lease.Partition.Number);
        SegmentLeader leader = new(catalog.Own.Node, copy, lease, state.SettingsOf(topic).Acks, running.Context)
        {
            Nodes = [.. lease.Replicas.Nodes.Select(state.FindNode).OfType<NodeMetadata>().Select(node => AtOpening(node, before))],
            ResumeAt = partition?.Loss?.ResumeAt ?? Offset.Zero,
        };
        leader.SetMirror(topic.IsMirror);
        if (!copy.TryLead(leader))
        {
            return; // A failover has already fenced the replica.
        }

        _leaders[lease.Partition] = leader;
        _counts.Begin(leader);
        SegmentMetadata? previous = partition?.Find(new SegmentNumber(lease.Segment.Value - 1));
        if (previous is { IsSequenced: true } || (previous is { IsSlot: true } && partition!.Witness is not null))
        {
            // Recover producer state now instead of on the first idempotent write. An earlier segment had such writes, so more are likely,
            // and compaction waits for the producer snapshot that the recovery stores.
            Preparer?.Prepare(leader, isUrgent: false);
        }

        if (copy.Log is { } log)
        {
            Open(running, leader, log);
        }
        else if (copy.Unopened is { } failure)
        {
            leader.FailToOpen(failure);
        }
    }

    private void SetPolicies(ClusterMetadata state, TopicMetadata topic)
    {
        AckPolicy acks = state.SettingsOf(topic).Acks;
        for (int number = 0; number < topic.Partitions.Length; number++)
        {
            if (_leaders.TryGetValue(topic.PartitionId(number), out SegmentLeader? leader))
            {
                leader.SetPolicy(acks);
                leader.SetMirror(topic.IsMirror);
            }
        }
    }

    /// <summary>
    /// Deletes the replicas of deleted topics and trimmed segments. Keeps replicas whose topic or segment is newer than this metadata.
    /// </summary>
    private void DeleteObsoleteReplicas(RunningHost running, ClusterMetadata state)
    {
        foreach (LocalReplica copy in running.Copies.All)
        {
            PartitionId partition = copy.Id.Partition;
            if (state.FindTopic(partition.Topic) is not { } topic)
            {
                if (partition.Topic < state.NextTopic)
                {
                    running.Copies.Delete(copy, "its topic was deleted");
                }
            }
            else if (topic.Find(partition.Number) is { } metadata && copy.Id.Number.Value < metadata.First.Number.Value)
            {
                running.Copies.Delete(copy, "its segment was trimmed");
            }
        }

        sealedReplicas.CancelObsoleteRepairs(state);
    }
}
