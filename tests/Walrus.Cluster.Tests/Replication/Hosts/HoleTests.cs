using Walrus.Cluster.Metadata;
using Walrus.Storage;
using Walrus.Testing.Disks;

namespace Walrus.Cluster.Tests.Replication.Hosts;

/// <summary>Batches that leave offsets out, on their way from a leader's log to its followers.</summary>
public sealed class HoleTests
{
    [Fact]
    public async Task Follower_OfALogWithHoles_HoldsTheSameEntriesAtTheSameOffsets()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        await cluster.FillAsync(1, partition, 3);
        await cluster.UntilAsync(() => cluster.Extent(3, segment).End == new Offset(3), "the follower to have the first three");

        // Into the leader's log by the road for ready batches, from another log: offsets 10 and 11, then 40.
        PartitionLog led = cluster[1].Engine.FindTopic(new TopicName($"__seg.{partition.Topic}.{partition.Number}.1"))!.Partitions[0];
        cluster.Isolate(3);
        foreach (int first in (int[])[10, 40])
        {
            await using LogEngine other = new EngineOpener(
                new LogOptions { Directory = $"/other{first}" }, new SimFileSystem(), EngineOpener.CreateStoreIdentity).Open();
            PartitionLog source = (await other.CreateTopicAsync(new TopicName("source"), new Offset(first))).Partitions[0];
            _ = await source.AppendAsync([new NewEntry(HostCluster.Value(first)), new NewEntry(HostCluster.Value(first + 1))]);
            using BatchReadResult read = source.ReadBatches(new Offset(first), 1 << 20, Visibility.Written);
            (await led.AppendReplicaAsync(led.End, read.Batches.Span, new ReplicaOrigin { MayLeaveOut = true })).Outcome
                .ShouldBe(ReplicaAppendOutcome.Appended);
        }

        AppendOutcome behind = await cluster.EndAsync(cluster.AppendAsync(1, partition, 42), "an append behind the holes");
        behind.ShouldBe(new AppendOutcome(AppendStatus.Acknowledged, new Offset(42)));
        await cluster.UntilAsync(() => cluster.Extent(2, segment).Committed == new Offset(43), "committed at the follower that was there");
        cluster.Rejoin(3);
        await cluster.UntilAsync(() => cluster.Extent(3, segment).Committed == new Offset(43), "committed at the follower that was away");
        foreach (int node in (int[])[1, 2, 3])
        {
            cluster.Read(node, segment, 0, 43)
                .ShouldBe(["value-0", "value-1", "value-2", "value-10", "value-11", "value-40", "value-41", "value-42"]);
            cluster.Read(node, segment, 20, 43)[0].ShouldBe("value-40");
        }
    }
}
