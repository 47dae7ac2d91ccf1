using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Scanning;
using Walrus.Testing.Disks;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Flips a bit of a replica, in the journal or in a pack. Later journal records must prove that the data was durable, because corruption of
/// the last flushed write would be indistinguishable from a torn write. A node that knows of a segment's seal has such records.
/// </summary>
internal sealed class BitFlip(Random dice)
{
    /// <summary>Returns the position of the flipped bit, or null if the node has no suitable data.</summary>
    public string? TryStrike(SimNode node)
    {
        bool prefersOpen = dice.Next(2) == 0;
        return TryStrike(node, isOpen: prefersOpen) ?? TryStrike(node, isOpen: !prefersOpen);
    }

    /// <summary>Returns the end of the records that may be corrupted, or null.</summary>
    private static Offset? EndOf(SegmentMetadata segment, ReplicaExtent? replica, bool isOpen)
    {
        if (!isOpen)
        {
            return replica?.End == segment.SealedEnd ? segment.SealedEnd : null;
        }

        // With two replicas, a failover can seal uncommitted records that only one of them has (decision 0008).
        return segment.Status != SegmentStatus.Open ? null : segment.Replicas.Count > 2 ? replica?.End : replica?.Committed;
    }

    private static bool IsProvenDurable(SimFileSystem disk, (string Path, long Position) found)
    {
        if (found.Path.EndsWith(".pack", StringComparison.Ordinal))
        {
            return true;
        }

        SimFileSystem durable = disk.CrashLosingUnflushed();
        if (!durable.List("/data/journal").Contains(Path.GetFileName(found.Path)))
        {
            return false;
        }

        using IFile file = durable.Open(found.Path, FileOpening.ExistingReadOnly);
        using TolerantWindow window = new(file, long.MaxValue, CancellationToken.None);
        if (JournalFileHeader.TryRead(window.From(0, JournalFileHeader.Bytes), out JournalFileHeader header) != HeaderCheck.Good)
        {
            return false;
        }

        RecordScan scan = new(window, found.Position - RecordFrame.Bytes, header.Generation, FileChecksumSeed.OfJournal(header.Store.Salt));
        while (scan.Step() == ScanStep.Record)
        {
            if (scan.Frame.FlushedTo > new JournalPosition(header.Generation, (int)found.Position))
            {
                return true;
            }
        }

        return false;
    }

    private string? TryStrike(SimNode node, bool isOpen)
    {
        (SegmentId Id, Offset Base, Offset End)[] replicas =
        [
            .. from item in node.View.State.Partitions()
               from segment in item.Partition.Segments
               let id = new SegmentId(item.Id, segment.Number)
               let end = EndOf(segment, node.Data.Segments.Find(id), isOpen)
               where end > segment.Base
               select (id, segment.Base, end.Value),
        ];
        if (replicas.Length == 0)
        {
            return null;
        }

        (SegmentId struck, Offset first, Offset last) = replicas[dice.Next(replicas.Length)];
        Offset at = first + dice.Next((int)(last - first));
        try
        {
            // Reads only one batch, because batches are not contiguous on the disk.
            using BatchReadResult? read = node.Data.Segments.Read(struck, at, last, 1);
            return read is { Batches.Length: > 0 } && Find(node.Disk, "/data", read.Batches.Span) is { } found
                && (!isOpen || (read.Next <= last && IsProvenDurable(node.Disk, found)))
                ? Flip(node.Disk, found, read.Batches.Length, $"{(isOpen ? "open" : "sealed")} segment {struck} at {at}")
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
