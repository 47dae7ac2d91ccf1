using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>Collects the records for one consume response, and retains their buffers until disposed or transferred.</summary>
internal sealed class QueueSearch(QueueRpcRequest request, ClusterMetadata began, int room, int freshRoom) : IDisposable
{
    private const int HeldPerByteMax = 4;
    private const int HeaderBytes = 8;

    private long _bytes;
    private long _borrowedBytes;
    private int _own; // The number of leading records already copied out of pooled buffers.

    public QueueRpcRequest Request => request;

    /// <summary>The cluster metadata at the time when collecting records for this response began.</summary>
    public ClusterMetadata Began => began;

    /// <summary>The maximum number of records.</summary>
    public int Room => room;

    /// <summary>
    /// Once the response has this many records, only redeliveries may be added, because first deliveries count towards the limit on
    /// unacknowledged records.
    /// </summary>
    public int FreshRoom => freshRoom;

    public List<(PartitionNumber Partition, Entry Entry)> Found { get; } = [];

    /// <summary>The partitions that were not read, because they have not changed since they were read to their end.</summary>
    public List<PartitionNumber> Skipped { get; } = [];

    /// <summary>True once the leaders have been asked for an empty response. A read must then go on to the leader's end.</summary>
    public bool IsConfirming { get; set; }

    /// <summary>Keeps alive the pooled read buffers that the values of the collected records still point into.</summary>
    public ValueHolds Holds { get; private set; } = new();

    /// <summary>Set while an ordered queue must keep each key's order across partitions.</summary>
    public MovedKeys? MovedKeys { get; set; }

    /// <summary>The topic was deleted.</summary>
    public bool IsGone { get; set; }

    /// <summary>True if the node-wide limit on unacknowledged records has stopped a scan.</summary>
    public bool HasMetNodeLimit { get; set; }

    /// <summary>Why a partition could not be read.</summary>
    public string? Problem { get; set; }

    /// <summary>True while the result is below both <paramref name="max"/> and the response size limit.</summary>
    public bool Wants(int max) => Found.Count < max && _bytes < request.BytesMax;

    /// <summary>
    /// True if log truncation has removed the record at <paramref name="at"/> since collecting records for this response began.
    /// </summary>
    public bool IsLost(PartitionId partition, Offset at, ClusterMetadata now) =>
        !ReferenceEquals(now, began)
        && began.FindPartition(partition) is { } then
        && now.FindPartition(partition)?.FindTruncation(at.Next, then.Last.Number) is not null;

    public void Add(PartitionNumber partition, Entry entry)
    {
        Found.Add((partition, entry));
        _bytes += entry.Value.Length;
        _borrowedBytes += entry.Value.Length;
        if (request.IsWhole)
        {
            _bytes += entry.Key?.Length ?? 0;
            for (int i = 0; i < entry.Headers.Count; i++)
            {
                _bytes += HeaderBytes + entry.Headers[i].Name.Length + (entry.Headers[i].Value?.Length ?? 0);
            }
        }
    }

    /// <summary>
    /// Copies the values and releases their buffers if those are mostly unused, because a slow consumer could pin them for a long time.
    /// </summary>
    public void CompactBuffers()
    {
        if (Holds.Bytes <= _borrowedBytes * HeldPerByteMax)
        {
            return;
        }

        for (; _own < Found.Count; _own++)
        {
            (PartitionNumber partition, Entry entry) = Found[_own];
            Found[_own] = (partition, entry with { Value = entry.Value.ToArray() });
        }

        _borrowedBytes = 0;
        PassOn().Dispose();
    }

    /// <summary>Transfers the buffer references to the caller.</summary>
    public ValueHolds PassOn()
    {
        ValueHolds holds = Holds;
        Holds = new ValueHolds();
        return holds;
    }

    public void Dispose() => Holds.Dispose();
}
