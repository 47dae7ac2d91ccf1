using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Rebuilds a read-only copy of coordinator state on any node. The result includes every write acknowledged before the call.
/// </summary>
public sealed class CoordinatorStateReader(IPartitionReader reader, IClusterView view)
{
    private const int AttemptsMax = 5;

    /// <summary>
    /// Rebuilds the state by replaying the partition to its end. If the partition is unreadable, returns a null state and the reason.
    /// <paramref name="newState"/> creates an empty state, and its argument is true if replay starts at the partition's first record.
    /// </summary>
    public Task<(TState? State, string? Problem)> ReadAsync<TState>(
        PartitionId partition, Func<bool, TState> newState, CancellationToken cancellationToken)
        where TState : class, IPartitionState => ReadAsync(partition, end: null, newState, cancellationToken);

    /// <summary>Rebuilds the state from exactly the records below <paramref name="end"/>, or from all records if it is null.</summary>
    internal async Task<(TState? State, string? Problem)> ReadAsync<TState>(
        PartitionId partition, Offset? end, Func<bool, TState> newState, CancellationToken cancellationToken)
        where TState : class, IPartitionState
    {
        string? problem = null;
        for (int attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (view.State.FindPartition(partition) is not { } metadata)
            {
                return (null, $"partition {partition} does not exist");
            }

            TState state = newState(metadata.First.Number == SegmentNumber.First);
            problem = await ReplayAsync(state, partition, metadata.Start, end, cancellationToken);
            if (problem is null)
            {
                return (state, null);
            }
        }

        return (null, problem); // Every attempt failed to read or raced with a trim.
    }

    private async Task<string?> ReplayAsync(
        IPartitionState state, PartitionId partition, Offset from, Offset? end, CancellationToken cancellationToken)
    {
        while (end is null || from < end)
        {
            PartitionRead read = await reader.ReadAsync(partition, from, PartitionReader.CursorLoadReadBytes, cancellationToken);
            if (read.Status == PartitionReadStatus.AtEnd && end is null)
            {
                break;
            }

            if (read.Status != PartitionReadStatus.Entries)
            {
                return $"partition {partition} cannot be read at offset {from}: {read.Reason ?? read.Status.ToString()}";
            }

            foreach (Entry entry in read.Entries.TakeWhile(entry => end is null || entry.Offset < end))
            {
                if (view.State.FindPartition(partition)?.At(entry.Offset) is not { } segment
                    || !state.TryApply(segment.Number, entry.Value))
                {
                    return $"partition {partition} has a corrupt coordinator record at offset {entry.Offset}";
                }
            }

            from = read.Entries[^1].Offset.Next;
        }

        return state.IsWhole ? null : "the consumer groups cannot be loaded: the offsets topic has no complete snapshot of them";
    }
}
