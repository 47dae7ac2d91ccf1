using System.Collections.Immutable;
using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Consumers of two groups on each topic. Those of one group receive records, and then acknowledge, release or extend them, or crash. The
/// other group takes records without acknowledgements.
/// </summary>
internal sealed class GroupClients(ClusterWorld world) : IWorkload
{
    private const int WorldsPerMille = 250;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private static readonly CursorName Receiving = new("receiving");
    private static readonly CursorName Taking = new("taking");

    private readonly List<Task> _clients = [];
    private bool _isStopped;

    /// <summary>Whether a seed has these clients. The draw has its own random stream, so it does not alter the other seeds.</summary>
    public static bool AreIn(int seed) => new SimRandom((ulong)seed * 0xA0761D6478BD642F).Chance(WorldsPerMille);

    public void Start()
    {
        _clients.Add(GuardAsync(ConfigureAsync()));
        foreach (PartitionId partition in world.Partitions)
        {
            _clients.Add(GuardAsync(ConsumeAsync(partition)));
            _clients.Add(GuardAsync(ConsumeAsync(partition)));
            _clients.Add(GuardAsync(TakeAsync(partition)));
        }
    }

    /// <summary>Waits until each client has finished its current request.</summary>
    public async Task StopAsync()
    {
        _isStopped = true;
        await Task.WhenAll(_clients);
    }

