using System.Buffers;
using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>Native writers, readers and shared cursors. Each sends its requests to any running node, until it is stopped.</summary>
internal sealed class ClusterClients(ClusterWorld world) : IWorkload
{
    /// <summary>Exceeds the longest time that a node waits for an outcome.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private static readonly CursorName Shared = new("shared");

    private readonly List<Task> _clients = [];
    private bool _isStopped;

    public void Start()
    {
        int number = 0;
        foreach (PartitionId partition in world.Partitions)
        {
            Add(WriteAsync(number++, partition));
            Add(new ProducingClient(world, number++, partition).RunAsync(() => _isStopped));
            Add(ReadAsync(partition));
            Add(TakeAsync(partition));
            Add(TakeAsync(partition));
            if (world.Plan.HasPipelining)
            {
                Add(new PipeliningClient(world, 500 + number, partition).RunAsync(() => _isStopped));
            }
        }
    }

    /// <summary>Waits until each client has finished its current request.</summary>
    public async Task StopAsync()
    {
        _isStopped = true;
        await Task.WhenAll(_clients);
    }

    /// <summary>Writes through one node until a record is acknowledged.</summary>
    public async Task AppendUntilTakenAsync(int node, PartitionId partition, TimeSpan patience)
    {
        long began = world.Clock.GetTimestamp();
        for (int number = 0; ; number++)
        {
            RoutedAppend? end = world.Up.TryGetValue(node, out SimNode? up)
                ? await AppendAsync(up, partition, $"{1_000 + node}:{number}")
                : null;
            if (end is { Outcome: RoutingOutcome.Acknowledged })
            {
                return;
            }

            if (world.Clock.GetElapsedTime(began) > patience)
            {
                throw new ClusterViolationException(
                    "WriteProgress", $"{partition} accepted no write through node {node}: {end}. {world.Describe()}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(5), world.Clock);
        }
    }

    /// <summary>Reads the shared cursor to the end of the log, and checks its deliveries.</summary>
    public async Task DrainAsync(PartitionId partition, PartitionText log, TimeSpan patience)
    {
        long began = world.Clock.GetTimestamp();
        while (true)
        {
            CursorRpcResponse? read = await TakeOnceAsync(world.Any()!, partition);
            if (read is { Status: CursorStatus.Empty })
            {
                break;
            }

            if (world.Clock.GetElapsedTime(began) > patience)
            {
                throw new ClusterViolationException(
                    "ReadProgress", $"the shared cursor of {partition} did not reach the end: {read}. {world.Describe()}");
            }
        }

        // A trim whose request got no response may have moved the start offset since the log was read.
        long start = Math.Max(log.Start.Value, world.Oracle.Metadata.Newest.FindPartition(partition)!.Start.Value);
        world.Oracle.Cursors.Judge(partition, Shared, start, log.End.Value);
    }

    /// <summary>Writes a record through a node, and records the outcome. Returns null if there is no response.</summary>
    public async Task<RoutedAppend?> AppendAsync(SimNode node, PartitionId partition, string value)
    {
        world.Oracle.Entries.Sending(value);
        RoutedAppend? end = await node.AskAsync(asked => Put(asked, partition, value), world.Clock, Patience);
        if (world.Trace is not null)
        {
            world.Note(
                $"PUT {value} to {partition} through node {node.Number}: "
                    + $"{(end is { } told ? $"{told.Outcome} {told.Offset} {told.Reason}" : "no response")}");
        }

        if (end is { Outcome: RoutingOutcome.Acknowledged } done)
        {
            world.Oracle.Entries.Acknowledge(partition, done.Offset, value);
        }
        else if (end is { Outcome: RoutingOutcome.Failed } && !world.Plan.Disks.AreDisksStruck
            || end is
            {
                Outcome: RoutingOutcome.TopicGone or RoutingOutcome.OutOfOrder or RoutingOutcome.Fenced or RoutingOutcome.UnknownProducer,
            })
        {
            throw new ClusterViolationException("WriteProgress", $"PUT {value} to {partition} through node {node.Number} returned {end}.");
        }

        return end;
    }

    private void Add(Task client) => _clients.Add(GuardAsync(client));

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

    private async Task WriteAsync(int writer, PartitionId partition)
    {
        for (int number = 0; !_isStopped;)
        {
            await PauseAsync(120);
            if (world.Any() is { } node)
            {
                RoutedAppend? end = await AppendAsync(node, partition, $"{writer}:{number}");

                // A write that definitely failed is retried with the same number. If it was stored anyway, the oracle finds a duplicate.
                number += end is { Outcome: RoutingOutcome.Unavailable } ? 0 : 1;
            }
        }
    }

    /// <summary>
    /// Looks up the topic first, as the command's handler does. A node that has just started may not know it yet (seed 3444).
    /// </summary>
    public static ValueTask<RoutedAppend> Put(SimNode node, PartitionId partition, string value) =>
        node.View.State.FindPartition(partition) is null
            ? new ValueTask<RoutedAppend>(new RoutedAppend(RoutingOutcome.Unavailable, default, "the node does not know the topic yet"))
            : node.Data.Router.AppendAsync(partition, new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(value)));

    private async Task ReadAsync(PartitionId partition)
    {
        while (!_isStopped)
        {
            await PauseAsync(200);
            if (world.Any() is not { } node)
            {
                continue;
            }

            Offset from = new(world.Loop.Random.Below(world.Oracle.Entries.Acknowledged + 1));
            int bytes = world.Loop.Random.Between(1, 500);
            PartitionRead? answer = await node.AskAsync(
                asked => asked.Reader.ReadAsync(partition, from, bytes, CancellationToken.None), world.Clock, Patience);
            if (answer is { Status: PartitionReadStatus.Entries } read)
            {
                foreach (Entry entry in read.Entries)
                {
                    world.Oracle.Entries.See(
                        partition, entry.Offset, Encoding.UTF8.GetString(entry.Value.Span), $"a reader at node {node.Number}");
                }
            }
            else if (answer is { Status: PartitionReadStatus.OutOfRange } none)
            {
                world.Oracle.Metadata.CheckGone(partition, from, none.Start, $"a reader at node {node.Number}");
            }
        }
    }

    private async Task TakeAsync(PartitionId partition)
    {
        while (!_isStopped)
        {
            await PauseAsync(150);
            if (world.Any() is { } node)
            {
                _ = await TakeOnceAsync(node, partition);
            }
        }
    }

    private async Task<CursorRpcResponse?> TakeOnceAsync(SimNode node, PartitionId partition)
    {
        Offset before = world.Oracle.Cursors.Next(partition, Shared);
        CursorRpcResponse? answer =
            await node.AskAsync(asked => asked.Data.Cursors.NextAsync(partition, Shared, CancellationToken.None), world.Clock, Patience);
        if (world.Trace is not null)
        {
            world.Note(
                $"GET of {partition} through node {node.Number}: "
                    + $"{(answer is { } told ? $"{told.Status} {told.Entry?.Offset} {told.Reason}" : "no response")}");
        }

        if (answer is { Status: CursorStatus.Done, Entry: { } entry })
        {
            world.Oracle.Entries.See(partition, entry.Offset, Encoding.UTF8.GetString(entry.Value.Span), $"a cursor at node {node.Number}");
            world.Oracle.Cursors.HandedOut(partition, Shared, entry.Offset, before);
        }
        else if (answer is null or { Status: CursorStatus.Unknown })
        {
            world.Oracle.Cursors.Unheard(partition, Shared);
        }

        return answer;
    }

    private Task PauseAsync(int msMax) => Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, msMax)), world.Clock);
}
