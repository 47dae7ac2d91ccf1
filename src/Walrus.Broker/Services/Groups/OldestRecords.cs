using System.Collections.Concurrent;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>The first record at or after a position.</summary>
/// <param name="Time">Its timestamp, in Unix milliseconds.</param>
/// <param name="RetentionUsed">How near retention is to deleting it, from 0 to about 1. It is 0 in a topic that keeps everything.</param>
internal readonly record struct OldestRecord(long Time, double RetentionUsed)
{
    public static OldestRecord? Older(OldestRecord? one, OldestRecord? other) => (one, other) is ({ } first, { } second)
        ? new OldestRecord(Math.Min(first.Time, second.Time), Math.Max(first.RetentionUsed, second.RetentionUsed))
        : one ?? other;
}

/// <summary>Finds the age of unprocessed records. A position that does not move is read once. Thread-safe.</summary>
internal sealed class OldestRecords(IClusterView view, IPartitionReader reader, TimeProvider time)
{
    private const int PositionsMax = 50_000;

    private readonly ConcurrentDictionary<(PartitionId, Offset, string? Queue), (Offset At, long Time)> _found = [];

    /// <summary>Uses the segments' arrival times where it has them, because retention does, and producers choose the timestamps.</summary>
    public static double RetentionUsed(PartitionMetadata partition, RetentionBounds retention, Offset at, long timestamp, long now)
    {
        long arrival = timestamp;
        long laterBytes = 0;
        foreach (SegmentMetadata segment in partition.Segments)
        {
            bool isEarlier = segment.SealedEnd <= at;
            laterBytes += isEarlier ? 0 : segment.KnownBytes ?? 0;
            if (segment.Base <= at && segment.Facts.Times is { } times)
            {
                long first = isEarlier ? times.Last.UnixMilliseconds : times.First.UnixMilliseconds;
                arrival = Math.Clamp(arrival, first, isEarlier ? long.MaxValue : times.Last.UnixMilliseconds);
            }
        }

        double byAge = retention.AgeMax is { } age ? ((double)now - arrival) / age.TotalMilliseconds : 0;
        double bySize = retention.BytesMax is { } bytes ? (double)laterBytes / Math.Max(1, bytes) : 0;
        return Math.Max(byAge, bySize);
    }

    /// <summary>The value is null if no committed record follows the position. A <paramref name="queue"/> sees its retries.</summary>
    public async ValueTask<Result<OldestRecord?>> FindAsync(
        TopicMetadata topic, PartitionNumber number, Offset position, string? queue = null)
    {
        if (topic.Find(number) is not { } partition)
        {
            return default(OldestRecord?);
        }

        PartitionId id = topic.PartitionId(number.Value);
        Offset from = Offset.Max(position, partition.Start);
        if (!_found.TryGetValue((id, from, queue), out (Offset At, long Time) record) || topic.Configuration.Extra.IsCompacted)
        {
            PartitionRead read = await ReadAsync(id, partition, from, queue);
            if (read.Entries is not [var first, ..])
            {
                return read.Status == PartitionReadStatus.AtEnd ? default(OldestRecord?) : BrokerError.Unavailable(read.Reason);
            }

            if (_found.Count >= PositionsMax)
            {
                _found.Clear();
            }

            record = _found[(id, from, queue)] = (first.Offset, first.Timestamp.UnixMilliseconds);
        }

        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        RetentionBounds retention = view.State.SettingsOf(topic).Retention;
        double used = retention == RetentionBounds.Keep ? 0 : RetentionUsed(partition, retention, record.At, record.Time, now);
        return new OldestRecord(Math.Clamp(record.Time, 0, Math.Max(0, now)), used);
    }

    private async ValueTask<PartitionRead> ReadAsync(PartitionId id, PartitionMetadata partition, Offset from, string? queue)
    {
        if (PartitionReplicas.IsOffline(view, partition))
        {
            return new PartitionRead(PartitionReadStatus.Unavailable, [], default, $"{view.State.NameOf(id)} is offline");
        }

        try
        {
            return await reader.ReadForAsync(queue, id, from, bytesMax: 1, CancellationToken.None);
        }
        catch (StorageException failure)
        {
            return new PartitionRead(PartitionReadStatus.Unavailable, [], default, failure.Message);
        }
    }
}
