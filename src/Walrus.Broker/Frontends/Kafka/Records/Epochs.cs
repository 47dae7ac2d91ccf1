using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Records;

/// <summary>What leader epochs tell consumers (KIP-320): each segment has one, so the metadata knows where each ended. Pure.</summary>
internal static class Epochs
{
    /// <summary>The leader epoch as Kafka's clients know it: theirs begin at 0, and some count on that.</summary>
    public static int NumberOf(SegmentMetadata segment) => segment.LeaderEpoch.Value - LeaderEpoch.First.Value;

    /// <summary>
    /// Where an epoch ended: the newest one that is not above <paramref name="epoch"/>, with its end. Below all that are kept it is the start, to which the
    /// client goes back then. Null above all.
    /// </summary>
    /// <param name="partition">The chain of segments.</param>
    /// <param name="epoch">The epoch that is asked for.</param>
    /// <param name="logEnd">The end of the leader's log.</param>
    public static (int Epoch, Offset End)? FindEnd(PartitionMetadata partition, int epoch, Offset logEnd)
    {
        if (epoch > NumberOf(partition.Last) || epoch < 0)
        {
            return null;
        }

        if (epoch < NumberOf(partition.First))
        {
            return (epoch, partition.Start);
        }

        SegmentMetadata at = partition.First;
        foreach (SegmentMetadata segment in partition.Segments)
        {
            if (NumberOf(segment) > epoch)
            {
                return (NumberOf(at), segment.Base);
            }

            at = segment;
        }

        return (NumberOf(at), logEnd);
    }

    /// <summary>
    /// Whether a client may go on with the leader epoch that it knows. An older one is no fault: leadership rotates, and any node serves. A newer one, after
    /// this node has caught up, never was.
    /// </summary>
    public static KafkaError Check(PartitionMetadata partition, int known) => known > NumberOf(partition.Last) ? KafkaError.UnknownLeaderEpoch : KafkaError.None;
}
