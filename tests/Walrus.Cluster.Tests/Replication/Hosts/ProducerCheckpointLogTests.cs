using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;
using Walrus.Storage;
using Walrus.Testing;
using Walrus.Testing.Disks;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Replication.Hosts;

public sealed class ProducerCheckpointLogTests
{
    [Fact]
    public async Task Log_AfterManyCheckpoints_StaysSmallAndLoadsTheLatestOfEachReplica()
    {
        LogOptions options = new() { Directory = "/data", JournalFileBytes = 256 * 1024, Time = new ManualTime() };
        await using LogEngine engine = new EngineOpener(options, new SimFileSystem(), EngineOpener.CreateStoreIdentity).Open();
        SegmentId idle = new(Partition(1), Segment(1));
        SegmentId deleted = new(Partition(2), Segment(1));
        SegmentId busy = new(Partition(3, number: 5), Segment(7));
        byte[] large = new byte[100_000];
        new System.Random(1).NextBytes(large);
        ProducerCheckpointLog log = new(engine);

        await log.AddAsync([new(idle, new Offset(9), large), new(deleted, new Offset(1), new byte[1])], static _ => true);
        for (int end = 1; end <= 500; end++)
        {
            await log.AddAsync([new(busy, new Offset(end), large.AsMemory(end, 5_000))], segment => segment != deleted);
        }

        PartitionLog stored = engine.Topics.Single().Partitions[0];
        (stored.End - stored.Start).ShouldBeLessThan(100);
        ProducerCheckpointLog loaded = new(engine);
        loaded.Load();
        loaded.Find(deleted).ShouldBeNull();
        loaded.Find(idle).ShouldNotBeNull().Table.ToArray().ShouldBe(large);
        loaded.Find(busy).ShouldNotBeNull().End.ShouldBe(new Offset(500));
        loaded.Find(busy)!.Table.ToArray().ShouldBe(large[500..5_500]);
    }
}
