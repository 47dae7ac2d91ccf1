using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Tests.Routing.Fakes;

/// <summary>What one node knows, which may be less than what is so.</summary>
internal sealed class FakeView(NodeIncarnation own) : IClusterView
{
    private TaskCompletionSource _changed = new();

    public NodeIncarnation Own => own;

    /// <summary>Called by whoever is about to look at <see cref="State"/>.</summary>
    public Action Looking { get; set; } = () => { };

    public ClusterMetadata State
    {
        get
        {
            Looking();
            return field;
        }

        private set;
    } = ClusterMetadata.Empty;

    public ClusterHealth Health { get; set; } = ClusterHealth.AllHealthy;

    public bool IsLive(NodeId node) => true;

    public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) =>
        ReferenceEquals(seen, State) ? _changed.Task.WaitAsync(cancellationToken) : Task.CompletedTask;

    public void Learn(ClusterMetadata state)
    {
        if (!ReferenceEquals(state, State))
        {
            State = state;
            TaskCompletionSource changed = _changed;
            _changed = new TaskCompletionSource();
            changed.SetResult();
        }
    }
}
