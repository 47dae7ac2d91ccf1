using Walrus.Storage;

namespace Walrus.Broker.Faults;

/// <summary>
/// The fault injection hooks for one run of a <see cref="WalrusCluster"/> node. All nodes share the links and the errors.
/// </summary>
internal sealed record NodeFaults(int Node, LinkSwitch Links, InjectedErrors Errors)
{
    public DiskFaults Disk { get; } = new();
}
