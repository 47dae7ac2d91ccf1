using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Reads a partition as one queue sees it: with its own <see cref="HiddenRecords"/>, and without those of others.</summary>
internal static class QueueReads
{
    /// <summary>Like <see cref="IPartitionReader.LendAsync"/>. Without a <paramref name="group"/>, no hidden record is returned.</summary>
    public static async ValueTask<PartitionRead> LendToAsync(
        this IPartitionReader reader, string? group, PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken)
    {
        for (Offset next = from; ; await Task.Yield())
        {
            PartitionRead read = await reader.LendAsync(partition, next, bytesMax, cancellationToken);
            if (read.Status != PartitionReadStatus.Entries)
            {
                return next > from ? read with { Next = Offset.Max(read.Next, next) } : read;
            }

            if (!read.Entries.Any(static record => HiddenRecords.OwnerOf(record) is not null))
            {
                return read;
            }

            Entry[] visible = [.. read.Entries.Select(record => HiddenRecords.ShowTo(group, record)).OfType<Entry>()];
            if (visible.Length > 0)
            {
                return read with { Entries = visible };
            }

            next = read.Entries[^1].Offset.Next;
            read.Buffer?.Release();
            bytesMax = Math.Clamp(2 * bytesMax, 4_096, PortableSegment.PieceBytesMax);
        }
    }

    /// <summary>Like <see cref="LendToAsync"/>, but copies the values.</summary>
    public static async ValueTask<PartitionRead> ReadForAsync(
        this IPartitionReader reader, string? group, PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken)
    {
        PartitionRead read = await reader.LendToAsync(group, partition, from, bytesMax, cancellationToken);
        Entry[] copies = [.. read.Entries.Select(static record => record with { Value = record.Value.ToArray() })];
        read.Buffer?.Release();
        return read with { Entries = copies, Buffer = null };
    }
}
