using System.Buffers;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>A leader that sometimes rejects one record, as under backpressure from its followers, and accepts the next.</summary>
internal sealed class BusyNowAndThen(IPartitionAppender right, Random chance) : AppenderInFront(right)
{
    private const double Refusals = 0.03;

    public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value) =>
        chance.NextDouble() < Refusals ? ValueTask.FromResult(new AppendOutcome(AppendStatus.Busy)) : base.AppendAsync(partition, value);
}
