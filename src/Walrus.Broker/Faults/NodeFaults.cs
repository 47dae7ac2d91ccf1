using Walrus.Storage;

namespace Walrus.Broker.Faults;

/// <summary>
/// The fault injection hooks of a <see cref="WalrusCluster"/> node, recreated at each start. All nodes share the simulated network links
/// and the queue of injected errors.
/// </summary>
internal sealed record NodeFaults(int Node, LinkSwitch Links, InjectedErrors Errors)
{
    public DiskFaults Disk { get; } = new();
}
