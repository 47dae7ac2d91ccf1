using System.Buffers;
using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// An idempotent producer. It numbers its batches, and retries each through any node until it is acknowledged. Each batch must be stored
/// once, in order.
/// </summary>
internal sealed class ProducingClient(ClusterWorld world, int writer, PartitionId partition)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private int _sequence;
    private int _sequenceOfId;
    private Offset _acknowledgedAt;
    private ProducerId? _id;

    public async Task RunAsync(Func<bool> isStopped)
    {
        while (!isStopped())
        {
            if ((_id ??= await ReserveAsync(isStopped)) is not { } id)
            {
                return;
            }

            await PauseAsync(160);
            string[] values = [.. Enumerable.Range(_sequence, world.Loop.Random.Between(1, 3)).Select(number => $"{writer}:{number}")];
            foreach (string value in values)
            {
                world.Oracle.Entries.Sending(value);
            }

            ProducerStamp stamp = new(id, default, new SequenceNumber(_sequence - _sequenceOfId));
            _sequence += values.Length;
            await SendAsync(stamp, values);
        }
    }

    private async Task SendAsync(ProducerStamp stamp, string[] values)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(string.Concat(values));
        int[] lengths = [.. values.Select(value => value.Length)];
        while (true)
        {
            if (world.Any() is { } node)
            {
                RoutedAppend? end =
                    await node.AskAsync(asked => Produce(asked, new SequencedEntries(stamp, lengths, bytes)), world.Clock, Patience);
                if (world.Trace is not null)
                {
                    world.Note(
                        $"PRODUCE {string.Join(',', values)} to {partition} through node {node.Number}: "
                            + $"{(end is { } told ? $"{told.Outcome} {told.Offset} {told.Reason}" : "no response")}");
                }

                switch (end?.Outcome)
                {
                    case RoutingOutcome.Acknowledged:
                        for (int i = 0; i < values.Length; i++)
                        {
                            world.Oracle.Entries.Acknowledge(partition, end.Value.Offset + i, values[i]);
                        }

                        _acknowledgedAt = end.Value.Offset;
                        return;
                    case null or RoutingOutcome.Unavailable or RoutingOutcome.Unknown:
                        break;
                    case RoutingOutcome.Failed when world.Plan.Disks.AreDisksStruck:
                        break; // The leader's disk failed. The retry shows whether the batch was stored.
                    case RoutingOutcome.UnknownProducer when world.Oracle.Metadata.Newest.FindPartition(partition)!.First.Base
                        > _acknowledgedAt:
                        // The producer's state was trimmed with its last segment (decision 0010), so it continues with a new ID.
                        _id = null;
                        _sequenceOfId = _sequence;
                        return;
                    default:
                        throw new ClusterViolationException("Deduplication", $"the batch {values[0]} of producer {stamp} returned {end}.");
                }
            }

            await PauseAsync(40);
        }
    }

    /// <summary>Looks up the topic first, as the command's handler does.</summary>
    private ValueTask<RoutedAppend> Produce(SimNode node, in SequencedEntries entries) => node.View.State.FindPartition(partition) is null
        ? new ValueTask<RoutedAppend>(new RoutedAppend(RoutingOutcome.Unavailable, default, "the node does not know the topic yet"))
        : node.Data.Router.AppendAsync(partition, entries.Stamp, entries.Lengths.Span, new ReadOnlySequence<byte>(entries.Values));

    private async Task<ProducerId?> ReserveAsync(Func<bool> isStopped)
    {
        while (!isStopped())
        {
            // A node blocks its clients until it has found its metadata group.
            if (world.Any() is { Members: not null } node
                && await node.AskAsync(
                    asked => asked.Proposer.ProposeAsync(new ReserveProducers(1), CancellationToken.None),
                    world.Clock,
                    Patience) is { Result: { IsSuccess: true } taken })
            {
                return new ProducerId(taken.Count);
            }

            await PauseAsync(50);
        }

        return null;
    }

    private Task PauseAsync(int msMax) => Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, msMax)), world.Clock);
}
