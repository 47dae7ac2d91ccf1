using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Simulation.Cluster;

namespace Walrus.Node.Tests.Fetching;

/// <summary>Counts the requests to other nodes, and can hold them back.</summary>
internal sealed class ObservedPeers(ISegmentPeers inner, NodeId own) : PeersInFront(inner)
{
    private int _requests;
    private int _polls;
    private int _endResponses;
    private volatile int _listed;

    /// <summary>All requests, before batching.</summary>
    public int Requests => Volatile.Read(ref _requests);

    public int Polls => Volatile.Read(ref _polls);

    /// <summary>The segments in the last watch list.</summary>
    public int Listed => _listed;

    /// <summary>Remote reads wait for this task.</summary>
    public Task ReadGate { get; set; } = Task.CompletedTask;

    /// <summary>Queries for a remote leader's end wait for this task.</summary>
    public Task EndGate { get; set; } = Task.CompletedTask;

    /// <summary>The responses to those queries wait for this task.</summary>
    public Task EndResponseGate { get; set; } = Task.CompletedTask;

    /// <summary>The responses that have reached <see cref="EndResponseGate"/>.</summary>
    public int EndResponses => Volatile.Read(ref _endResponses);

    public override async ValueTask<SegmentChunk?> ReadAsync(NodeId node, ReadRequest request, CancellationToken cancellationToken)
    {
        await PassAsync(node, ReadGate, cancellationToken);
        return await base.ReadAsync(node, request, cancellationToken);
    }

    public override async ValueTask<ReplicaEnds?> FindEndsAsync(
        NodeId node, SegmentId segment, CancellationToken cancellationToken)
    {
        await PassAsync(node, EndGate, cancellationToken);
        ReplicaEnds? ends = await base.FindEndsAsync(node, segment, cancellationToken);
        if (node != own)
        {
            Interlocked.Increment(ref _endResponses);
            await EndResponseGate.WaitAsync(cancellationToken);
        }

        return ends;
    }

    public override async ValueTask<bool?> ConfirmLeaderAsync(
        NodeId node, ConfirmLeaderRequest request, CancellationToken cancellationToken)
    {
        await PassAsync(node, Task.CompletedTask, cancellationToken);
        return await base.ConfirmLeaderAsync(node, request, cancellationToken);
    }

    public override ValueTask<WatchResponse?> WatchAsync(NodeId node, WatchRequest request, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _requests);
        Interlocked.Increment(ref _polls);
        _listed = request.Segments.Length > 0 ? request.Segments.Length : _listed;
        return base.WatchAsync(node, request, cancellationToken);
    }

    private Task PassAsync(NodeId node, Task gate, CancellationToken cancellationToken)
    {
        Interlocked.Add(ref _requests, node == own ? 0 : 1);
        return node == own ? Task.CompletedTask : gate.WaitAsync(cancellationToken);
    }
}

/// <summary>Counts the metadata lookups. Examining a partition takes at least one.</summary>
internal sealed class CountingView(IClusterView inner) : IClusterView
{
    private int _lookups;

    public int Lookups => Volatile.Read(ref _lookups);

    public ClusterHealth Health { get; set; } = ClusterHealth.AllHealthy;

    public NodeIncarnation Own => inner.Own;

    public ClusterMetadata State
    {
        get
        {
            Interlocked.Increment(ref _lookups);
            return inner.State;
        }
    }

    public bool IsLive(NodeId node) => inner.IsLive(node);

    public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) => inner.ChangedAsync(seen, cancellationToken);
}

internal sealed class CountingTime(TimeProvider inner) : TimeProvider
{
    private int _created;

    public int Created => Volatile.Read(ref _created);

    public override long TimestampFrequency => inner.TimestampFrequency;

    public override long GetTimestamp() => inner.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ITimer timer = inner.CreateTimer(callback, state, dueTime, period);
        Interlocked.Increment(ref _created);
        return timer;
    }
}
