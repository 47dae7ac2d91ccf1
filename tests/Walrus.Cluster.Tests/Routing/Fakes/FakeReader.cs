using Walrus.Cluster.Metadata;
using Walrus.Storage;
using Walrus.Testing.Faults;

namespace Walrus.Cluster.Tests.Routing.Fakes;

/// <summary>Reads what is committed, wherever it lies, in the segments that the node knows.</summary>
internal sealed class FakeReader(FakeCluster cluster, FakeView view) : IPartitionReader
{
    /// <summary>True makes a read fail.</summary>
    public Func<PartitionId, bool> Fails { get; set; } = _ => false;

    /// <summary>True for an offset that has no entry; never for the last of a segment.</summary>
    public Func<Offset, bool> IsHole { get; set; } = _ => false;

    /// <summary>True gives each record its value as its key.</summary>
    public bool HasKeys { get; set; }

    /// <summary>Entries that one read brings at most.</summary>
    public int EntriesMax { get; set; } = 7;

    /// <summary>Awaited before a read that goes on over segments.</summary>
    public Func<Task> Before { get; set; } = () => Task.CompletedTask;

    /// <summary>The same for reads of one partition.</summary>
    public Func<PartitionId, Task> BeforeOf { get; set; } = _ => Task.CompletedTask;

    /// <summary>Awaited when a read of a partition has what it brings.</summary>
    public Func<PartitionId, Task> AfterOf { get; set; } = _ => Task.CompletedTask;

    /// <summary>True makes the next such read see nothing, as one does that began before the entries were there.</summary>
    public bool EmptyOnce { get; set; }

    public int Reads { get; private set; }

    /// <summary>What the last read was asked for.</summary>
    public int BytesMax { get; private set; }

    public async ValueTask<PartitionRead> ReadAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken)
    {
        await Before().WaitAsync(cancellationToken);
        await BeforeOf(partition).WaitAsync(cancellationToken);
        Looks++;
        bool isEmpty = EmptyOnce || Hides;
        EmptyOnce = false;
        PartitionRead read = isEmpty
            ? new PartitionRead(PartitionReadStatus.AtEnd, [], default)
            : await ReadChainAsync(partition, from, bytesMax);
        await AfterOf(partition).WaitAsync(cancellationToken);
        return read;
    }

    /// <summary>Lends copies, and spoils them when they come back.</summary>
    public async ValueTask<PartitionRead> LendAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken)
    {
        PartitionRead read = await ReadAsync(partition, from, bytesMax, cancellationToken);
        if (read.Status != PartitionReadStatus.Entries)
        {
            return read;
        }

        Lent++;
        Entry[] lent = [.. read.Entries.Select(entry => entry with { Value = entry.Value.ToArray() })];
        return read with
        {
            Entries = lent,
            Buffer = new PooledValues(
                new SpoiledMemory(lent.Select(entry => entry.Value), () => Lent--), lent.Sum(entry => entry.Value.Length)),
        };
    }

    /// <summary>Reads whose memory has not come back.</summary>
    public int Lent { get; private set; }

    private ValueTask<PartitionRead> ReadChainAsync(PartitionId partition, Offset from, int bytesMax)
    {
        while (true)
        {
            if (view.State.FindPartition(partition) is not { } chain)
            {
                return End(PartitionReadStatus.Gone);
            }

            if (chain.At(from) is not { } segment)
            {
                return End(PartitionReadStatus.OutOfRange, chain.Start);
            }

            PartitionRead read = Read(new SegmentId(partition, segment.Number), segment, from, bytesMax);
            if (read.Status != PartitionReadStatus.AtEnd || segment.Number == chain.Last.Number)
            {
                return new ValueTask<PartitionRead>(read with { Newest = chain.Last.Number });
            }

            from = chain.Find(segment.Number.Next)!.Base;
        }
    }

    public ValueTask<PartitionRead> ReadSegmentAsync(SegmentId segment, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        view.State.FindPartition(segment.Partition)?.Find(segment.Number) is { } metadata
            ? new ValueTask<PartitionRead>(Read(segment, metadata, from, bytesMax))
            : End(PartitionReadStatus.Gone);

    /// <summary>True makes reads see nothing, although watches keep reporting changes.</summary>
    public bool Hides { get; set; }

    /// <summary>Reads that go on over segments, whatever they saw.</summary>
    public int Looks { get; private set; }

    /// <summary>If set, watches know only this high watermark, as on a node whose notifications lag.</summary>
    public Offset? KnownEnd { get; set; }

    public IPartitionWatch Watch() => new PollingWatch(cluster.Time, partition => KnownEnd ?? StateOf(partition), () => KnownEnd);

    /// <summary>A value that changes whenever a real watch would report the partition. With <see cref="Hides"/>, that is always.</summary>
    private object StateOf(PartitionId partition) => view.State.FindPartition(partition) is { } chain && !Hides
        ? (chain, cluster.Committed(new SegmentId(partition, chain.Last.Number)).Count())
        : new object();

    private static ValueTask<PartitionRead> End(PartitionReadStatus fate, Offset start = default) =>
        new(new PartitionRead(fate, [], start));

    private PartitionRead Read(SegmentId segment, SegmentMetadata metadata, Offset from, int bytesMax)
    {
        Reads++;
        BytesMax = bytesMax;
        if (Fails(segment.Partition))
        {
            return new PartitionRead(PartitionReadStatus.Unavailable, [], default, "the fake does not read now");
        }

        int count = bytesMax == 1 ? 1 : EntriesMax;
        Entry[] entries = [.. cluster.Committed(segment).Skip((int)(from - metadata.Base))
            .Select((value, i) => new Entry(from + i, new EntryTimestamp(1_700_000_000_000), value))
            .Select(entry => HasKeys ? entry with { Key = entry.Value } : entry)
            .Where(entry => !IsHole(entry.Offset))
            .Take(count)];
        return new PartitionRead(entries.Length == 0 ? PartitionReadStatus.AtEnd : PartitionReadStatus.Entries, entries, default);
    }
}
