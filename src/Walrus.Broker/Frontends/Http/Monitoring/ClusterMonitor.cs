using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Http.Monitoring;

/// <summary>
/// Samples cluster statistics for the console. Callers share a sample for <see cref="ClusterSample.ConsoleLookInterval"/>. A background
/// loop samples every <see cref="LagHistory.LagInterval"/> to record the lag history.
/// </summary>
internal sealed class ClusterMonitor(ClusterNodeHandle cluster, Lazy<BrokerServices> services, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly LagHistory _history = new();
    private Task<ClusterSample>? _looking;
    private (ClusterSample Of, Task<ClusterDocument> Document)? _described;
    private ClusterSample? _last;
    private long _lookedAt;

    public TrendHistory Trends { get; } = new();

    /// <summary>Returns a recent sample. The node must have joined its cluster.</summary>
    public Task<ClusterSample> GetSampleAsync()
    {
        lock (_gate)
        {
            if (_looking is null
                || (_looking.IsCompleted
                    && (!_looking.IsCompletedSuccessfully || time.GetElapsedTime(_lookedAt) >= ClusterSample.ConsoleLookInterval)))
            {
                _lookedAt = time.GetTimestamp();
                _looking = SampleAsync(cluster.Part!);
            }

            return _looking;
        }
    }

    /// <summary>Returns the cluster status. The result is cached per sample, because computing it visits every segment.</summary>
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

    public T ReadHistory<T>(Func<LagHistory, T> read)
    {
        lock (_history)
        {
            return read(_history);
        }
    }

    /// <summary>Records the lag history until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(LagHistory.LagInterval, time);
        try
        {
            do
            {
                ClusterSample sample = await GetSampleAsync();
                Trends.Add(sample);
                lock (_history)
                {
                    _history.Add(sample);
                }
            }
            while (await timer.WaitForNextTickAsync(cancellationToken));
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    private async Task<ClusterSample> SampleAsync(ClusterNode runtime)
    {
        await Task.Yield(); // Yields so that the rest runs outside the caller's lock.
        ClusterMetadata state = runtime.View.State;
        NodeId[] live =
        [
            .. state.Nodes.Values.Where(node => node.Status != NodeStatus.Removed && runtime.View.IsLive(node.Id))
            .Select(static node => node.Id),
        ];
        NodeStats?[] told = await Task.WhenAll(live.Select(runtime.Figures.AskAsync));
        Dictionary<NodeId, NodeStats> nodes = live.Zip(told).Where(static node => node.Second is not null)
            .ToDictionary(static node => node.First, static node => node.Second!);
        ClusterSample sample = ClusterSample.Of(time.GetUtcNow(), runtime.View.State, nodes, _last);
        if (CommittedReader.MayHide(state))
        {
            await sample.DiscountHiddenAsync(runtime.Data.Committed);
        }

        return _last = sample;
    }
}
