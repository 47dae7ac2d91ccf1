using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Routing.Fakes;

namespace Walrus.Cluster.Tests.Queues.Cursors;

public sealed class SnapshotWriteTests
{
    [Fact]
    public void Snapshot_WithARejectedRecord_IsNotCompleted() => FakeCluster.Run(() => FakeCluster.WithCursors(1), async cluster =>
    {
        FakeNode node = cluster[1];
        PartitionId partition = Scene.Partition(1);
        int appends = 0;
        node.Appender.Refuse = to => to == partition && ++appends == 2 ? new AppendOutcome(AppendStatus.Busy) : null;
        StateLoader<ThreeRecords> loader = new(node.Reader, node.View, _ => new ThreeRecords());
        OwnedSegment segment = new(partition, cluster.Scene.Chain(1).Last, node.View, node.Appender);

        Task write = loader.WriteAsync(new ThreeRecords(), segment, 1, CancellationToken.None);
        await write.Quietly();

        write.Exception.ShouldNotBeNull().InnerException.ShouldBeOfType<IOException>();
        appends.ShouldBe(2, "the last record would make the partial snapshot replace the log");
    });

    private sealed class ThreeRecords : IPartitionState
    {
        public bool IsWhole => true;

        public bool TryApply(SegmentNumber segment, ReadOnlyMemory<byte> record) => true;

        public void RemoveDeletedTopics(ClusterMetadata metadata)
        {
        }

        public IEnumerable<byte[]> Snapshot(SegmentNumber segment, long number) => [[1], [2], [3]];
    }
}
