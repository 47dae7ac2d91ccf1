using Walrus.Cluster;
using Walrus.Testing.Faults;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Spoils values that are lent once they are given back: a reader of them is found out, also when nobody else uses their memory soon.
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
