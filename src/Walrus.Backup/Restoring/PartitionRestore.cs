using System.Buffers;
using Walrus.Client;
using Walrus.ObjectStorage;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>
/// Appends one partition of a backup to a topic, as an idempotent producer, and checks that every record gets its original offset.
/// </summary>
internal sealed class PartitionRestore(
    IObjectStore store, BackupTopic topic, BackupPartition partition, TopicName target, BatchCompressor compressor)
{
    private const int BatchBytes = 512 * 1024;

    /// <summary>
    /// True if an interrupted restore could have left the partition in this state. A higher start offset is accepted for a fully restored
    /// partition, because retention may have deleted its oldest records.
    /// </summary>
    public bool CanResume(PartitionState state) => state.StartOffset == partition.Start
        ? state.EndOffset <= partition.End
        : state.StartOffset > partition.Start && state.EndOffset == partition.End;

    /// <summary>Checks that the partition's first and last record are those of the backup.</summary>
    /// <exception cref="BackupException">The partition has other records.</exception>
    public async Task CheckRestoredAsync(RetryingClient cluster, TopicState present, CancellationToken cancellationToken)
    {
        var (state, sample) = (present.Partitions[partition.Partition], new RecordSample(cluster, store, topic.Saved.Uuid));
        var start = Math.Max(state.StartOffset, partition.Start);
        foreach (var from in state.EndOffset > start ? new[] { start, state.EndOffset.Value - 1 } : [])
        {
            if (await sample.FindMismatchAsync(partition with { Start = from }, target, present.Id, cancellationToken) is { } offset)
            {
                throw new BackupException(
                    $"partition {partition.Partition} of topic '{target}' has another record at offset {offset} than the backup, so "
                        + $"--resume cannot continue it: use --as NAME, or run `topics delete {target}`; nothing was changed");
            }
        }
    }

    /// <summary>
    /// Appends the backup's records from offset <paramref name="logEnd"/> on. Null appends all records. The broker rejects
    /// a batch that would get other offsets.
    /// </summary>
    public async Task RunAsync(
        RetryingClient cluster, long? logEnd, TopicId id, ICopyProgress progress, CancellationToken cancellationToken)
    {
        var from = logEnd ?? partition.Start;
        progress.Add(partition.CountRecordsBefore(from), 0);
        var grant = await cluster.RetryAsync(client => client.NewProducerAsync(cancellationToken), cancellationToken);
        var batches = new BatchRegrouper(from, partition.End, new ProducerStamp(grant.Id, grant.Epoch, SequenceNumber.First), BatchBytes);
        await foreach (var (batch, _) in SegmentFile.ReadRecordsAsync(store, topic.Saved.Uuid, partition, from, cancellationToken))
        {
            batches.Add(batch.Span);
            await SendAsync(ProducerLimits.BatchesInFlightMax);
        }

        batches.Finish();
        await SendAsync(1);

        async Task SendAsync(int countMin)
        {
            while (batches.Completed.Count >= countMin)
            {
                await cluster.RetryAsync(
                    client => AppendAsync(client, id, batches.Completed, progress, cancellationToken), cancellationToken);
            }
        }
    }

    /// <summary>
    /// Sends as many queued batches as a producer may have in flight. Unacknowledged batches stay in the queue, so a retry sends them
    /// again.
    /// </summary>
    private async Task AppendAsync(
        WalrusClient client, TopicId id, Queue<RegroupedBatch> queue, ICopyProgress progress, CancellationToken cancellationToken)
    {
        var inFlight = queue.Take(ProducerLimits.BatchesInFlightMax).Select(batch =>
        {
            var frame = new ArrayBufferWriter<byte>();
            var condition = new AppendCondition(id, new Offset(batch.First - batch.Skipped), IsMirrored: false);
            var bytes = compressor.Compress(batch.Bytes, new byte[batch.Bytes.Length]);
            RequestWriter.WriteAppendAt(frame, target, partition.Partition, condition, bytes);
            return client.AppendAsync(target, frame.WrittenMemory, cancellationToken);
        }).ToArray();
        await ((Task)Task.WhenAll(inFlight)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var append in inFlight)
        {
            if (append.Exception?.InnerException is ServerErrorException { Code: ServerErrorCode.ConditionFailed })
            {
                throw new BackupException(
                    $"topic '{target}' changed before offset {queue.Peek().First} was restored: stop other producers of this topic, "
                    + $"then delete the topic and restore it again");
            }

            var stored = await append;
            var batch = queue.Dequeue();
            if (stored.Offset != batch.First)
            {
                throw new BackupException(
                    $"the record with offset {batch.First} of topic '{target}' was restored at offset {stored.Offset}: stop other "
                    + $"producers of this topic, then delete the topic and restore it again");
            }

            progress.Add(Math.Min(batch.Count, batch.End - partition.Start), batch.Bytes.Length);
        }
    }
}
