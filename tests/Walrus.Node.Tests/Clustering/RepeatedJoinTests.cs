using Walrus.Broker.Configuration;
using Walrus.Broker.Hosting;
using Walrus.Broker.Node.Identity;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;
using Walrus.Testing;

namespace Walrus.Node.Tests.Clustering;

/// <summary>What a node remembers of a join, for a start that has to repeat it.</summary>
public sealed class RepeatedJoinTests
{
    /// <summary>It has the beginning of the first cluster's log, which would go on in the second one.</summary>
    [Fact]
    public async Task Join_RepeatedTowardsAnotherCluster_IsRefused_AndTowardsTheSameOneGoesOn()
    {
        await using NodeFixture member = await NodeFixture.StartAsync();
        await using NodeFixture other = await NodeFixture.StartAsync();
        using TempDirectory directory = new();
        NodeOptions options = Joining(member, directory);
        NodeRecord taken = new() { Node = 2, Cluster = member.Part.View.State.Cluster.Value, Phase = NodePhase.Joining, Starts = 1 };
        async Task<LogEngine> OpenAsync(LogOptions log, CancellationToken cancellationToken)
        {
            LogEngine engine = await LogEngine.OpenAsync(log, cancellationToken);
            await new NodeRecordStore(engine, options.DataDirectory).SaveAsync(taken, cancellationToken);
            return engine;
        }

        NodeStartException refused = await Should.ThrowAsync<NodeStartException>(
            () => NodeHost.StartAsync(options with { Join = AddressOf(other) }, TimeProvider.System, CancellationToken.None, OpenAsync));

        refused.Message.ShouldContain("belongs to cluster");
        await using NodeHost again = await NodeHost.StartAsync(options, TimeProvider.System, CancellationToken.None, OpenAsync);
    }

    /// <summary>
    /// A node that takes part soon has a vote. One that then wanted to be taken in again needed a leader, and the other of two needed its
    /// vote to be one.
    /// </summary>
    [Fact]
    public async Task Join_BeforeTheClusterCountsOnTheNode_IsRememberedAsDone()
    {
        await using NodeFixture member = await NodeFixture.StartAsync();
        using TempDirectory directory = new();
        TaskCompletionSource<LogEngine> opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<NodeHost> joining = NodeHost.StartAsync(
            Joining(member, directory),
            TimeProvider.System,
            CancellationToken.None,
            async (log, cancellationToken) =>
            {
                opened.SetResult(await LogEngine.OpenAsync(log, cancellationToken));
                return await opened.Task;
            });

        ClusterView view = member.Part.View;
        while (view.State is var state && state.FindNode(new NodeId(2)) is not { Status: NodeStatus.Alive })
        {
            await await Task.WhenAny(view.ChangedAsync(state, CancellationToken.None), joining);
        }

        new NodeRecordStore(await opened.Task, "").Load()!.Phase.ShouldBe(NodePhase.Member);
        await using NodeHost host = await joining;
    }

    private static NodeOptions Joining(NodeFixture member, TempDirectory directory) =>
        member.Options with { NodeId = new NodeId(2), DataDirectory = directory.File("data"), Join = AddressOf(member) };

    private static PeerAddress AddressOf(NodeFixture node) => new(node.Host.Raft.Address.ToString(), node.Host.Raft.Port);
}
