using System.Text;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// The final audit of the healed cluster. Every partition must accept writes through every node, have all its replicas, and return the same
/// records on all nodes.
/// </summary>
internal sealed class ClusterEnding(
    ClusterWorld world, ClusterClients clients, GroupClients? groups, CompactionWorkload? compaction, ZoneCheck? zones)
{
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(60);

    private readonly CopyCheck _copies = new(world);

    public async Task DemandAsync()
    {
        MemberEnding? members = world.Plan.HasMemberChanges ? new MemberEnding(world) : null;
        await (members?.DemandAsync() ?? Task.CompletedTask);
        await world.UntilAsync(() => world.AreAllUp, "all nodes to be active", StepTimeout);
        await (compaction?.StopAsync() ?? Task.CompletedTask);
        if (world.Plan.Disks.IsAnythingTrimmed)
        {
            RetentionEnd retention = new(world);
            if (world.Plan.HasWrongClocks)
            {
                await retention.DemandOldOnesGoneAsync(StepTimeout);
            }

            await retention.StopAsync(StepTimeout);
        }

        foreach (PartitionId partition in world.Partitions)
        {
            await Task.WhenAll(world.Nodes.Select(node => clients.AppendUntilTakenAsync(node, partition, StepTimeout)));
        }

        await (world.Bucket?.WaitForIdleAndStopAsync(StepTimeout) ?? Task.CompletedTask);
        await (zones?.DemandSpreadAsync() ?? Task.CompletedTask);
        await (members?.DemandCopiesAsync() ?? Task.CompletedTask);
        await world.UntilAsync(() => world.AreAllUp && world.Partitions.All(_copies.AreWhole), "all replicas to be complete", StepTimeout);
        await world.UntilAsync(
            () => world.Up.Values.All(static node => node.Data.Segments.FindLagging(node.View) is []), "followers in sync", StepTimeout);
        if (world.Plan.Disks.AreDisksStruck)
        {
            await _copies.UntilSoundAsync(StepTimeout);
        }

        ClusterMetadata whole = world.Oracle.Metadata.Newest; // Segments that are sealed later may briefly lack replicas.
        foreach (PartitionId partition in world.Partitions)
        {
            await JudgeAsync(partition, whole.FindPartition(partition)!);
        }
    }

    private async Task JudgeAsync(PartitionId partition, PartitionMetadata whole)
    {
        PartitionText? first = null;
        foreach (SimNode node in world.Up.Values)
        {
            PartitionText log = await ReadAllAsync(node, partition, whole.Start);
            world.Oracle.Entries.Judge(partition, log, $"node {node.Number}");
            first ??= log;
            if (!log.Values.SequenceEqual(first.Values))
            {
                throw new ClusterViolationException(
                    "SameForAll",
                    $"{partition} differs: node {node.Number} has {log.Values.Count} records, and another has {first.Values.Count}.");
            }
        }

        if (world.Plan.Disks.AreDisksStruck)
        {
            // A node whose corrupt journal prevents a start may have restarted with an empty disk since the last check.
            await world.UntilAsync(() => world.AreAllUp && _copies.AreWhole(partition), "all replicas to be repaired", StepTimeout);
        }

        _copies.Compare(partition, whole, first!);
        await clients.DrainAsync(partition, first!, StepTimeout);
        await (groups?.DrainAsync(partition, first!.Start.Value, first.End.Value, StepTimeout) ?? Task.CompletedTask);
    }

    private async Task<PartitionText> ReadAllAsync(SimNode node, PartitionId partition, Offset start)
    {
        PartitionText log = new(start, []);
        long began = world.Clock.GetTimestamp();
        if (start > Offset.Zero)
        {
            await DemandGoneAsync(node, partition, start);
        }

        while (true)
        {
            PartitionRead? answer = await node.AskAsync(
                asked => asked.Reader.ReadAsync(partition, log.End, 1 << 20, CancellationToken.None), world.Clock, StepTimeout);
            if (answer is { } read)
            {
                if (read.Status is PartitionReadStatus.OutOfRange or PartitionReadStatus.Gone)
                {
                    throw new ClusterViolationException(
                        "KeptForEver", $"{partition} lacks offset {log.End} on node {node.Number}: {read.Status}, start {read.Start}.");
                }

                log.Values.AddRange((read.Entries ?? []).Select(entry => Encoding.UTF8.GetString(entry.Value.Span)));
                if (read.Status == PartitionReadStatus.AtEnd)
                {
                    return log;
                }
            }

            if (world.Clock.GetElapsedTime(began) > StepTimeout)
            {
                throw new ClusterViolationException(
                    "ReadProgress",
                    $"{partition} cannot be read through node {node.Number} at {log.End}: {answer?.Status}, {answer?.Reason}. "
                        + $"{world.Describe()}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(1), world.Clock);
        }
    }

    /// <summary>A read below the log start must fail, and report the start offset.</summary>
    private async Task DemandGoneAsync(SimNode node, PartitionId partition, Offset start)
    {
        // A node that was paused may move the start offset late, so the other nodes may not know it yet.
        await world.UntilAsync(
            () => node.View.State.FindPartition(partition) is { } known && known.Start >= start,
            $"node {node.Number} to apply the start offset of {partition}",
            StepTimeout);
        PartitionRead? answer = await node.AskAsync(
            asked => asked.Reader.ReadAsync(partition, start + -1, 1 << 20, CancellationToken.None), world.Clock, StepTimeout);
        if (answer is not { Status: PartitionReadStatus.OutOfRange } gone || gone.Start != start)
        {
            throw new ClusterViolationException(
                "GoneIsSaid",
                $"{partition} starts at {start}, but a read below that on node {node.Number} returned {answer?.Status}, "
                    + $"with the start offset {answer?.Start}.");
        }
    }
}
