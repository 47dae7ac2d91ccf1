using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Failover;
using Walrus.Cluster.Tests.Sealing;
using Walrus.Testing;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Reading;

/// <summary>
/// Leaders that do not know whether there is more: readers go to the others, and hear of no end. Node 1 leads the only segment, 2 and 3
/// follow.
/// </summary>
public sealed class UnprovenEndTests : IAsyncLifetime
{
    private static readonly PartitionId Logs = Partition(1);

    private readonly InstantPeers _peers = new();
    private readonly ManualTime _time = new();
    private FakeReplicas _replicas = null!;

    public async ValueTask InitializeAsync() => _replicas = await FakeReplicas.OpenAsync();

    public async ValueTask DisposeAsync() => await _replicas.DisposeAsync();

    [Theory]
    [InlineData(ReplicaReadStatus.Unreadable, AckPolicy.Quorum)]
    [InlineData(ReplicaReadStatus.Unreadable, AckPolicy.Leader)]
    [InlineData(ReplicaReadStatus.NoCopy, AckPolicy.Quorum)]
    [InlineData(ReplicaReadStatus.NoCopy, AckPolicy.Leader)]
    [InlineData(ReplicaReadStatus.Batches, AckPolicy.Quorum)]
    internal async Task Read_OnALeaderThatCannotReadItsCopy_IsUnavailableAndNotAtTheEnd(ReplicaReadStatus fate, AckPolicy acks)
    {
        HashSet<NodeId> asked = [];
        _peers.Read = (node, _) =>
        {
            asked.Add(node);
            return node.Value != 1 ? SegmentChunk.Without(ReplicaReadStatus.AtEnd)
                : fate == ReplicaReadStatus.Batches
                    ? new SegmentChunk(new ReplicaReadHeader(fate, new Offset(5), new Offset(5)), new byte[100], null)
                : SegmentChunk.Without(fate, problem: "the disk does not give it");
        };

        PartitionRead read = await ReadAsync(reader: 1, acks);

        read.Status.ShouldBe(PartitionReadStatus.Unavailable);
        read.Reason.ShouldNotBeNullOrEmpty();
        asked.Count.ShouldBe(3, "the others may have it");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Read_WhereAcksDoNotWaitForAQuorum_BelievesTheLeaderWhileItLeads(int reader)
    {
        _peers.Read = (_, _) => SegmentChunk.Without(ReplicaReadStatus.AtEnd);
        _peers.Stand = node => Task.FromResult<bool?>(node.Value == 1);
        (await ReadAsync(reader, AckPolicy.Leader)).Status.ShouldBe(PartitionReadStatus.AtEnd);

        _peers.Stand = node => Task.FromResult<bool?>(node.Value != 1);
        (await ReadAsync(reader, AckPolicy.Leader)).Status
            .ShouldBe(PartitionReadStatus.Unavailable, "it started again, and does not know what readers have seen");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(4)]
    public async Task CommittedEnd_WhenTheLeaderCannotShowThatItLeads_IsUnknownUntilItCan(int asking)
    {
        bool leads = true;
        _peers.Read = (node, _) => SegmentChunk.Without(
            ReplicaReadStatus.AtEnd, new ReplicaExtent(Offset.Zero, new Offset(9), new Offset(node.Value == 1 ? 7 : 3)));
        _peers.Stand = _ => Task.FromResult<bool?>(Volatile.Read(ref leads));
        CommittedEnds ends = new(ClusterOf(AckPolicy.Quorum).ViewOf(asking), _peers, _time);
        (await FindAsync(ends)).ShouldBe(new Offset(7));

        Volatile.Write(ref leads, false);
        Task<Offset?> later = ends.FindAsync(Logs, CancellationToken.None).AsTask();
        await _time.WaitForArmedAsync(2).Soon(); // Its patience, and the pause before it asks again.
        Volatile.Write(ref leads, true);
        _time.Advance(ClusterTimeouts.ReadPause);
        (await later.Soon()).ShouldBe(new Offset(7));

        Volatile.Write(ref leads, false);
        (await FindAsync(ends)).ShouldBeNull("followers may know less than was acknowledged");
    }

    /// <summary>
    /// A reader that waits for entries asks again and again, and what else its connection carries stood behind each answer.
    /// </summary>
    [Fact]
    public async Task CommittedEnd_AfterAWaitInVain_IsNotWaitedForUntilTheLeaderCanTellAgain()
    {
        bool leads = false;
        _peers.Read = (_, _) => SegmentChunk.Without(ReplicaReadStatus.AtEnd, new ReplicaExtent(Offset.Zero, new Offset(9), new Offset(7)));
        _peers.Stand = _ => Task.FromResult<bool?>(Volatile.Read(ref leads));
        CommittedEnds ends = new(ClusterOf(AckPolicy.Quorum).ViewOf(4), _peers, _time);
        (await FindAsync(ends)).ShouldBeNull();

        (await ends.FindAsync(Logs, CancellationToken.None).AsTask().Soon()).ShouldBeNull("no time passes");
        Volatile.Write(ref leads, true);
        (await ends.FindAsync(Logs, CancellationToken.None).AsTask().Soon()).ShouldBe(new Offset(7));

        Volatile.Write(ref leads, false);
        Task<Offset?> later = ends.FindAsync(Logs, CancellationToken.None).AsTask();
        await _time.WaitForArmedAsync(2).Soon();
        Volatile.Write(ref leads, true);
        _time.Advance(ClusterTimeouts.ReadPause);
        (await later.Soon()).ShouldBe(new Offset(7), "the next failover is waited for");
    }

    /// <summary>
    /// A node that has started again has its former life's copy, of which it does not know any more how much was committed.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task CommittedEnd_OfASegmentThatAFormerLifeLed_IsKnownOnceItIsSealed(int asking)
    {
        _peers.Read = (_, _) => SegmentChunk.Without(ReplicaReadStatus.AtEnd, new ReplicaExtent(Offset.Zero, new Offset(9), Offset.Zero));
        FakeCluster cluster = ClusterOf(AckPolicy.Quorum);
        cluster.Do(Register(1, 2)).IsSuccess.ShouldBeTrue();
        CommittedEnds ends = new(cluster.ViewOf(asking, asking == 1 ? 2 : 1), _peers, _time);
        (await FindAsync(ends)).ShouldBeNull();
    }

    [Theory]
    [InlineData(true, true, PartitionReadStatus.Entries)]
    [InlineData(false, true, PartitionReadStatus.AtEnd)]
    [InlineData(false, false, PartitionReadStatus.Unavailable)]
    public async Task FindTime_OnAFollowerWithoutAMatch_DependsOnTheConfirmedLeader(
        bool leaderHasMatch, bool isConfirmed, PartitionReadStatus fate)
    {
        EntryTimestamp timestamp = new(1_000);
        _peers.FindTime = node => new TimeResponse(node.Value == 1 && leaderHasMatch ? (new Offset(7), timestamp) : null);
        _peers.Stand = _ => Task.FromResult<bool?>(isConfirmed);
        using ReadLog log = ReadLog.Of(new NodeMeters(new NodeId(2)), NullLoggerFactory.Instance);
        PartitionReader reader = new(ClusterOf(AckPolicy.Quorum).ViewOf(2), _peers, _replicas, log, _time);

        Task<TimeSearch> search = reader.FindTimeAsync(Logs, timestamp, CancellationToken.None).AsTask();
        await Wait.UntilAsync(() => search.IsCompleted, _time, ClusterTimeouts.ReadPause);

        (await search).Status.ShouldBe(fate);
    }

    private async Task<Offset?> FindAsync(CommittedEnds ends)
    {
        Task<Offset?> end = ends.FindAsync(Logs, CancellationToken.None).AsTask();
        await Wait.UntilAsync(() => end.IsCompleted, _time, ClusterTimeouts.ReadPause);
        return await end;
    }

    private static FakeCluster ClusterOf(AckPolicy acks)
    {
        Scene scene = Of(4);
        scene.Does(Create("logs", On(1, 2, 3)) with { Configuration = new TopicConfiguration { Acks = acks } });
        return new FakeCluster(scene);
    }

    private async Task<PartitionRead> ReadAsync(int reader, AckPolicy acks)
    {
        using ReadLog log = ReadLog.Of(new NodeMeters(new NodeId(reader)), NullLoggerFactory.Instance);
        PartitionReader partitions = new(ClusterOf(acks).ViewOf(reader), _peers, _replicas, log, _time);
        Task<PartitionRead> read = partitions.ReadAsync(Logs, Offset.Zero, 1024, CancellationToken.None).AsTask();
        await Wait.UntilAsync(() => read.IsCompleted, _time, ClusterTimeouts.ReadPause);
        return await read;
    }
}
