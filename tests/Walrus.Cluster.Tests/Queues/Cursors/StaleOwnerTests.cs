using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Queues.Cursors;

/// <summary>An owner of cursors and groups that may have been replaced serves nothing from memory.</summary>
public sealed class StaleOwnerTests
{
    private static readonly PartitionId Logs = Partition(1);
    private static readonly PartitionId Moves = Partition(2);

    [Theory]
    [InlineData(nameof(QueueVerb.Describe))]
    [InlineData(nameof(QueueVerb.List))]
    [InlineData(nameof(QueueVerb.Drop))]
    [InlineData(nameof(QueueVerb.Take))]
    [InlineData(nameof(QueueVerb.Receive))]
    [InlineData(nameof(QueueVerb.Extend))]
    [InlineData(nameof(QueueVerb.Acknowledge))]
    public void GroupRequest_AtAStaleOwner_IsUnavailable(string verb) => Check(async owner =>
    {
        QueueRpcRequest request = new(Enum.Parse<QueueVerb>(verb), new QueueKey(Logs.Topic, new CursorName("billing"))) { EntriesMax = 1 };
        PendingQueueRequest turn = new(request, new NodeId(1), CancellationToken.None);
        owner.Groups.Take(turn);
        return (await turn.End).Status;
    });

    [Fact]
    public void CursorPosition_AtAStaleOwner_IsUnavailable() => Check(async owner =>
    {
        CursorRpcRequest request = new(CursorVerb.Position, new CursorKey(Logs, CursorName.Shared), default);
        QueuedCursorRequest turn = new(request, CancellationToken.None);
        owner.Take(turn);
        return (await turn.End).Status;
    });

    private static FakeCluster ThreeNodes() => FakeCluster.WithCursors(3);

    private static void Check(Func<CursorCoordinator, Task<CursorStatus>> send) => FakeCluster.Run(ThreeNodes, async cluster =>
    {
        FakeNode node = cluster[1];
        bool hasQuorum = true;
        CursorLog log = new(NullLogger.Instance, new NodeId(1));
        CoordinatorContext parts = new(node.View, node.Reader, new ReadAheadBudget(), cluster.Time, log)
        {
            IsLed = (_, _) => new ValueTask<bool>(hasQuorum),
        };
        OwnedSegment segment = new(Moves, cluster.Scene.Chain(2).Last, node.View, node.Appender);
        using CursorCoordinator owner = new(segment, new CursorTable(isWhole: true), parts);
        (await send(owner)).ShouldBeOneOf(CursorStatus.Done, CursorStatus.Empty);

        hasQuorum = false;
        (await send(owner)).ShouldBe(CursorStatus.Unavailable);

        hasQuorum = true;
        cluster.Roll(Moves, leader: 2);
        cluster.TellAll();
        (await send(owner)).ShouldBe(CursorStatus.Unavailable, "the quorum confirms the successor");
    });
}
