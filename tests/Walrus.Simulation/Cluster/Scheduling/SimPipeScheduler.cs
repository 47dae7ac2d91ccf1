using System.IO.Pipelines;

namespace Walrus.Simulation.Cluster;

/// <summary>Runs a pipe's continuations on an actor's scheduler.</summary>
internal sealed class SimPipeScheduler(SimScheduler owner) : PipeScheduler
{
    /// <inheritdoc/>
    public override void Schedule(Action<object?> action, object? state) => owner.Post(action, state);
}
