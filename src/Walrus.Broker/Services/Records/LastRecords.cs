using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>
/// Finds where the last N records of a partition begin. An offset can also hold a transaction marker, an aborted record, or nothing after
/// compaction, so the records must be counted. The search counts ranges backwards from the end: it doubles them until one has too many
/// records, and then bisects that one.
/// </summary>
internal sealed class LastRecords(IPartitionReader reader, PartitionId partition, Offset start, bool isCompacted)
{
    /// <summary>
    /// After this many bytes without a gap in a topic that is not compacted, each older offset counts as a record. Otherwise a request for
    /// a billion records would read them all.
    /// </summary>
    private const long GaplessBytesMax = 256L * 1024 * 1024;

    /// <summary>Makes small records count towards the limit.</summary>
    private const int RecordOverheadBytes = 32;

    private const int FirstRangeMax = 128;
    private const int ReadBytes = 128 * 1024;

    private long _bytesRead;

    public static LastRecords Of(IPartitionReader reader, TopicMetadata topic, PartitionId partition) =>
        new(reader, partition, topic.Partitions[partition.Number.Value].Start, topic.Configuration.Extra.IsCompacted);

    /// <summary>
    /// Returns the offset of the first of the last <paramref name="count"/> records before <paramref name="end"/>, or the log start offset
    /// if there are fewer. Returns null if the records cannot be read.
    /// </summary>
    public async Task<Offset?> FindAsync(Offset end, long count, CancellationToken cancellationToken)
    {
        long floor = start.Value;
        long upper = end.Value;
        long width = FirstRangeMax;
        bool isGapless = true;
        bool isBisecting = false;
        while (count > 0 && upper - floor > count)
        {
            if (isGapless && !isCompacted && _bytesRead >= GaplessBytesMax)
            {
                return new Offset(upper - count);
            }

            if (isBisecting)
            {
                width = Math.Max(count, (upper - floor) / 2);
            }
            else
            {
                width = Math.Min(width, isGapless ? count : upper - floor);
            }

            if (await CountAsync(new Offset(upper - width), new Offset(upper), count + 1, cancellationToken) is not var (found, first))
            {
                return null;
            }

            if (found == count)
            {
                return first;
            }

            if (found > count)
            {
                floor = upper - width;
                isBisecting = true;
                continue;
            }

            if (found != width)
            {
                isGapless = false;
            }

            upper -= width;
            count -= found;
            width *= 2;
        }

        return count == 0 ? Offset.Max(start, end) : new Offset(floor);
    }

    /// <summary>Counts the records in a range, up to <paramref name="limit"/>, and returns the offset of the first.</summary>
    private async Task<(long Count, Offset First)?> CountAsync(Offset from, Offset to, long limit, CancellationToken cancellationToken)
    {
        long count = 0;
        Offset first = to;
        while (from < to && count < limit)
        {
            PartitionRead read = await reader.ReadAsync(partition, from, ReadBytes, cancellationToken);
            if (read.Status is PartitionReadStatus.Unavailable or PartitionReadStatus.Gone)
            {
                return null;
            }

            if (read.Status == PartitionReadStatus.OutOfRange && from < read.Start)
            {
                from = read.Start; // Retention can delete records during the search.
            }
            else
            {
                from = read.Entries is [.., var last] ? last.Offset.Next : to;
            }

            foreach (Entry entry in read.Entries.TakeWhile(entry => entry.Offset < to))
            {
                count++;
                first = Offset.Min(first, entry.Offset);
            }

            _bytesRead += read.Entries.Sum(static entry => RecordOverheadBytes + (long)entry.Value.Length);
        }

        return (count, first);
    }
}
