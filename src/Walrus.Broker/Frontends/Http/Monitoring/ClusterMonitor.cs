using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Http.Monitoring;

/// <summary>
/// Looks at the cluster for all pages of a node together: a caller gets a sample that is at most <see cref="Limits.ConsoleLookInterval"/> old. While no page
/// asks it looks every <see cref="Limits.LagInterval"/>, so that the lag of the last hour is there when a page opens.
/// </summary>
internal sealed class ClusterMonitor(ClusterNodeHandle cluster, Lazy<BrokerServices> services, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly LagHistory _history = new();
    private Task<ClusterSample>? _looking;
    private (ClusterSample Of, Task<ClusterDocument> Document)? _described;
    private ClusterSample? _last;
    private long _lookedAt;

    /// <summary>A sample that is new enough. Only after the node has entered its cluster.</summary>
    public Task<ClusterSample> LookAsync()
    {
        lock (_gate)
        {
            if (_looking is null || (_looking.IsCompleted && (!_looking.IsCompletedSuccessfully || time.GetElapsedTime(_lookedAt) >= Limits.ConsoleLookInterval)))
            {
                _lookedAt = time.GetTimestamp();
                _looking = SampleAsync(cluster.Part!);
            }

            return _looking;
        }
    }

    /// <summary>The document of CLUSTER at the time of a sample. Walks all segments, so that callers with the same sample share one.</summary>
    public Task<ClusterDocument> DescribeAsync(ClusterSample sample)
    {
        lock (_gate)
        {
            if (_described is not { } known || known.Of != sample)
            {
                _described = known = (sample, services.Value.Status.DescribeAsync());
            }

            return known.Document;
        }
    }

    /// <summary>Reads what is remembered of lag.</summary>
    public T ReadHistory<T>(Func<LagHistory, T> read)
    {
        lock (_history)
        {
            return read(_history);
        }
    }

    /// <summary>Remembers lag until the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(Limits.LagInterval, time);
        try
        {
            do
            {
                ClusterSample sample = await LookAsync();
                lock (_history)
                {
                    _history.Add(sample);
                }
            }
            while (await timer.WaitForNextTickAsync(cancellationToken));
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
    }

    private async Task<ClusterSample> SampleAsync(ClusterNode part)
    {
        await Task.Yield(); // Out of the lock.
        ClusterMetadata state = part.View.State;
        NodeId[] live = [.. state.Nodes.Values.Where(node => node.Status != NodeStatus.Removed && part.View.IsLive(node.Id)).Select(static node => node.Id)];
        NodeStats?[] told = await Task.WhenAll(live.Select(part.Figures.AskAsync));
        Dictionary<NodeId, NodeStats> nodes = live.Zip(told).Where(static node => node.Second is not null).ToDictionary(static node => node.First, static node => node.Second!);
        return _last = ClusterSample.Of(time.GetUtcNow(), part.View.State, nodes, _last);
    }
}
