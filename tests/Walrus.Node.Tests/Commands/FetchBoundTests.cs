using System.Text;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;
using Walrus.Broker.Telemetry;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Commands;

/// <summary>Places beyond what nodes ask one another for: no question for them would be understood.</summary>
public sealed class FetchBoundTests
{
    [Theory]
    [InlineData(Limits.MetadataNumberMax + 1)]
    [InlineData(long.MaxValue)]
    public async Task Fetch_BeyondEveryOffset_IsEmptyWithoutAQuestion(long index)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        ClusterNode part = node.Part;
        // Nobody is there to be asked.
        FetchCommands handler = new(
            new FetchService(part.View, new TopicLookup(part.View, part.CatchUpAsync, TimeProvider.System), reader: null!, part.Data.Ends));

        Reply reply = await handler.RunAsync($"FETCH logs 1 {index}");

        reply.Outcome.ShouldBe(ReplyOutcome.Empty);
    }
}
