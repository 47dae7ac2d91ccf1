using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>Wraps a node's reader, and forwards every call that an injected bug does not override.</summary>
internal class ReaderInFront(IPartitionReader right) : IPartitionReader
{
    public virtual ValueTask<PartitionRead> ReadAsync(
        PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        right.ReadAsync(partition, from, bytesMax, cancellationToken);

    public virtual ValueTask<PartitionRead> LendAsync(
        PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        right.LendAsync(partition, from, bytesMax, cancellationToken);

    public virtual ValueTask<PartitionRead> ReadSegmentAsync(
        SegmentId segment, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        right.ReadSegmentAsync(segment, from, bytesMax, cancellationToken);

    public IPartitionWatch Watch() => right.Watch();
}
