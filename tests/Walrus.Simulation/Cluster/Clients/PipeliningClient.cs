using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// A writer that sends the next record without waiting for a response. Its acknowledged records must be stored in the order in which it
/// sent them, even if others were rejected.
/// </summary>
internal sealed class PipeliningClient(ClusterWorld world, int writer, PartitionId partition)
{
    private const int WorldsPerMille = 300;
    private const int EntriesMax = 8;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private int _number;

    /// <summary>Whether a seed has these clients. The draw has its own random stream, so it does not alter the other seeds.</summary>
    public static bool AreIn(int seed) => new SimRandom((ulong)seed * 0xE7037ED1A0B428DB).Chance(WorldsPerMille);

    public async Task RunAsync(Func<bool> isStopped)
    {
        while (!isStopped())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, 120)), world.Clock);
            if (world.Any() is { } node)
            {
                string[] values =
                    [.. Enumerable.Range(_number, world.Loop.Random.Between(2, EntriesMax)).Select(number => $"{writer}:{number}")];
                _number += values.Length;
                _ = await node.AskAsync(asked => PutAllAsync(asked, values), world.Clock, Patience);
            }
        }
    }

    /// <summary>Sends each record once, because a retry would be stored after later records.</summary>
    private async ValueTask<int> PutAllAsync(SimNode node, string[] values)
    {
        List<Task<RoutedAppend>> puts = [];
        foreach (string value in values)
        {
            world.Oracle.Entries.Sending(value);
            puts.Add(ClusterClients.Put(node, partition, value).AsTask());
        }

        int acknowledged = 0;
        foreach ((string value, Task<RoutedAppend> put) in values.Zip(puts))
        {
            RoutedAppend end = await put;
            if (world.Trace is not null)
            {
                world.Note(
                    $"PUT {value} to {partition} through node {node.Number}, one of {values.Length}: "
                        + $"{end.Outcome} {end.Offset} {end.Reason}");
            }

            if (end.Outcome == RoutingOutcome.Acknowledged)
            {
                world.Oracle.Entries.Acknowledge(partition, end.Offset, value);
                acknowledged++;
            }
        }

        return acknowledged;
    }
}
