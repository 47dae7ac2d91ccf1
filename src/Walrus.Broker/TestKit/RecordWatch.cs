using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker;

/// <summary>Collects the matching records of a topic from its start, and remembers the last others for a timeout's message.</summary>
internal sealed class RecordWatch(TopicName name, Func<WalrusRecord, bool> predicate)
{
    private const int ShownMax = 10;

    private readonly Dictionary<PartitionId, Offset> _next = [];
    private readonly Queue<WalrusRecord> _last = [];
    private long _read;

    public List<WalrusRecord> Matches { get; } = [];

    /// <summary>Reads the new records. Returns a description of all that it has seen.</summary>
    public async Task<string> ReadAsync(BrokerServices services, TopicMetadata topic, CancellationToken cancellationToken)
    {
        List<string> notes = [];
        foreach ((int number, PartitionMetadata partition) in topic.Partitions.Index())
        {
            if (await ReadAsync(services, topic.PartitionId(number), partition.Start, cancellationToken) is { } note)
            {
                notes.Add($"Partition {number}: {note}.");
            }
        }

        string summary = _read == 0 ? $"Topic '{name}' has no records." : $"{Matches.Count} of {_read} records match. The last ones:";
        return string.Join('\n', [summary, .. _last.Select(static record => $"  {record}"), .. notes]);
    }

    /// <summary>Returns why the partition may have more records than were read, or null.</summary>
    private async Task<string?> ReadAsync(BrokerServices services, PartitionId id, Offset start, CancellationToken cancellationToken)
    {
        if (await services.Log.Fetch.FindEndAsync(id, cancellationToken) is not { } end)
        {
            return "it has no leader";
        }

        for (Offset at = Offset.Max(_next.GetValueOrDefault(id), start); at < end; at = _next[id])
        {
            var read = await new TestRecords(services).ReadAsync(name, id, at, cancellationToken);
            if (read.Error is not null || read.Value.Next == at)
            {
                return read.Error?.Message ?? $"an open transaction holds back the records from offset {at}";
            }

            _next[id] = read.Value.Next;
            read.Value.Records.ForEach(Add);
        }

        return null;
    }

    private void Add(WalrusRecord record)
    {
        _read++;
        _last.Enqueue(record);
        if (_last.Count > ShownMax)
        {
            _ = _last.Dequeue();
        }

        if (predicate(record))
        {
            Matches.Add(record);
        }
    }
}
