using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Tests.Worlds;

/// <summary>A segment's only two replicas cannot reach each other, while node 1, the metadata leader, reaches both.</summary>
public sealed class BrokenLinkTests
{
    [Fact]
    public async Task Segment_WhoseTwoReplicasLoseTheirLink_FailsOverAndKeepsItsRecords()
    {
        await using World world = await World.StartAsync(106, topics: 1);
        PartitionId partition = world.Partitions[0];
        await world.CrashAsync(null, isProcessOnly: false, 1);
        await world.TakenFromAsync(1, partition);
        int leader = world.LeaderOf(partition);
        await world.AppendUntilTakenAsync(leader, partition);
        world.Metadata.State.FindPartition(partition)!.Last.Replicas.ShouldBe(Scene.Nodes(2, 3));

        await world.Wires.CutAsync(2, 3);
        await world.RestartAsync(1);
        await world.AppendUntilTakenAsync(1, partition);

        world.Metadata.State.FindPartition(partition)!.Last.Replicas.Nodes.ShouldContain(new NodeId(1));
        await world.EndAsync();
    }
}
