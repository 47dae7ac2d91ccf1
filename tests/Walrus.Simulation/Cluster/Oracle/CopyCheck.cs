using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>Reads the replicas directly, so that no failover of a read can hide a faulty one.</summary>
internal sealed class CopyCheck(ClusterWorld world)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether every sealed segment has all its replicas, and no node has a replica of a trimmed segment.</summary>
    public bool AreWhole(PartitionId partition)
    {
        PartitionMetadata known = world.Oracle.Metadata.Newest.FindPartition(partition)!;
        return known.Segments
                .Where(segment => segment.SealedEnd > segment.Base)
                .All(segment =>
                    segment.Replicas.Nodes.All(node =>
                        Copies(node).Find(new SegmentId(partition, segment.Number))?.End == segment.SealedEnd))
            && Enumerable.Range(1, known.First.Number.Value - 1)
                .Concat(known.Segments.Where(segment => segment.IsSlot).Select(slot => slot.Number.Value))
                .All(gone =>
                    world.Up.Values.All(node => node.Data.Segments.Find(new SegmentId(partition, new SegmentNumber(gone))) is null));
    }

    /// <summary>Waits until every replica is readable, which means that the corrupt ones have been replaced.</summary>
    /// <exception cref="ClusterViolationException">The timeout expired.</exception>
    public async Task UntilSoundAsync(TimeSpan patience)
    {
        long began = world.Clock.GetTimestamp();
        while (FindDamage() is { } damage)
        {
            if (world.Clock.GetElapsedTime(began) > patience)
            {
                throw new ClusterViolationException("DamageHeals", damage);
            }

            await Task.Delay(Pause, world.Clock);
        }
    }

    /// <summary>Checks that each replica has exactly the records that readers receive.</summary>
    /// <exception cref="ClusterViolationException">A replica differs.</exception>
    public void Compare(PartitionId partition, PartitionMetadata whole, PartitionText log)
    {
        foreach (SegmentMetadata segment in whole.Segments.Where(segment => !segment.IsSlot))
        {
            SegmentId id = new(partition, segment.Number);
            Offset end = segment.SealedEnd ?? Offset.Min(CommittedEnd(id, segment), log.End);
            foreach (NodeId node in segment.Replicas.Nodes.Where(_ => end > segment.Base))
            {
                Compare(id, segment, end, node, log);
            }
        }
    }

    private SegmentHost Copies(NodeId node) => world.Up[(int)node.Value].Data.Segments;

    private string? FindDamage()
    {
        if (!world.AreAllUp)
        {
            return "a node is not active";
        }

        foreach ((PartitionId id, _, PartitionMetadata partition) in world.Oracle.Metadata.Newest.Partitions())
        {
            foreach (SegmentMetadata segment in partition.Segments.Where(segment => !segment.IsSlot))
            {
                SegmentId segmentId = new(id, segment.Number);
                Offset end = segment.SealedEnd ?? CommittedEnd(segmentId, segment);
                foreach (NodeId node in segment.Replicas.Nodes)
                {
                    if (FindDamage(segmentId, Offset.Max(segment.Base, partition.Start), end, node) is { } damage)
                    {
                        return damage;
                    }
                }
            }
        }

        return null;
    }

    /// <summary>Returns an open segment's high watermark, as far as every replica has records. A follower may lag by a moment.</summary>
    private Offset CommittedEnd(SegmentId id, SegmentMetadata segment) =>
        segment.Replicas.Nodes.Min(node => world.Up.GetValueOrDefault((int)node.Value)?.Data.Segments.Find(id)?.Committed ?? segment.Base);

    private string? FindDamage(SegmentId id, Offset start, Offset end, NodeId node)
    {
        try
        {
            Offset at = start;
            while (at < end)
            {
                using BatchReadResult? read = Copies(node).Read(id, at, end, 1 << 20);
                if (read is null)
                {
                    return $"{id} ends at {at} on node {node}";
                }

                at = read.Next;
            }

            return null;
        }
        catch (StorageException damage)
        {
            return $"{id} cannot be read on node {node}: {damage.Message}";
        }
    }

    private void Compare(SegmentId id, SegmentMetadata segment, Offset end, NodeId node, PartitionText log)
    {
        for (Offset at = Offset.Max(segment.Base, log.Start); at < end;)
        {
            using BatchReadResult? read = Copies(node).Read(id, at, end, 1 << 20);
            string fault = "no records";
            if (read is null
                || !RecordBatches.TryRead(read.Batches.Span, at, end, out IReadOnlyList<Entry> entries, out fault)
                || entries.Count == 0)
            {
                throw new ClusterViolationException(
                    "CopiesEqual",
                    $"{id} from {segment.Base} to {end} cannot be read at {at} on node {node}, which has {Copies(node).Find(id)}: "
                        + $"{read?.From} to {read?.Next}, {fault}");
            }

            foreach (Entry entry in entries)
            {
                if (entry.Offset >= log.Start && Encoding.UTF8.GetString(entry.Value.Span) != log.At(entry.Offset.Value))
                {
                    throw new ClusterViolationException("CopiesEqual", $"{id} has a different record at {entry.Offset} on node {node}.");
                }
            }

            at = entries[^1].Offset + 1;
        }
    }
}
