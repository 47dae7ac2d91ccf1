using System.Buffers;
using Walrus.Cluster;

namespace Walrus.Simulation.Cluster;

/// <summary>A leader for whose followers too much waits now and then, so that it refuses an entry and takes the next one.</summary>
internal sealed class BusyNowAndThen(IPartitionAppender right, Random chance) : AppenderInFront(right)
{
    private const double Refusals = 0.03;

    public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value) =>
        chance.NextDouble() < Refusals ? ValueTask.FromResult(new AppendOutcome(AppendStatus.Busy)) : base.AppendAsync(partition, value);
}
