using Walrus.Broker.Configuration;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Gives components that are created early access to the <see cref="ClusterNode"/>, which exists only after startup.</summary>
internal sealed class ClusterNodeHandle
{
    private readonly TaskCompletionSource<ClusterNode> _entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ClusterNode? _part;

    /// <summary>Completes when the node has joined its cluster. Cancelled if startup fails.</summary>
    public Task<ClusterNode> Entered => _entered.Task;

    /// <summary>The node, or null until it has joined. Remains set after shutdown.</summary>
    public ClusterNode? Part => _part;

    /// <summary>The message of the node's fatal failure, if there was one.</summary>
    public string? Failure => _part is { Ended: { IsCompleted: true, Result: { } cause } } ? cause.Message : null;

    /// <inheritdoc cref="ClusterNode.StartAsync"/>
    public async Task EnterAsync(NodeDependencies context, CancellationToken cancellationToken)
    {
        try
        {
            ClusterNode runtime = await ClusterNode.StartAsync(context, cancellationToken);
            _part = runtime;
            _ = _entered.TrySetResult(runtime);
        }
        finally
        {
            _ = _entered.TrySetCanceled(CancellationToken.None); // Has no effect after a successful start.
        }
    }

    /// <summary>At shutdown, ends the long polls of native consumers and disables new ones. Runs until the token is cancelled.</summary>
    public Task EndWaitsAsync(CancellationToken cancellationToken) =>
        _part?.Data.Groups.EndWaitsAsync(cancellationToken) ?? Task.CompletedTask;

    /// <summary>
    /// Transfers leadership. Call <see cref="LeaveAsync"/> right afterwards, or peers will assign new segments to this node.
    /// </summary>
    public Task HandOverAsync() => _part?.HandOverAsync() ?? Task.CompletedTask;

    /// <summary>Stops the node and waits for its background tasks.</summary>
    public async ValueTask LeaveAsync()
    {
        _ = _entered.TrySetCanceled();
        if (_part is { } runtime)
        {
            await runtime.DisposeAsync();
        }
    }
}
