using System.Diagnostics;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication;
using Walrus.Cluster.Tests.Replication.Hosts;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Replication.Steps;

public sealed class InvariantTests
{
    [Fact]
    public void Follower_ThatWouldAcknowledgeMoreThanItAccepted_FailsTheNode()
    {
        ReplicationInvariants invariants = new();
        FollowerReplica follower = new(Life(1), SegmentEpoch.First, Offset.Zero, Offset.Zero, invariants);
        LeaderMessage message = new(Life(1), SegmentEpoch.First, 1, Offset.Zero, new Offset(3), Offset.Zero);
        follower.Take(message).ShouldBe(TakeOutcome.Append);

        Should.Throw<UnreachableException>(() => follower.Stored(new Offset(4)));

        follower.Durable.ShouldBe(Offset.Zero);
        invariants.Broken.IsFaulted.ShouldBeTrue();
    }

    [Fact]
    public void Leader_ThatWouldSendAHigherWatermarkThanItHas_FailsTheNode()
    {
        ReplicationInvariants invariants = new();
        LeaderReplica leader = new(new NodeId(1), Nodes(1, 2, 3), Offset.Zero, invariants);
        leader.LinkUp(0);
        SendPlan plan = leader.Plan(0).ShouldNotBeNull() with { Committed = new Offset(1) };

        Should.Throw<UnreachableException>(() => leader.TrySend(0, plan, plan.From, 0, TimeSpan.Zero));

        invariants.Broken.IsFaulted.ShouldBeTrue();
    }

    [Fact]
    public async Task SealedLength_ThatChanges_FailsTheNode()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(1);
        PartitionId partition = cluster.Create("orders", 1);
        await cluster.FillAsync(1, partition, 6);
        cluster.Scene.Does(Complete(partition, 1, 1, Life(1), 6, On(1)));
        cluster.Publish();
        Scene other = Of(1);
        other.Does(Create("orders", On(1)));
        other.Does(Complete(partition, 1, 1, Life(1), 5, On(1)));

        Should.Throw<UnreachableException>(() => cluster[1].Host.Reconcile(other.State));

        (await Should.ThrowAsync<UnreachableException>(cluster[1].Host.WatchInvariantsAsync(CancellationToken.None)))
            .Message.ShouldContain("length never changes");
    }
}
