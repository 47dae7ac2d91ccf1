using System.Buffers.Binary;
using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication.Producers;

/// <summary>The encoded producer index of a replica's committed batches below <paramref name="End"/>.</summary>
internal sealed record ProducerCheckpoint(SegmentId Segment, Offset End, ReadOnlyMemory<byte> Table);

/// <summary>
/// Stores the latest producer checkpoint of each local replica, all in one engine topic (docs/internals/formats/producers.md). They are
/// derived data: without one, a replica is scanned from its start. One writer; <see cref="Find"/> is thread-safe.
/// </summary>
internal sealed class ProducerCheckpointLog(LogEngine engine)
{
    private const int HeadBytes = sizeof(long) + sizeof(int) + sizeof(long); // topic, partition, end
    private const int ObsoleteBytesMin = 256 * 1024;

    private static readonly TopicName Name = new("__seg.producers");

    private readonly ConcurrentDictionary<SegmentId, ProducerCheckpoint> _latest = new();

    /// <summary>How much more can be appended before the obsolete checkpoints are removed.</summary>
    private long _bytesUntilRewrite = ObsoleteBytesMin;

    public ProducerCheckpoint? Find(SegmentId segment) => _latest.GetValueOrDefault(segment);

    public void Load()
    {
        if (engine.FindTopic(Name)?.Partitions[0] is not { } log)
        {
            return;
        }

        _bytesUntilRewrite -= log.Statistics.Bytes;
        try
        {
            Replay(log);
        }
        catch (StoreCorruptException)
        {
            _bytesUntilRewrite = 0; // The checkpoints that were read are older, but still true.
        }
    }

    /// <summary>Appends checkpoints. The journal's order ensures that none outlives its batches in a power failure.</summary>
    /// <exception cref="StorageException">The write failed. The earlier checkpoints stay valid.</exception>
    public async Task AddAsync(IReadOnlyList<ProducerCheckpoint> checkpoints, Func<SegmentId, bool> isNeeded)
    {
        foreach (ProducerCheckpoint checkpoint in checkpoints)
        {
            _latest[checkpoint.Segment] = checkpoint;
        }

        PartitionLog log = (await engine.CreateTopicAsync(Name)).Partitions[0];
        if (_bytesUntilRewrite > 0)
        {
            _bytesUntilRewrite -= await AppendAsync(log, checkpoints);
            return;
        }

        foreach (SegmentId obsolete in _latest.Keys.Where(segment => !isNeeded(segment)))
        {
            _ = _latest.TryRemove(obsolete, out _);
        }

        Offset start = log.End;
        long liveBytes = await AppendAsync(log, _latest.Values.OrderBy(static one => (one.Segment.Partition, one.Segment.Number.Value)));
        _ = await log.TrimAsync(start);
        _bytesUntilRewrite = Math.Max(2 * liveBytes, ObsoleteBytesMin);
    }

    private static byte[] Encode(ProducerCheckpoint checkpoint)
    {
        byte[] bytes = new byte[HeadBytes + checkpoint.Table.Length];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, checkpoint.Segment.Partition.Topic.Value);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(8), checkpoint.Segment.Partition.Number.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(12), checkpoint.End.Value);
        checkpoint.Table.CopyTo(bytes.AsMemory(HeadBytes));
        return bytes;
    }

    private static ProducerCheckpoint? Decode(SegmentNumber segment, byte[] bytes)
    {
        if (bytes.Length <= HeadBytes)
        {
            return null;
        }

        long topic = BinaryPrimitives.ReadInt64LittleEndian(bytes);
        int partition = BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(8));
        long end = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(12));
        if (topic is <= 0 or > Offset.NumberMax || partition is < 0 or >= PartitionNumber.PartitionsMax || end < 0)
        {
            return null;
        }

        SegmentId id = new(new PartitionId(new TopicId(topic), new PartitionNumber(partition)), segment);
        return new ProducerCheckpoint(id, new Offset(end), bytes.AsMemory(HeadBytes));
    }

    /// <summary>Returns the bytes written.</summary>
    private async Task<long> AppendAsync(PartitionLog log, IEnumerable<ProducerCheckpoint> checkpoints)
    {
        int pieceBytesMax = Math.Min(ProducerSnapshotChunks.PieceBytes, engine.BatchBytesMax / 4);
        List<NewEntry> batch = [];
        long total = 0;
        long appended = 0;
        foreach (byte[] piece in checkpoints.SelectMany(one => ProducerSnapshotChunks.Cut(one.Segment.Number, Encode(one), pieceBytesMax)))
        {
            if (total - appended >= pieceBytesMax)
            {
                _ = await log.AppendAsync([.. batch]);
                batch.Clear();
                appended = total;
            }

            batch.Add(new NewEntry(piece));
            total += piece.Length;
        }

        if (batch.Count > 0)
        {
            _ = await log.AppendAsync([.. batch]);
        }

        return total;
    }

    private void Replay(PartitionLog log)
    {
        ProducerSnapshotChunks pieces = new();
        for (Offset at = log.Start; at < log.End;)
        {
            using ReadResult read = log.Read(at, PartitionLog.ReadBytesDefault, Visibility.Written);
            foreach (EntryView entry in read.Entries)
            {
                pieces.Add(entry.Value);
                if (pieces.Last is var (segment, bytes) && Decode(segment, bytes) is { } checkpoint)
                {
                    _latest[checkpoint.Segment] = checkpoint;
                }
            }

            at = read.Next;
        }
    }
}
