using System.Diagnostics;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Assertions on replicated state that run in production. A node that continued after a violation could acknowledge or serve wrong
/// records, whereas a node that stops causes only a failover. Thread-safe.
/// </summary>
internal sealed class ReplicationInvariants
{
    private readonly TaskCompletionSource _broken = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Fails at the first violation, even if the caller that found it swallows the exception.</summary>
    public Task Broken => _broken.Task;

    /// <summary>Fails the node unless the condition holds.</summary>
    /// <exception cref="UnreachableException">The condition is false.</exception>
    public void Require(bool condition, string invariant) => Require(this, condition, invariant);

    /// <summary>Like the other overload. Without a <paramref name="node"/>, as in a model checker, it only throws.</summary>
    public static void Require(ReplicationInvariants? node, bool condition, string invariant)
    {
        if (!condition)
        {
            UnreachableException violation = new($"Broken invariant: {invariant}.");
            _ = node?._broken.TrySetException(violation);
            throw violation;
        }
    }
}
