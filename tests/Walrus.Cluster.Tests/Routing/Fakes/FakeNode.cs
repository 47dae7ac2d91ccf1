using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Peers;

namespace Walrus.Cluster.Tests.Routing.Fakes;

/// <summary>A node's routing and cursors over the fakes of everything else.</summary>
internal sealed class FakeNode : IAsyncDisposable
{
    public FakeNode(FakeCluster cluster, NodeIncarnation life)
    {
        View = new FakeView(life);
        Appender = new FakeAppender(cluster, View);
        Reader = new FakeReader(cluster, View);
        Calls = new FakeCalls(cluster, life);
        Proposer = new FakeProposer(cluster);
        Router = new PartitionRouter(View, Appender, WaitForRoomAsync, Calls, cluster.Time, NullLoggerFactory.Instance);
        Host = new CursorHost(View, Appender, Reader, Proposer, cluster.Time, NullLoggerFactory.Instance);
        Cursors = new SharedCursors(View, Host, Calls, cluster.Time, NullLoggerFactory.Instance);
        Groups = new QueueRouter(View, Host, Calls, cluster.Time, NullLoggerFactory.Instance);
        Learn(cluster.Scene.State);
    }

    /// <summary>Completes when the node's engine has room for an append.</summary>
    public Func<Task> EngineRoom { get; set; } = () => Task.CompletedTask;

    public FakeView View { get; }

    public FakeAppender Appender { get; }

    public FakeReader Reader { get; }

    public FakeCalls Calls { get; }

    public FakeProposer Proposer { get; }

    public PartitionRouter Router { get; }

    public CursorHost Host { get; }

    public SharedCursors Cursors { get; }

    public QueueRouter Groups { get; }

    public IPeerRequestHandler ServiceOf(PeerChannel channel) =>
        channel == ClusterChannels.Appends ? Router.Service : channel == ClusterChannels.Groups ? Groups.Service : Cursors.Service;

    public ValueTask WaitForRoomAsync(CancellationToken cancellationToken) => new(EngineRoom().WaitAsync(cancellationToken));

    public void Learn(ClusterMetadata state)
    {
        View.Learn(state);
        Host.Reconcile(View.State);
    }

    public async ValueTask DisposeAsync()
    {
        await Router.DisposeAsync();
        await Cursors.DisposeAsync();
        await Groups.DisposeAsync();
        await Host.DisposeAsync();
    }
}