    /// <summary>
    /// Consumes the rest of a partition, and checks both groups. Every retained record must have been delivered, and only acknowledged
    /// records may be complete.
    /// </summary>
    public async Task DrainAsync(PartitionId partition, long start, long end, TimeSpan patience)
    {
        long began = world.Clock.GetTimestamp();
        while (await LookAsync(partition) is not { } position || position.Value < end)
        {
            foreach (QueueDelivery[] part in (await ReceiveAsync(partition, 100, TimeSpan.FromSeconds(5), TimeSpan.Zero)).Chunk(100))
            {
                await AcknowledgeAsync(partition, part);
            }

            Demand("receiving");
        }

        while (await TakeOnceAsync(partition) is not { Status: CursorStatus.Empty })
        {
            Demand("taking");
        }

        world.Oracle.Groups.Judge(partition, start, end);
        world.Oracle.Cursors.Judge(partition, Taking, start, end);

        void Demand(string group)
        {
            if (world.Clock.GetElapsedTime(began) > patience)
            {
                throw new ClusterViolationException(
                    "QueueProgress",
                    $"the group '{group}' of {partition} did not reach the end offset {end}. "
                        + $"{world.Oracle.Groups.Describe(partition, start, end)} {world.Describe()}");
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

    /// <summary>Every record must end with an acknowledgement, and soon. Until then, the group has the default retries.</summary>
    private async Task ConfigureAsync()
    {
        QueueSettings eager = QueueSettings.None.With([new(QueueConfig.Backoff.Name, "0"), new(QueueConfig.DeliveryLimit.Name, "1000")]);
        while (!_isStopped && world.Oracle.Metadata.Newest.Queues is var queues && queues.Of(Receiving.Value) != eager)
        {
            ConfigureQueue command = new(queues.Version, Receiving.Value, eager);
            if (world.Any() is { } node)
            {
                await node.AskAsync(asked => asked.Proposer.ProposeAsync(command, CancellationToken.None), world.Clock, Patience);
            }

            await PauseAsync(150);
        }
    }

    private async Task ConsumeAsync(PartitionId partition)
    {
        SimRandom random = world.Loop.Random;
        while (!_isStopped)
        {
            await PauseAsync(200);
            QueueDelivery[] entries = await ReceiveAsync(
                partition,
                random.Between(1, 5),
                TimeSpan.FromMilliseconds(random.Between(20, 800)),
                TimeSpan.FromMilliseconds(random.Chance(300) ? 100 : 0));
            if (entries.Length == 0)
            {
                continue;
            }

            await PauseAsync(random.Chance(200) ? 900 : 60);
            switch (random.Below(10))
            {
                case 0:
                    break; // The consumer crashes while it holds the records.
                case 1:
                    _ = await SettleAsync(
                        "RELEASE",
                        partition,
                        node => node.Data.Groups.ReleaseAsync(partition.Topic, Receiving, Receipts(entries), CancellationToken.None));
                    break;
                case 2:
                    _ = await SettleAsync(
                        "EXTEND",
                        partition,
                        node => node.Data.Groups.ExtendAsync(
                            partition.Topic, Receiving, Receipts(entries), TimeSpan.FromSeconds(1), CancellationToken.None));
                    goto default;
                default:
                    // Sometimes the first records stay unacknowledged.
                    await AcknowledgeAsync(partition, random.Chance(300) ? entries[random.Below(entries.Length)..] : entries);
                    break;
            }

            _ = await LookAsync(partition);
        }
    }

    private async Task<QueueDelivery[]> ReceiveAsync(PartitionId partition, int max, TimeSpan visibility, TimeSpan wait)
    {
        if (world.Any() is not { } node)
        {
            return [];
        }

        long asked = world.Oracle.Groups.Ask();
        QueueRpcResponse? answer = await node.AskAsync(
            each => each.View.State.FindPartition(partition) is null
                ? default
                : each.Data.Groups.ReceiveAsync(partition.Topic, Receiving, max, visibility, wait, CancellationToken.None),
                world.Clock,
                Patience);
        using QueueRpcResponse read = answer ?? default;
        QueueDelivery[] entries = read is { Status: CursorStatus.Done, Deliveries.IsDefault: false } ? [.. read.Deliveries] : [];
        Tell("RECEIVE", partition, node, answer?.Status, $"{string.Join(' ', entries.Select(entry => entry.Receipt))} {answer?.Reason}");
        foreach (QueueDelivery delivery in entries)
        {
            world.Oracle.Entries.See(
                partition, delivery.Entry.Offset, Encoding.UTF8.GetString(delivery.Entry.Value.Span), $"a group at node {node.Number}");
            world.Oracle.Groups.Deliver(partition, delivery.Receipt, asked, IsFormerOwner(delivery.Receipt.Stamp));
        }

        return entries;
    }

    /// <summary>A deposed owner that does not know of its successor may redeliver records that have been acknowledged since.</summary>
    private bool IsFormerOwner(DeliveryStamp stamp) =>
        world.Oracle.Metadata.Newest.FindTopic(CursorTopic.Name)!.Partitions[0].Last.Number.Value > stamp.Segment.Value;

    private async Task AcknowledgeAsync(PartitionId partition, QueueDelivery[] entries)
    {
        ImmutableArray<DeliveryReceipt> receipts = Receipts(entries);
        world.Oracle.Groups.Settling(partition, receipts);
        if (await SettleAsync(
            "ACK",
            partition,
            node => node.Data.Groups.AcknowledgeAsync(partition.Topic, Receiving, receipts, CancellationToken.None))
                is { Status: CursorStatus.Done } done)
        {
            world.Oracle.Groups.Acknowledge(partition, receipts.Except(done.Late));
        }
    }

    private async Task<QueueSettlement?> SettleAsync(string what, PartitionId partition, Func<SimNode, ValueTask<QueueSettlement>> settle)
    {
        if (world.Any() is not { } node)
        {
            return null;
        }

        QueueSettlement? answer = await node.AskAsync(
            each => each.View.State.FindPartition(partition) is null
                ? new ValueTask<QueueSettlement>(new QueueSettlement(CursorStatus.Unavailable, []))
                : settle(each),
            world.Clock,
            Patience);
        Tell(what, partition, node, answer?.Status, $"late: {string.Join(' ', answer?.Late ?? [])} {answer?.Reason}");
        return answer;
    }

    /// <summary>Returns the offset below which the group has completed all records, or null if the request fails.</summary>
    private async Task<Offset?> LookAsync(PartitionId partition)
    {
        if (world.Any() is not { } node
            || await node.AskAsync(
                each => each.Data.Groups.DescribeAsync(partition.Topic, Receiving, CancellationToken.None),
                world.Clock,
                Patience) is not { Status: CursorStatus.Done, Places: [var place, ..] })
        {
            return null;
        }

        world.Oracle.Groups.SeePosition(partition, world.Oracle.Metadata.Newest.FindPartition(partition)!.Start, place.Position);
        return place.Position;
    }

    private async Task TakeAsync(PartitionId partition)
    {
        while (!_isStopped)
        {
            await PauseAsync(200);
            _ = await TakeOnceAsync(partition);
        }
    }

    private async Task<QueueRpcResponse?> TakeOnceAsync(PartitionId partition)
    {
        if (world.Any() is not { } node)
        {
            return null;
        }

        Offset before = world.Oracle.Cursors.Next(partition, Taking);
        QueueRpcResponse? answer = await node.AskAsync(each => each.View.State.FindPartition(partition) is null
            ? new ValueTask<QueueRpcResponse>(new QueueRpcResponse(CursorStatus.Unavailable))
            : each.Data.Groups.TakeAsync(partition.Topic, Taking, 1, TimeSpan.Zero, CancellationToken.None), world.Clock, Patience);
        using QueueRpcResponse read = answer ?? default;
        Tell(
            "TAKE",
            partition,
            node,
            answer?.Status,
            $"{(answer is { Deliveries: [var taken] } ? taken.Entry.Offset : null)} {answer?.Reason}");
        if (answer is { Status: CursorStatus.Done, Deliveries: [var delivery] })
        {
            world.Oracle.Entries.See(
                partition, delivery.Entry.Offset, Encoding.UTF8.GetString(delivery.Entry.Value.Span), $"a group at node {node.Number}");
            world.Oracle.Cursors.HandedOut(partition, Taking, delivery.Entry.Offset, before);
        }
        else if (answer is null or { Status: CursorStatus.Unknown })
        {
            world.Oracle.Cursors.Unheard(partition, Taking);
        }

        return answer;
    }

    private static ImmutableArray<DeliveryReceipt> Receipts(QueueDelivery[] entries) => [.. entries.Select(entry => entry.Receipt)];

    private void Tell(string what, PartitionId partition, SimNode node, CursorStatus? fate, string more)
    {
        if (world.Trace is not null)
        {
            world.Note($"{what} of {partition} through node {node.Number}: {fate?.ToString() ?? "no response"} {more}");
        }
    }

    private Task PauseAsync(int msMax) => Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, msMax)), world.Clock);
}
