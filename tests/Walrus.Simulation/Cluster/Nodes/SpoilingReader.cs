using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Testing.Faults;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Overwrites a read buffer when it is released. That exposes a use after release, even if the memory is not reused soon.
/// </summary>
internal sealed class SpoilingReader(IPartitionReader right) : ReaderInFront(right)
{
    public override async ValueTask<PartitionRead> LendAsync(
        PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken)
    {
        PartitionRead read = await base.LendAsync(partition, from, bytesMax, cancellationToken);
        return read.Buffer is { } lent
            ? read with
            {
                Buffer = new PooledValues(new SpoiledMemory(read.Entries.Select(entry => entry.Value), lent.Release), lent.Bytes),
            }
            : read;
    }
}
