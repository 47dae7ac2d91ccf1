using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Node;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;

namespace Walrus.Node.Tests.Clustering;

public sealed class SegmentMaintenanceTests
{
    /// <summary>Only a detector of hangs.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Loop_ThatDies_IsHeardOfThoughTheOthersGoOn()
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        ClusterNode part = node.Part;
        NodeDependencies parts = new(
            node.Host.Services.GetRequiredService<NodeStore>().Engine!,
            "",
            null!,
            null!,
            node.Options,
            TimeProvider.System,
            NullLoggerFactory.Instance);
        using SegmentPeers others = new(part.View, part.Data.Segments, parts.Time, parts.Logging);
        MetadataAccess metadata = new(part.View, part.Proposer, part.CatchUpAsync, () => throw new InvalidOperationException("a defect"));
        using SegmentMaintenance care = new(parts, metadata, (part.Data.Segments, others), others, part.Data.Clock, DataPlaneHooks.None);
        await using TaskSupervisor loops = new(NullLogger<TaskSupervisor>.Instance);

        care.RunIn(loops);

        (await loops.Failed.WaitAsync(Patience)).Message.ShouldBe("a defect");
    }
}
