using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>Reports the unfinished records that retention, DeleteRecords or compaction has removed from a queue.</summary>
internal static class QueueRemovals
{
    /// <summary>Call every few seconds. The caller must hold the queue's lock.</summary>
    public static void Report(QueueContext queue, QueueLedger ledger)
    {
        ledger.Configure();
        if (ledger.IsClosed || !ledger.Deliveries.IsCreated || queue.FindTopic() is not { } topic)
        {
            return;
        }

        ledger.ForgetAllDeleted();
        foreach ((PartitionNumber partition, Deliveries part) in ledger.Deliveries.Partitions)
        {
            if (ledger.Deliveries.Policy is not null && part.Trimmed.Count + part.Skipped.Count > 0)
            {
                ReportPartition(queue, topic, partition, part);
                ledger.StorePosition(partition, part);
            }

            part.Trimmed = default;
            part.Skipped = default;
        }
    }

    private static void ReportPartition(QueueContext queue, TopicMetadata topic, PartitionNumber partition, Deliveries part)
    {
        CoordinatorContext node = queue.Node;
        if (part.Trimmed.Count > 0)
        {
            node.Losses.AddDeleted(new QueueLoss(queue.Key, part.Trimmed.Count, node.Time.GetUtcNow()));
            node.Log.RecordsDeleted(queue.Key.Name, topic.Name, partition, part.Trimmed);
        }

        if (part.Skipped.Count > 0 && topic.Configuration.Extra.IsCompacted)
        {
            node.Losses.AddCompacted(part.Skipped.Count);
            node.Log.RecordsCompacted(queue.Key.Name, topic.Name, partition, part.Skipped);
        }
    }
}
