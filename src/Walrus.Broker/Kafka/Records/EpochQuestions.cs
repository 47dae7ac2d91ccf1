using Walrus.Cluster;

namespace Walrus.Broker.Kafka.Records;

/// <summary>
/// Which of a connection's questions for the end of an epoch are refused. A consumer may ask while its Fetch is on the way, also at another node, and get the
/// next epoch's entries first. librdkafka then takes the answer for a truncation, and reads those entries again. It fetches nothing until it has an answer, so
/// its second question comes from where it really is. Thread-safe.
/// </summary>
internal sealed class EpochQuestions
{
    /// <summary>Bounds what stays of consumers that asked their second question elsewhere.</summary>
    private const int PartitionsMax = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<PartitionId, int> _newestWhenRefused = [];

    /// <summary>
    /// True when the question for <paramref name="epoch"/> is a first one, and to be refused. The next is answered, unless it is about an epoch that began since.
    /// </summary>
    public bool Refuse(PartitionId partition, int epoch, int newest)
    {
        lock (_gate)
        {
            if (_newestWhenRefused.Remove(partition, out int then) && epoch <= then)
            {
                return false;
            }

            return _newestWhenRefused.Count < PartitionsMax && _newestWhenRefused.TryAdd(partition, newest);
        }
    }
}
