using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Clustering;

/// <summary>How whole the cluster is said to be.</summary>
public sealed class ReplicationHealthTests
{
    private static readonly SegmentId First = new(new PartitionId(new TopicId(1), new PartitionNumber(0)), SegmentNumber.First);
    private static readonly SegmentId Second = new(new PartitionId(new TopicId(1), new PartitionNumber(0)), SegmentNumber.First.Next);

    [Fact]
    public void Count_WholeCopiesOnNodesThatAnswer_AreNotLacking() => Lacking(Reports(Report(), Report(), Report())).ShouldBe(0);

    [Fact]
    public void Count_WhatANodeSaysThatItLacks_IsLacking() => Lacking(Reports(Report(), Report(Second), Report())).ShouldBe(1);

    [Fact]
    public void Count_ANodeThatDoesNotAnswerOrDoesNotKnowYet_LacksAll()
    {
        Lacking(Reports(Report(), null, Report())).ShouldBe(2);
        Lacking(Reports(Report(), Report() with { IsSettled = false }, Report())).ShouldBe(2);
        Lacking(Reports(Report(), Report(), Report()), NodeStatus.Joining).ShouldBe(2);
    }

    [Fact]
    public void Repair_IsWhatAllHaveToDo_AndNothingWhenNobodyHas()
    {
        ReplicationHealth strength = Strength(
            Reports(
                Report(First) with { Waiting = 2, Done = 3, Bytes = 10 }, Report() with { UnderWay = 1, Done = 4, Bytes = 5 }, Report()));
        strength.Repair.ShouldBe(new ClusterRepairDocument(2, 1, 7, 15));
        Strength(Reports(Report() with { Done = 9 }, Report(), Report())).Repair.ShouldBeNull();
    }

    private static long Lacking(Dictionary<NodeId, ReplicaRepairReport> reports, NodeStatus ofTwo = NodeStatus.Alive)
    {
        ReplicationHealth strength = Strength(reports, ofTwo);
        ReplicaSet all = ReplicaSet.Of([new NodeId(1), new NodeId(2), new NodeId(3)]);
        strength.Count(First, all, 3);
        strength.Count(Second, all, 3);
        return strength.Lacking;
    }

    private static ReplicationHealth Strength(Dictionary<NodeId, ReplicaRepairReport> reports, NodeStatus ofTwo = NodeStatus.Alive)
    {
        ClusterMetadata state = ClusterMetadata.Empty with
        {
            Nodes = ClusterMetadata.Empty.Nodes.AddRange(
                Enumerable.Range(1, 3)
                    .Select(id => KeyValuePair.Create(new NodeId(id), SomeNode.Of(id, id == 2 ? ofTwo : NodeStatus.Alive)))),
        };
        return new ReplicationHealth(state, _ => true, reports);
    }

    private static Dictionary<NodeId, ReplicaRepairReport> Reports(params ReplicaRepairReport?[] reports) =>
        reports.Select((report, index) => (report, Node: new NodeId(index + 1)))
            .Where(item => item.report is not null)
            .ToDictionary(item => item.Node, item => item.report!);

    private static ReplicaRepairReport Report(params SegmentId[] lacks) =>
        new(IsSettled: true, Lacking: lacks.Length, Waiting: 0, UnderWay: 0, Done: 0, Bytes: 0, Damaged: 0, Segments: [.. lacks]);
}
