using System.Globalization;
using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Kills a leader whose last records are on few replicas. In <see cref="FaultKind.LastWitness"/>, one follower is isolated from the leader,
/// so only the other has the acknowledged records. That one is briefly unreachable when sealing starts, and a coordinator that does not
/// wait for it loses them. In <see cref="FaultKind.LoneLeader"/>, the leader is isolated from all followers. It accepts records that are
/// never committed, which no reader may see.
/// </summary>
internal sealed class WitnessPerformer(ClusterWorld world, SimScheduler scheduler)
{
    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan Absence = TimeSpan.FromSeconds(2);

    /// <summary>Each write has its own writer number, because concurrent writes have no order.</summary>
    private const int WritersFrom = 2_000;

    private readonly ClusterClients _clients = new(world);
    private int _writers = WritersFrom;
    private PartitionId? _watched;

    public void Begin(Fault fault)
    {
        PartitionId partition = world.Oracle.Metadata.Newest.FindTopic(world.Plan.Topics[fault.Aim.Number].Name)!.PartitionId(0);
        SegmentMetadata segment = world.Oracle.Metadata.Newest.FindPartition(partition)!.Last;
        SimNode leader = world.Up[(int)segment.Leader.Node.Value];
        bool isAlone = fault.Kind == FaultKind.LoneLeader;
        int[] deaf =
        [
            .. segment.Replicas.Nodes.Where(node => node != segment.Leader.Node)
            .Take(isAlone ? int.MaxValue : 1)
            .Select(node => (int)node.Value),
        ];
        world.Note($"{fault}: node {leader.Number}, isolated from {string.Join(", ", deaf)}");
        Block(isBlocked: true, leader.Number, deaf);
        _ = UseAsync(leader, partition, isAlone);
        world.Loop.After(fault.Lasts, scheduler, () =>
        {
            world.Crash(leader.Number, fault.Dice, isPowerCut: false);
            Block(isBlocked: false, leader.Number, deaf);
            _watched = isAlone ? null : partition;
            world.Oracle.Metadata.Learned = Learned;
            world.Loop.After(
                Absence,
                scheduler,
                () => _ = world.Up.ContainsKey(leader.Number) || !world.Nodes.Contains(leader.Number)
                    ? Task.CompletedTask
                    : world.StartAsync(leader.Number));
        });
    }

    /// <summary>Writes to the leader until it dies, and optionally reads the end of its log.</summary>
    private async Task UseAsync(SimNode leader, PartitionId partition, bool isRead)
    {
        while (!leader.IsDead)
        {
            _ = GuardAsync(_clients.AppendAsync(leader, partition, string.Create(CultureInfo.InvariantCulture, $"{_writers++}:0")));
            await Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(5, 60)), world.Clock);
            if (isRead && !leader.IsDead)
            {
                _ = GuardAsync(ReadEndAsync(leader, partition));
            }
        }
    }

    private async Task ReadEndAsync(SimNode leader, PartitionId partition)
    {
        SegmentId last = new(partition, world.Oracle.Metadata.Newest.FindPartition(partition)!.Last.Number);
        if (leader.Data.Segments.Find(last) is { } extent
            && await leader.AskAsync(
                asked => asked.Reader.ReadAsync(partition, extent.Committed, 500, CancellationToken.None),
                world.Clock,
                Absence) is { Status: PartitionReadStatus.Entries } read)
        {
            foreach (Entry entry in read.Entries)
            {
                world.Oracle.Entries.See(
                    partition,
                    entry.Offset,
                    Encoding.UTF8.GetString(entry.Value.Span),
                    $"a reader at the isolated node {leader.Number}");
            }
        }
    }

    private async Task GuardAsync(Task client)
    {
        try
        {
            await client;
        }
        catch (Exception violation)
        {
            world.Loop.Fail(violation);
        }
    }

    /// <summary>Called while a node applies the event, before any replica has received a seal request.</summary>
    private void Learned(MetadataEvent what)
    {
        if (what is not SealBegan began || began.Partition != _watched)
        {
            return;
        }

        _watched = null;
        SegmentId id = new(began.Partition, began.Segment);
        SegmentMetadata segment = world.Oracle.Metadata.Newest.FindPartition(id.Partition)!.Last;
        SimNode? witness = segment.Replicas.Nodes.Where(node => node != segment.Leader.Node && node != began.Coordinator.Node)
            .Select(node => world.Up.GetValueOrDefault((int)node.Value))
            .OfType<SimNode>()
            .MaxBy(node => node.Data.Segments.Find(id)?.End.Value ?? 0);
        if (witness is null)
        {
            return;
        }

        world.Note($"node {witness.Number} becomes unreachable, and has {witness.Data.Segments.Find(id)} of {id}");
        int[] others = [.. world.Plan.Everybody.Where(node => node != witness.Number)];
        world.Network.Reset(witness.Number);
        Block(isBlocked: true, witness.Number, others);
        world.Loop.After(Silence, scheduler, () => Block(isBlocked: false, witness.Number, others));
    }

    private void Block(bool isBlocked, int one, int[] others)
    {
        foreach ((int from, int to) in others.SelectMany(other => new[] { (one, other), (other, one) }))
        {
            if (isBlocked)
            {
                world.Network.Block(from, to);
            }
            else
            {
                world.Network.Unblock(from, to);
            }
        }
    }
}
