using System.Collections.Concurrent;
using Walrus.Storage;

namespace Walrus.Cluster.Tests.Replication.Hosts;

public sealed class BufferedAppendTests
{
    [Fact]
    public async Task Append_BufferedUntilTheOnlyReplicaExists_IsReportedToWatchers()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(1, FsyncSchedule.NoFsync);
        ConcurrentQueue<long?> highWatermarks = [];
        cluster[1].Host.Observe(segment => highWatermarks.Enqueue(cluster[1].Host.Find(segment)?.Committed.Value));

        // The write group delays the creation of the log.
        Task<AppendOutcome> append;
        using (cluster[1].Engine.BeginGroup())
        {
            append = cluster.AppendAsync(1, cluster.Create("orders", 1), number: 0).AsTask();
        }

        (await append.Soon()).Status.ShouldBe(AppendStatus.Acknowledged);
        await cluster.UntilAsync(() => highWatermarks.Contains(1), "the high watermark to be reported");
    }
}
