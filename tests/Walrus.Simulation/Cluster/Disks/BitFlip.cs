using Walrus.Cluster;
using Walrus.Storage;
using Walrus.Storage.Files;
using Walrus.Testing.Disks;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Flips a bit of a sealed replica, in the journal or in a pack. The node knows of the seal, so later journal records prove that the data
/// was durable. Corruption of the last flushed write would be indistinguishable from a torn write.
/// </summary>
internal sealed class BitFlip(Random dice)
{
    /// <summary>Returns the position of the flipped bit, or null if the node has no sealed data.</summary>
    public string? TryStrike(SimNode node)
    {
        (SegmentId Id, SegmentMetadata Segment)[] sealedCopies =
        [
            .. node.View.State.Partitions()
            .SelectMany(item => item.Partition.Segments.Select(segment => (new SegmentId(item.Id, segment.Number), segment)))
                .Where(item =>
                    item.segment.SealedEnd > item.segment.Base && node.Data.Segments.Find(item.Item1)?.End == item.segment.SealedEnd),
        ];
        if (sealedCopies.Length == 0)
        {
            return null;
        }

        (SegmentId id, SegmentMetadata struck) = sealedCopies[dice.Next(sealedCopies.Length)];
        Offset from = struck.Base + dice.Next((int)(struck.SealedEnd!.Value - struck.Base));
        try
        {
            // Reads only one batch, because batches are not contiguous on the disk.
            using BatchReadResult? read = node.Data.Segments.Read(id, from, struck.SealedEnd.Value, 1);
            return read is { Batches.Length: > 0 } && Find(node.Disk, "/data", read.Batches.Span) is { } found
                ? Flip(node.Disk, found, read.Batches.Length, $"{id} at {from}")
                : null;
        }
        catch (StorageException)
        {
            return null; // The replica is already corrupt, or the store has failed.
        }
    }

    private string Flip(SimFileSystem disk, (string Path, long Position) found, int length, string whose)
    {
        long position = found.Position + dice.Next(length);
        disk.Corrupt(found.Path, position, (byte)(1 << dice.Next(8)));
        return $"{whose}, {found.Path} byte {position}";
    }

    private static (string Path, long Position)? Find(SimFileSystem disk, string directory, ReadOnlySpan<byte> bytes)
    {
        foreach (string name in disk.List(directory).Order(StringComparer.Ordinal))
        {
            string path = $"{directory}/{name}";
            if (disk.DirectoryExists(path))
            {
                if (Find(disk, path, bytes) is { } below)
                {
                    return below;
                }

                continue;
            }

            using IFile file = disk.Open(path, FileOpening.ExistingReadOnly);
            byte[] all = new byte[file.Length];
            _ = file.Read(0, all);
            int at = all.AsSpan().IndexOf(bytes);
            if (at >= 0)
            {
                return (path, at);
            }
        }

        return null;
    }
}
