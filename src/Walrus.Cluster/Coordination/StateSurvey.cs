using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Finds out what the records of an internal partition come to, for those that only want to know: from any node, beside the partition's owner. What was
/// acknowledged before it is asked is in the answer.
/// </summary>
/// <param name="reader">Reads the partition.</param>
/// <param name="view">Which segments there are.</param>
public sealed class StateSurvey(IPartitionReader reader, IClusterView view)
{
    private const int AttemptsMax = 5;

    /// <summary>The state up to the present end; null with a reason when it cannot be had at the moment.</summary>
    /// <param name="partition">Of an internal topic.</param>
    /// <param name="newState">A state without records; true when the partition's first one comes next.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<(TState? State, string? Problem)> ReadAsync<TState>(PartitionId partition, Func<bool, TState> newState, CancellationToken cancellationToken)
        where TState : class, IPartitionState
    {
        string? problem = null;
        for (int attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (view.State.FindPartition(partition) is not { } chain)
            {
                return (null, $"partition {partition} does not exist");
            }

            TState state = newState(chain.First.Number == SegmentNumber.First);
            problem = await ReplayAsync(state, partition, chain.Start, cancellationToken);
            if (problem is null)
            {
                return (state, null);
            }
        }

        return (null, problem); // Its owner gave up what was read, each time, or it cannot be read.
    }

    private async Task<string?> ReplayAsync(IPartitionState state, PartitionId partition, Offset from, CancellationToken cancellationToken)
    {
        while (true)
        {
            PartitionRead read = await reader.ReadAsync(partition, from, Limits.CursorLoadReadBytes, cancellationToken);
            if (read.Fate == ReadFate.AtEnd)
            {
                return state.IsWhole ? null : "no complete snapshot is left";
            }

            if (read.Fate != ReadFate.Entries)
            {
                return $"partition {partition} cannot be read at {from}: {read.Reason ?? read.Fate.ToString()}";
            }

            foreach (Entry entry in read.Entries)
            {
                if (view.State.FindPartition(partition)?.At(entry.Offset) is not { } segment || !state.TryApply(segment.Number, entry.Value))
                {
                    return $"partition {partition} has no valid record at {entry.Offset}";
                }

                from = entry.Offset.Next;
            }
        }
    }
}
