using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Compaction;
using Walrus.Cluster.Tests.Sealing;
using Walrus.ObjectStorage;
using Walrus.Testing;

namespace Walrus.Cluster.Tests.Tiering;

public sealed class SegmentUploadTests
{
    [Fact]
    public async Task Upload_WhoseCommitIsRejected_FailsUnlessAnotherUploadWon()
    {
        Scene scene = CompactedScene.Create();
        scene.Roll(10);
        SegmentId id = new(CompactedScene.Id, SegmentNumber.First);
        TopicMetadata topic = scene.State.Topics[id.Partition.Topic];
        FakeCluster cluster = new(scene);
        await using TestNodes nodes = await TestNodes.StartAsync(cluster, 1);
        nodes[1].Replicas.Make(id, Offset.Zero, new Offset(10));
        IClusterView view = nodes[1].View;
        using TempDirectory folder = new();
        using FolderObjectStore store = new(folder.Path);
        using TierLog log = new(NullLogger.Instance, view.Meters);
        TierDependencies parts = new(view, cluster, nodes[1].Reader, null!, null!, new(store, Guid.NewGuid), log, TimeProvider.System);

        cluster.Intercept = static _ => new ProposalOutcome(ProposalStatus.Rejected, null);
        (await UploadAsync()).Reason.ShouldNotBeNull().ShouldContain("cannot record");

        cluster.Intercept = command =>
        {
            StoreSegment own = (StoreSegment)command;
            cluster.Do(own with { Object = own.Object with { Id = 1 } });
            return null;
        };
        (await UploadAsync()).Reason.ShouldBeNull();

        Task<WorkResult> UploadAsync() =>
            new SegmentUpload(parts, new RepairThrottle(1 << 30, parts.Time), topic, id).RunAsync(times: default, CancellationToken.None);
    }

    [Theory]
    [InlineData(970, 970)]
    [InlineData(971, 971)]
    [InlineData(969, 970)]
    [InlineData(900, 970)]
    [InlineData(9_000, 970)]
    public void Correct_RecordThatIs30HoursOldAtHour1000_ReplacesATimeThatIsEarlyOrOverAnHourLate(int recordedHour, int expectedHour)
    {
        SegmentTimes recorded = new(AtHour(recordedHour), AtHour(recordedHour));

        UploadTimes.Correct(recorded, AtHour(1_000), TimeSpan.FromHours(30)).Last.ShouldBe(AtHour(expectedHour));

        static EntryTimestamp AtHour(int hour) => new(hour * TimeSpan.MillisecondsPerHour);
    }
}
