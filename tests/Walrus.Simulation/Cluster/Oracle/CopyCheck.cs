using System.Text;
using Walrus.Cluster;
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

    /// <summary>Checks that each replica of a sealed segment has exactly the records that readers receive.</summary>
    /// <exception cref="ClusterViolationException">A replica differs.</exception>
    public void Compare(PartitionId partition, PartitionMetadata whole, PartitionText log)
    {
        foreach (SegmentMetadata segment in whole.Segments.Where(segment => segment.SealedEnd > segment.Base))
        {
            foreach (NodeId node in segment.Replicas.Nodes)
            {
                Compare(new SegmentId(partition, segment.Number), segment, node, log);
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
            foreach (SegmentMetadata segment in partition.Segments.Where(segment => segment.SealedEnd > segment.Base))
            {
                foreach (NodeId node in segment.Replicas.Nodes)
                {
                    if (FindDamage(
                        new SegmentId(id, segment.Number), Offset.Max(segment.Base, partition.Start), segment, node) is { } damage)
                    {
                        return damage;
                    }
                }
            }
        }

        return null;
    }

    private string? FindDamage(SegmentId id, Offset start, SegmentMetadata segment, NodeId node)
    {
        try
        {
            Offset at = start;
            while (at < segment.SealedEnd)
            {
                using BatchReadResult? read = Copies(node).Read(id, at, segment.SealedEnd.Value, 1 << 20);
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

    private void Compare(SegmentId id, SegmentMetadata segment, NodeId node, PartitionText log)
    {
        Offset end = segment.SealedEnd!.Value;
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
