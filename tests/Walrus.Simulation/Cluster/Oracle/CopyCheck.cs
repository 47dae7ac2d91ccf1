using System.Text;
using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>Looks at the copies themselves, past everything that could hide what is wrong with one.</summary>
internal sealed class CopyCheck(ClusterWorld world)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether every sealed segment has all its copies, and nobody has one of what is given up.</summary>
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

    /// <summary>Waits until no copy has anything that cannot be read: what was damaged is replaced by then.</summary>
    /// <exception cref="ClusterViolationException">It takes too long.</exception>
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

    /// <summary>Each copy of a sealed segment holds the very entries that readers are given.</summary>
    /// <exception cref="ClusterViolationException">One does not.</exception>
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
            return "a node does not take part";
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
                    return $"{id} ends at {at} at node {node}";
                }

                at = read.Next;
            }

            return null;
        }
        catch (StorageException damage)
        {
            return $"{id} cannot be read at node {node}: {damage.Message}";
        }
    }

    private void Compare(SegmentId id, SegmentMetadata segment, NodeId node, PartitionText log)
    {
        Offset end = segment.SealedEnd!.Value;
        for (Offset at = Offset.Max(segment.Base, log.Start); at < end;)
        {
            using BatchReadResult? read = Copies(node).Read(id, at, end, 1 << 20);
            string fault = "there is nothing";
            if (read is null
                || !RecordBatches.TryRead(read.Batches.Span, at, end, out IReadOnlyList<Entry> entries, out fault)
                || entries.Count == 0)
            {
                throw new ClusterViolationException(
                    "CopiesEqual",
                    $"{id} from {segment.Base} to {end} cannot be read at {at} at node {node}, which has {Copies(node).Find(id)}: "
                        + $"{read?.From} to {read?.Next}, {fault}");
            }

            foreach (Entry entry in entries)
            {
                if (entry.Offset >= log.Start && Encoding.UTF8.GetString(entry.Value.Span) != log.At(entry.Offset.Value))
                {
                    throw new ClusterViolationException("CopiesEqual", $"{id} holds another entry at {entry.Offset} at node {node}.");
                }
            }

            at = entries[^1].Offset + 1;
        }
    }
}
