using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>What one look for entries has found, and holds until it is disposed or passed on.</summary>
internal sealed class GroupSearch(ClusterMetadata began, int room, int freshRoom) : IDisposable
{
    private const int HeldPerByteMax = 4;

    private long _bytes;
    private long _lentBytes;
    private int _own; // So many of the entries, from the first on, have memory of their own.

    /// <summary>The metadata when it began.</summary>
    public ClusterMetadata Began => began;

    /// <summary>How many there may be.</summary>
    public int Room => room;

    /// <summary>From how many on only those are wanted that came back.</summary>
    public int FreshRoom => freshRoom;

    public List<(PartitionNumber Partition, Entry Entry)> Found { get; } = [];

    /// <summary>What the others' values lie in.</summary>
    public ValueHolds Holds { get; private set; } = new();

    /// <summary>The topic was deleted.</summary>
    public bool IsGone { get; set; }

    /// <summary>Why a partition could not be read.</summary>
    public string? Problem { get; set; }

    /// <summary>True when there may be more, up to so many.</summary>
    public bool Wants(int max) => Found.Count < max && _bytes < Limits.GroupAnswerBytes;

    /// <summary>True when an entry has been lost since it was looked for: another takes its place.</summary>
    public bool IsLost(PartitionId partition, Offset at, ClusterMetadata now) =>
        !ReferenceEquals(now, began) && began.FindPartition(partition) is { } then && now.FindPartition(partition)?.CutBelow(at.Next, then.Last.Number) is not null;

    public void Add(PartitionNumber partition, Entry entry)
    {
        Found.Add((partition, entry));
        _bytes += entry.Value.Length;
        _lentBytes += entry.Value.Length;
    }

    /// <summary>Copies values that are little of what they lie in, and lets that go: an answer may wait long for its consumer.</summary>
    public void KeepLittle()
    {
        if (Holds.Bytes <= _lentBytes * HeldPerByteMax)
        {
            return;
        }

        for (; _own < Found.Count; _own++)
        {
            (PartitionNumber partition, Entry entry) = Found[_own];
            Found[_own] = (partition, entry with { Value = entry.Value.ToArray() });
        }

        _lentBytes = 0;
        PassOn().Dispose();
    }

    /// <summary>The holds are the answer's now.</summary>
    public ValueHolds PassOn()
    {
        ValueHolds holds = Holds;
        Holds = new ValueHolds();
        return holds;
    }

    public void Dispose() => Holds.Dispose();
}
