using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Cluster.Replication;

namespace Walrus.Cluster;

/// <content>Reconciles local replicas with the metadata.</content>
public sealed partial class SegmentHost
{
    private readonly ConcurrentDictionary<PartitionId, SegmentLeader> _led = new();
    private readonly ConcurrentDictionary<SegmentId, Offset> _lacking = new();
    private ClusterMetadata _known = ClusterMetadata.Empty;
    private LeaseSet _leases = LeaseSet.Empty;

    /// <summary>
    /// Brings the local replicas in line with new cluster metadata: ends lost leaderships, creates logs in the background, closes finished
    /// segments, deletes obsolete replicas and starts new leaderships. Data is deleted only if the metadata proves it obsolete. Ignores
    /// older or empty metadata, and calls before <see cref="StartAsync"/>. Not thread-safe.
    /// </summary>
    public void Reconcile(ClusterMetadata state)
    {
        if (Volatile.Read(ref _running) is not { } running
            || state.Cluster == ClusterId.None
            || ReferenceEquals(state, _known)
            || state.Version < _known.Version)
        {
            return;
        }

        if (!HasSettled(running, state))
        {
            return;
        }

        ClusterMetadata before = _known; // No volatile read is needed, because only this method writes the field.
        bool isFirst = before.Cluster == ClusterId.None;
        bool isBegun = IncludesThisIncarnation(before) != IncludesThisIncarnation(state);
        bool isSame = ReferenceEquals(before.Topics, state.Topics) && !isBegun;
        (LeaseSet leases, LeaseDiff diff) = _leases.Advance(before, state, _own);
        foreach (Lease lease in diff.Revoked)
        {
            if (_led.TryRemove(lease.Partition, out SegmentLeader? leader))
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
            Grant(running, lease, state);
        }

        _leases = leases;
        Volatile.Write(ref _known, state);
    }

    /// <summary>
    /// True once the metadata includes this node's registration since its latest start, and therefore everything committed before the
    /// restart. Until then the node must not follow any leader. Older metadata can show a sealed segment as open, and the node no longer
    /// has a record of having fenced that segment's leader.
    /// </summary>
    private bool IncludesThisIncarnation(ClusterMetadata state) =>
        state.FindNode(_own.Node) is { } known && known.Incarnation >= _own.Incarnation;

