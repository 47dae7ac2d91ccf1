using Walrus.Storage;

namespace Walrus.Broker.Faults;

/// <summary>What a <see cref="WalrusCluster"/> does to one of its nodes in one of its lives.</summary>
/// <param name="Node">Its number.</param>
/// <param name="Links">The ways between the nodes, which all share.</param>
/// <param name="Errors">What clients are answered, which all share.</param>
internal sealed record NodeFaults(int Node, LinkSwitch Links, InjectedErrors Errors)
{
    /// <summary>The node's disk.</summary>
    public DiskFaults Disk { get; } = new();
}
