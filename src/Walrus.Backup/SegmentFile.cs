using System.Runtime.CompilerServices;
using Walrus.ObjectStorage;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>Reads and verifies portable segment files.</summary>
internal static class SegmentFile
{
    private const int ReadBytes = 4 * 1024 * 1024;

    /// <summary>Identifies a file from its header and trailer. Returns null if either is corrupt, or does not match the key.</summary>
    public static async Task<(int Partition, BackupRun Run)?> TryIdentifyAsync(
        IObjectStore store, ObjectInfo file, CancellationToken cancellationToken)
    {
        if (await ReadEndsAsync(store, file, cancellationToken) is not var (segment, trailer))
        {
            return null;
        }

        if (BackupStore.KeyOf(segment, trailer.End) != file.Key)
        {
            return null;
        }

        var run = new BackupRun(segment.Segment.Value, segment.Epoch.Value, segment.First.Value, trailer.End.Value, trailer.FileBytes);
        return (segment.Partition.Value, run with { Records = trailer.Entries });
    }

    /// <summary>Yields a partition's batches with their records, from the file that holds <paramref name="offset"/> on.</summary>
    /// <exception cref="BackupException">A file is missing or corrupt.</exception>
    public static IAsyncEnumerable<(ReadOnlyMemory<byte> Bytes, IReadOnlyList<BatchRecord> Records)> ReadRecordsAsync(
        IObjectStore store, Guid topic, BackupPartition partition, long offset, CancellationToken cancellationToken) =>
        from run in partition.Runs.ToAsyncEnumerable()
        where run.End > offset
        let segment = run.Of(topic, partition.Partition)
        from batch in ReadAsync(store, segment, run, cancellationToken)
        select (batch, RecordBatchReader.TryRead(batch) ?? throw new BackupException(
            $"the backup file {store.NameOf(BackupStore.KeyOf(segment, new Offset(run.End)))} has a batch that cannot be read"));

    /// <summary>
    /// Yields verified batches, each valid until the next iteration. The whole file is verified only when the enumeration ends.
    /// </summary>
    /// <exception cref="BackupException">The file is missing, is not the one that the backup names, or is corrupt.</exception>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        IObjectStore store, PortableSegment expected, BackupRun run, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var key = BackupStore.KeyOf(expected, new Offset(run.End));
        var length = await store.GetLengthAsync(key, cancellationToken);
        if (length != run.Bytes)
        {
            throw Damaged(length is null ? "it is missing" : $"the file has {length} bytes instead of {run.Bytes}");
        }

        if (await ReadEndsAsync(store, new ObjectInfo(key, run.Bytes), cancellationToken) is not var (segment, trailer)
            || segment != expected || trailer.End.Value != run.End)
        {
            throw Damaged("the file's header or trailer is invalid");
        }

        var builder = new PortableSegmentBuilder(segment);
        long at = PortableSegment.HeaderBytes;
        var end = PortableSegment.HeaderBytes + trailer.BatchBytes;
        byte[] buffer = [];
        ReadOnlyMemory<byte> ahead = default;
        while (at < end)
        {
            await FillAsync(PortableBatch.HeaderBytes);
            if (!PortableBatch.TryMeasure(ahead.Span, out var batch) || at + batch.Bytes > end)
            {
                throw Damaged($"the file has no valid record batch at byte {at}");
            }

            await FillAsync(batch.Bytes);
            if (!builder.TryAdd(ahead.Span[..batch.Bytes]))
            {
                throw Damaged($"the batch at byte {at} does not match its checksum");
            }

            yield return ahead[..batch.Bytes];
            at += batch.Bytes;
            ahead = ahead[batch.Bytes..];
        }

        var tail = builder.Complete();
        await FillAsync(tail.Length);
        if (at + tail.Length != run.Bytes || !ahead.Span.SequenceEqual(tail))
        {
            throw Damaged("the file's checksums do not match");
        }

        async ValueTask FillAsync(int bytes)
        {
            if (ahead.Length < bytes)
            {
                var count = (int)Math.Min(Math.Max(bytes, ReadBytes), run.Bytes - at);
                if (buffer.Length < count)
                {
                    buffer = new byte[count];
                }

                if (await store.ReadAsync(key, at, buffer.AsMemory(0, count), cancellationToken) != count)
                {
                    throw Damaged("the file is truncated");
                }

                ahead = buffer.AsMemory(0, count);
            }
        }

        BackupException Damaged(string why) => new($"{store.NameOf(key)} is corrupt: {why}");
    }

    private static async Task<(PortableSegment Segment, PortableSegmentTrailer Trailer)?> ReadEndsAsync(
        IObjectStore store, ObjectInfo file, CancellationToken cancellationToken)
    {
        var header = new byte[PortableSegment.HeaderBytes];
        var end = new byte[PortableSegmentTrailer.Bytes];
        if (file.Length < header.Length + end.Length)
        {
            return null;
        }

        if (await store.ReadAsync(file.Key, 0, header, cancellationToken) != header.Length)
        {
            return null;
        }

        if (await store.ReadAsync(file.Key, file.Length - end.Length, end, cancellationToken) != end.Length)
        {
            return null;
        }

        if (!PortableSegment.TryRead(header, out var segment) || !PortableSegmentTrailer.TryRead(end, file.Length, out var trailer))
        {
            return null;
        }

        return (segment, trailer);
    }
}