    private void ReconcileTopics(Running running, ClusterMetadata before, ClusterMetadata state)
    {
        int kept = 0;
        foreach ((TopicId id, TopicMetadata topic) in state.Topics)
        {
            TopicMetadata? known = before.Topics.GetValueOrDefault(id);
            kept += known is null ? 0 : 1;
            if (ReferenceEquals(known, topic))
            {
                continue;
            }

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

    private void ReconcilePartition(Running running, TopicMetadata topic, int number, PartitionMetadata? before, ClusterMetadata state)
    {
        PartitionId id = topic.PartitionId(number);
        PartitionMetadata partition = topic.Partitions[number];
        for (int trimmed = before?.First.Number.Value ?? int.MaxValue; trimmed < partition.First.Number.Value; trimmed++)
        {
            SegmentId gone = new(id, new SegmentNumber(trimmed));
            _ = _lacking.TryRemove(gone, out _);
            if (running.Copies.Find(gone) is { } copy)
            {
                running.Copies.Delete(copy, "its segment was trimmed");
            }
        }

        foreach (SegmentMetadata segment in partition.Segments)
        {
            if (segment.IsSlot)
            {
                DeleteAbortedOutput(running, new SegmentId(id, segment.Number), partition);
            }
            else if (!ReferenceEquals(before?.Find(segment.Number), segment))
            {
                ReconcileSegment(running, topic, new SegmentId(id, segment.Number), segment, state);
            }
        }

        TrimFront(running, id, partition);
    }

    /// <summary>
    /// Deletes the local replica that a cancelled compaction pass wrote. <paramref name="slot"/> is the empty segment that was reserved for
    /// the pass's output. The replica is kept if the metadata shows that no pass has used the slot yet. A restarted node replays old
    /// metadata, so the replica may belong to a pass that appears later.
    /// </summary>
    private static void DeleteAbortedOutput(Running running, SegmentId slot, PartitionMetadata partition)
    {
        if (running.Copies.Find(slot) is { } copy && partition.FindStored(slot.Number) is { IsSlot: true } empty
            && !partition.IsUnused(empty))
        {
            running.Copies.Delete(copy, "its compaction pass was cancelled");
        }
    }

    /// <summary>
    /// Deletes the records below the log start offset from the local replica of the partition's oldest segment. A sealed segment is skipped
    /// if the replica is incomplete or still needed to recover producer sequence numbers. An unsealed segment is trimmed only when it is
    /// large, to free disk space. Lagging followers then skip the deleted part.
    /// </summary>
    private static void TrimFront(Running running, PartitionId id, PartitionMetadata partition)
    {
        SegmentMetadata first = partition.First;
        if (partition.Trimmed == 0 || running.Copies.Find(new SegmentId(id, first.Number)) is not { Damage: null, Log: { } log } copy)
        {
            return;
        }

        bool isAsked = !partition.Last.IsSequenced && partition.Witness == first;
        if (first.SealedEnd is { } end ? !isAsked && copy.End >= end : log.Statistics.Bytes >= Limits.OpenCopyTrimmedBytesMin)
        {
            running.Copies.Trim(copy, partition.Start);
        }
    }

    private void ReconcileSegment(Running running, TopicMetadata topic, SegmentId id, SegmentMetadata segment, ClusterMetadata state)
    {
        bool isHeld = segment.Replicas.Contains(_own.Node);
        if (segment.SealedEnd is { } end)
        {
            // An empty segment needs no replica, except below format level 2, where a peer may query the replica to recover producer state.
            bool isEmpty = end == segment.Base && (!segment.IsSequenced || state.Level >= FormatLevel.Two);
            LearnSeal(running, id, end, isHeld,
                isEmpty ? "the segment is sealed and empty" : segment.IsRemote ? "the segment is in the object store" : null);
        }
        else if (isHeld && IncludesThisIncarnation(state))
        {
            LocalReplica copy = running.Copies.Make(id, segment.Base, OnLog);
            Follow(
                segment.Status == SegmentStatus.Open && copy.HasContinued(segment.Epoch) ? running.Copies.Continue(copy, OnLog) : copy,
                topic,
                segment);
        }

        void OnLog(LocalReplica copy) => this.OnLog(copy, topic, segment);
    }

    /// <summary>
    /// Applies a segment's seal from the metadata: truncates the local replica to <paramref name="end"/>, and schedules a repair if records
    /// are missing. Deletes the replica if it is not assigned to this node, or if <paramref name="obsolete"/> gives a reason why no node
    /// needs one.
    /// </summary>
    private void LearnSeal(Running running, SegmentId id, Offset end, bool isHeld, string? obsolete)
    {
        LocalReplica? copy = running.Copies.Find(id);
        if (copy is not null && copy.SealedEnd is null)
        {
            copy.SealAt(end);
            running.Copies.Cut(copy, end);
            running.Copies.ForgetNotes(id);
        }

        if (!isHeld || obsolete is not null)
        {
            _ = _lacking.TryRemove(id, out _);
            if (copy is not null && (obsolete is not null || !IsKept(copy)))
            {
                running.Copies.Delete(copy, obsolete ?? "the segment is sealed, and its replicas are assigned to other nodes");
            }
        }
        else if (copy is null || copy.End < end)
        {
            // Schedule a repair. If no records turn out to be missing, the Gaps property removes the entry.
            _lacking[id] = end;
        }
    }

    private void OnLog(LocalReplica copy, TopicMetadata topic, SegmentMetadata segment)
    {
        Follow(copy, topic, segment);
        if (copy is { Leader: { } leader, Log: { } log } && copy.SealedEnd is null)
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
            if (segment.Leader != _own && copy.SealedEnd is null)
            {
                copy.Follow(segment.Leader, segment.Epoch);
            }
        }
    }

    private void Grant(Running running, Lease lease, ClusterMetadata state)
    {
        SegmentId id = new(lease.Partition, lease.Segment);
        if (running.Copies.Find(id) is not { } copy || copy.SealedEnd is not null)
        {
            return;
        }

        if (copy.WasLoaded || copy.Leader is not null)
        {
            _log.NotResumed(id);
            return;
        }

        TopicMetadata topic = state.FindTopic(lease.Partition.Topic)!;
        SegmentLeader leader = new(_own.Node, copy, lease, state.SettingsOf(topic).Acks, running.Parts) { Stores = StoresOf(lease, state) };
        if (!copy.TryLead(leader))
        {
            return; // A failover has already fenced the replica.
        }

        _led[lease.Partition] = leader;
        _counts.Begin(leader);
        PartitionMetadata? partition = topic.Find(lease.Partition.Number);
        SegmentMetadata? previous = partition?.Find(new SegmentNumber(lease.Segment.Value - 1));
        if (previous is { IsSequenced: true } || (previous is { IsSlot: true } && partition!.Witness is not null))
        {
            // Recover producer state now instead of on the first idempotent write. An earlier segment had such writes, so more are likely,
            // and compaction waits for the producer snapshot that the recovery stores.
            Preparer?.Prepare(leader, isUrgent: false);
        }

        if (copy.Log is { } log)
        {
            leader.Open(log);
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
            _led.GetValueOrDefault(topic.PartitionId(number))?.SetPolicy(acks);
        }
    }

    /// <summary>
    /// Deletes the replicas of deleted topics and trimmed segments. Keeps replicas whose topic or segment is newer than this metadata.
    /// </summary>
    private void DeleteObsoleteReplicas(Running running, ClusterMetadata state)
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
            else if (topic.Find(partition.Number) is { } chain && copy.Id.Number.Value < chain.First.Number.Value)
            {
                running.Copies.Delete(copy, "its segment was trimmed");
            }
        }

        foreach ((SegmentId id, _) in _lacking)
        {
            if (state.FindPartition(id.Partition)?.Find(id.Number) is null)
            {
                _ = _lacking.TryRemove(id, out _);
            }
        }
    }
}
