using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Sealing;
using Walrus.Peers;
using Walrus.Storage;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Reading;

public sealed class ReadServiceTests
{
    [Fact]
    public async Task Read_AfterTheNodeStopped_IsRejectedWithoutAnException()
    {
        await using FakeReplicas replicas = await FakeReplicas.OpenAsync();
        using ReadLog log = ReadLog.Of(new NodeMeters(new NodeId(1)), NullLoggerFactory.Instance);
        ReadService service = new(
            new LocalReplicaReader(replicas, new RepairProgress(), log, TimeProvider.System),
            new WatchService(replicas, TimeProvider.System));
        ReadRequest read = new(new SegmentId(Partition(1), Segment(1)), new Offset(0), null, 4096);
        PeerMessage request = default(PeerMessage) with { Kind = new MessageKind(SegmentMessages.Read), Payload = read.Encode() };
        (await service.HandleAsync(request, CancellationToken.None)).Rejection.ShouldBeNull();

        service.Stop();

        (await service.HandleAsync(request, CancellationToken.None)).Rejection.ShouldBe(SegmentMessages.Stopping);
    }
}
