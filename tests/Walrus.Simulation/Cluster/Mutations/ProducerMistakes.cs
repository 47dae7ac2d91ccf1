using System.Buffers;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>A leader appends batches without checking their producer IDs and sequence numbers.</summary>
internal sealed class AppendsRetriesAgain : Mistake
{
    public override IPartitionAppender Appender(IPartitionAppender right, NodeSetting node) => new Front(right);

    private sealed class Front(IPartitionAppender right) : AppenderInFront(right)
    {
        public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in SequencedEntries entries)
        {
            // All appends start before any is awaited, so the records are contiguous, as in a batch.
            List<Task<AppendOutcome>> appends = [];
            int at = 0;
            foreach (int length in entries.Lengths.Span)
            {
                appends.Add(Right.AppendAsync(partition, new ReadOnlySequence<byte>(entries.Values.Slice(at, length))).AsTask());
                at += length;
            }

            return FirstAsync(appends);
        }

        private static async ValueTask<AppendOutcome> FirstAsync(List<Task<AppendOutcome>> appends)
        {
            AppendOutcome? first = null;
            foreach (Task<AppendOutcome> append in appends)
            {
                AppendOutcome outcome = await append;
                first ??= outcome;
                first = outcome.Status == AppendStatus.Acknowledged ? first : outcome;
            }

            return first!.Value;
        }
    }
}

