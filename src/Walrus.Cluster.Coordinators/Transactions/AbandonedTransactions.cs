using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;
using Walrus.Kafka;
using Walrus.Kafka.Transactions;
using Walrus.Storage;

namespace Walrus.Cluster.Coordinators;

/// <summary>
/// Aborts transactions that are open in a local partition or group but unknown to every coordinator. This can happen only after
/// acknowledged records were lost, for example in a power failure of several nodes with <c>--fsync none</c>.
/// </summary>
internal sealed partial class AbandonedTransactions(
    IClusterView view, SegmentHost segments, GroupHost groups, TransactionService transactions, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>Checks regularly until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);

            // A transaction with a long timeout is overdue in all its partitions, so the coordinators are queried once for each producer.
            HashSet<ProducerId> known = [];
            foreach ((Participant participant, TransactionMarker marker) in view.State.HasTransactions() ? FindOverdue() : [])
            {
                if (known.Contains(marker.Producer) || !await IsUnknownAsync(marker.Producer).WaitAsync(cancellationToken))
                {
                    _ = known.Add(marker.Producer);
                }
                else if (await transactions.TryWriteAsync(participant, marker).WaitAsync(cancellationToken))
                {
                    PartitionId partition = new(participant.Topic, new PartitionNumber(participant.Partition));
                    LogAborted(log, marker.Producer, participant.Group is { } group ? $"group {group}" : view.State.NameOf(partition));
                }
            }
        }
    }

    private (Participant, TransactionMarker)[] FindOverdue() =>
    [
        .. from open in segments.OpenTransactions
           where open.Producer.Idle >= ProducerLimits.TransactionAbandonedAfter
           select (new Participant(open.Partition.Topic, open.Partition.Number.Value),
               new TransactionMarker(open.Producer.Id, open.Producer.Epoch, ProducerTable.AbandonedNumber, IsCommit: false)),
        .. from coordinator in groups.Serving
           from marker in coordinator.Read(static (table, now) => table.FindOverdue(now).ToArray()) ?? []
           select (Participant.OfGroup(marker.Group),
               new TransactionMarker(new ProducerId(marker.Producer), default, marker.Number, IsCommit: false)),
    ];

    private async Task<bool> IsUnknownAsync(ProducerId producer)
    {
        int partitions = view.State.FindTopic(TransactionTopic.Name)!.Partitions.Length;
        TransactionResult[] results =
            await Task.WhenAll(
                Enumerable.Range(0, partitions).Select(number => transactions.SendAsync(new FindUnfinished(number, producer.Value))));
        return results.All(static result => result is { Error: KafkaError.None, Number: 0 });
    }

    [LoggerMessage(
        1620,
        LogLevel.Warning,
        "Aborted a transaction of producer {Producer} in {Participant}, because it is unknown to every transaction coordinator. This "
            + "happens only after acknowledged records were lost, such as in a power failure with --fsync none")]
    private static partial void LogAborted(ILogger logger, ProducerId producer, string participant);
}
