using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata;

public sealed class RackTests
{
    [Fact]
    public void SetRack_BelowLevelThree_IsRejected() => Of(1, level: 2).Refuses(new SetRack(Life(1), "a"), MetadataError.UnknownCommand);

    [Fact]
    public void SetRack_WithASpace_IsRejected() => InZones("a").Refuses(new SetRack(Life(1), "a b"), MetadataError.Malformed);

    [Fact]
    public void Rack_AfterARestart_StaysUntilTheNewIncarnationChangesIt()
    {
        Scene scene = InZones("a-");
        scene.Does(Register(1, incarnation: 2));
        scene.Refuses(new SetRack(Life(1), "b"), MetadataError.StaleIncarnation);
        scene.IsAlreadyApplied(new SetRack(Life(1, 2), "a"));
        SnapshotCodec.Read(scene.Snapshot())!.Nodes.Values.Select(node => node.Rack).ShouldBe(["a", null]);

        scene.Does(new SetRack(Life(1, 2), null));
        scene.State.Nodes.Values.ShouldAllBe(node => node.Rack == null);
    }
}
