using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Storage;
using PartitionId = Walrus.Cluster.Metadata.PartitionId;

namespace Walrus.Simulation.Cluster;

/// <summary>Runs idempotent producers of keyed records, and readers that scan the compacted topic through random nodes.</summary>
internal sealed class CompactionWorkload
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(120);

    /// <summary>A throttled pass over a long log. The smallest key map needs dozens of passes.</summary>
    private static readonly TimeSpan PassTime = TimeSpan.FromSeconds(2);

    private readonly ClusterWorld _world;
    private readonly PartitionId _partition;
    private readonly CompactionOracle _oracle;
    private readonly List<Task> _clients = [];
    private readonly List<(byte[] Batch, Offset First)> _lastBatches = [];
    private int _records;
    private bool _isStopped;

    public CompactionWorkload(ClusterWorld world)
    {
        _world = world;
        _partition = world.Oracle.Metadata.Newest.FindTopic(new TopicName(world.Plan.Compaction!.Topic))!.PartitionId(0);
        _oracle = new CompactionOracle(world);
    }

    private PartitionMetadata Partition => _world.Oracle.Metadata.Newest.FindPartition(_partition)!;

    private SimRandom Random => _world.Loop.Random;

    public void Start()
    {
        _world.Oracle.Metadata.Compacted = _oracle.CheckSwap;
        _clients.AddRange(new[] { ProduceAsync(1), ProduceAsync(2), ScanRepeatedlyAsync(), ScanRepeatedlyAsync() }.Select(WatchAsync));
    }

    /// <summary>Lets the clients finish, without waiting for them.</summary>
    public void StopClients() => _isStopped = true;

    /// <summary>After the faults have ended: compaction must finish on its own, and leave equal replicas and no others.</summary>
    public async Task StopAsync()
    {
        await _world.UntilAsync(() => _clients.TrueForAll(client => client.IsCompleted), "the clients to finish", EndTimeout);
        _oracle.CheckScans();
        if (_world.Plan.HasWrongClocks)
        {
            return; // A wrong clock delays compaction by its error.
        }

        CopyCheck copies = new(_world);
        long passes = (_oracle.End - Partition.Compaction.CleanEnd.Value) / _world.Plan.Compaction!.MaxKeys;
        TimeSpan timeout = EndTimeout + (passes * PassTime);
        await _world.UntilAsync(() => IsFullyCompacted() && _world.AreAllUp && copies.AreWhole(_partition), "compaction", timeout);
        foreach ((byte[] batch, Offset first) in _lastBatches)
        {
            if (await AppendAsync(batch) is var again && again != first)
            {
                throw new ClusterViolationException("Deduplication", $"a retry of the batch at {first} was stored at {again}.");
            }
        }

        // A node serves the inputs of the last pass until its metadata has the swap.
        await _world.UntilAsync(
            () => _world.Up.Values.All(node => node.View.State.FindPartition(_partition)?.Compaction.Last == Partition.Compaction.Last),
            "all nodes to apply the last compaction",
            EndTimeout);

        // Reading through one node at a time compares the replicas.
        foreach (int node in _world.Nodes)
        {
            Scan scan = await ScanAsync(() => _world.Up.GetValueOrDefault(node));
            _oracle.Add(scan);
            _oracle.CheckFullyCompacted(scan);
        }

        _oracle.CheckScans();
    }

    private bool IsFullyCompacted() => Partition.PendingOutput is null && (Partition.Start.Value == _oracle.End
        || (Partition.Compaction.CleanEnd.Value == _oracle.End
            && !(_world.Plan.Compaction!.AwaitsExpiry && Partition.Compaction.Tombstones is not null)));

    private async Task ProduceAsync(long producer)
    {
        (byte[] Batch, Offset First)? last = null;
        for (int sequence = 0; !_isStopped; await PauseAsync(200))
        {
            KeyedRecord[] records = [.. Enumerable.Range(0, Random.Between(1, 4)).Select(_ => NextRecord())];
            long sentAt = _world.Loop.Now;
            byte[] batch = RecordBatchWriter.Write(
                [.. records.Select(record => new BatchRecord(BytesOf(record.Value)) { Key = BytesOf(record.Key) })],
                new ProducerStamp(new ProducerId(producer), default, new SequenceNumber(sequence)));
            last = (batch, await AppendAsync(batch));
            _oracle.Acknowledged(last.Value.First, records, sentAt);
            sequence += records.Length;
        }

        _lastBatches.AddRange(last is { } sent ? [sent] : []);

        static ReadOnlyMemory<byte>? BytesOf(string? text) => text is null ? default(ReadOnlyMemory<byte>?) : Encoding.UTF8.GetBytes(text);
    }

    /// <summary>The range of keys advances, so that many keys stay deleted.</summary>
    private KeyedRecord NextRecord() =>
        new(Random.Chance(20) ? null : $"k{(_records++ / 6) + Random.Below(6)}", Random.Chance(300) ? null : $"v{_records}");

    private async Task<Offset> AppendAsync(byte[] bytes)
    {
        _ = ReadyBatch.TryTrust(bytes, out ReadyBatch batch);
        while (true)
        {
            RoutedAppend? result = _world.Any() is { } node && node.View.State.FindPartition(_partition) is not null
                ? await node.AskAsync(
                    asked => asked.Data.Router.AppendAsync(_partition, new BatchAppend(batch, AckPolicy.Quorum)), _world.Clock,
                    RequestTimeout)
                : null;
            if (result is { Outcome: RoutingOutcome.Acknowledged } acknowledged)
            {
                return acknowledged.Offset;
            }

            if (result?.Outcome is not (null or RoutingOutcome.Unavailable or RoutingOutcome.Unknown)
                && !(result?.Outcome == RoutingOutcome.Failed && _world.Plan.Disks.AreDisksStruck))
            {
                throw new ClusterViolationException("Deduplication", $"the batch of {batch.Producer} ended as {result}.");
            }

            await PauseAsync(40);
        }
    }

    private async Task ScanRepeatedlyAsync()
    {
        for (; !_isStopped; await PauseAsync(500))
        {
            _oracle.Add(await ScanAsync(_world.Any));
        }
    }

    /// <summary>Reads to the log end. Starts again if retention overtakes it.</summary>
    private async Task<Scan> ScanAsync(Func<SimNode?> pick)
    {
        for (Scan scan = new(0, _world.Loop.Now); ; await PauseAsync(10))
        {
            (Offset from, int bytes) = (new Offset(scan.End), Random.Pick([300, 2_000]));
            PartitionRead? read = pick() is { } node
                ? await node.AskAsync(
                    asked => asked.Reader.ReadAsync(_partition, from, bytes, CancellationToken.None), _world.Clock, RequestTimeout)
                : null;
            switch (read)
            {
                case { Status: PartitionReadStatus.Entries } found when found.IsInOrderFrom(from):
                    CheckPosition(found);
                    found.Entries.ToList().ForEach(entry => scan.Records.Add(entry.Offset.Value, KeyedRecord.Of(entry)));
                    break;
                case { Status: PartitionReadStatus.Entries }:
                    throw new ClusterViolationException("OffsetsAscend", $"a read at {from} returned earlier offsets.");
                case { Status: PartitionReadStatus.OutOfRange } gone:
                    _world.Oracle.Metadata.CheckGone(_partition, from, gone.Start, "a scan");
                    scan = new Scan(gone.Start.Value, _world.Loop.Now);
                    break;
                case { Status: PartitionReadStatus.AtEnd }:
                    (scan.EndedAt, scan.FinalStart) = (_world.Loop.Now, Partition.Start.Value);
                    return scan;
            }
        }
    }

    /// <summary>Cursors and groups rewind when they find a truncation. A later compaction must not look like one.</summary>
    private void CheckPosition(PartitionRead read) => _ = WatchAsync(CheckLaterAsync(read.Entries[^1].Offset.Next, read.Newest));

    private async Task CheckLaterAsync(Offset position, SegmentNumber newest)
    {
        await Task.Delay(TimeSpan.FromSeconds(1), _world.Clock);
        if (Partition.FindTruncation(position, newest) is { } end)
        {
            throw new ClusterViolationException("PositionsNeverGoBack", $"a consumer at {position} is sent back to {end}.");
        }
    }

    private Task PauseAsync(int maxMs) => Task.Delay(TimeSpan.FromMilliseconds(Random.Between(1, maxMs)), _world.Clock);

    private async Task WatchAsync(Task client)
    {
        try
        {
            await client;
        }
        catch (Exception violation)
        {
            _world.Loop.Fail(violation);
        }
    }
}
