using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;
using Walrus.Broker.Telemetry;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Commands;

/// <summary>An offset that peer requests cannot encode is not sent to a peer.</summary>
public sealed class FetchBoundTests
{
    [Theory]
    [InlineData(Offset.NumberMax + 1)]
    [InlineData(long.MaxValue)]
    public async Task Fetch_BeyondEveryOffset_IsEmptyWithoutAQuestion(long index)
    {
        await using NodeFixture node = await NodeFixture.StartAsync();
        ClusterNode part = node.Part;
        TimeProvider time = TimeProvider.System;
        TopicLookup topics = new(part.View, part.CatchUpAsync, time);
        FetchCommands handler = new(new FetchService(part.View, topics, new NoDataPlane(), lease: null!, time));

        Reply reply = await handler.RunAsync($"FETCH logs 1 {index}");

        reply.Outcome.ShouldBe(ReplyOutcome.Empty);
    }

    /// <summary>Returns null for every part, so that any read fails the test.</summary>
    private sealed class NoDataPlane : IDataPlane
    {
        public StateBudgets Budgets { get; } = new(StateBudgets.DefaultBytes, NullLogger.Instance);

        public SegmentHost Segments => null!;

        public KafkaPartitions KafkaPartitions => null!;

        public PartitionRouter Router => null!;

        public PartitionReader Reader => null!;

        public CommittedReader Committed => null!;

        public CommittedEnds Ends => null!;

        public GroupHost KafkaGroups => null!;

        public TransactionService Transactions => null!;

        public CoordinatorRelay KafkaRelay => null!;
    }
}
