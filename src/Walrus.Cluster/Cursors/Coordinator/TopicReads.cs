using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Reads partitions of a topic for a cursor or a group. A slow partition, usually one whose replicas do not answer, does not hold up the others: its read
/// continues in the background, and the next call finds the result. A partition that does answer, only late, is waited for longer from then on; otherwise its
/// end would never be seen. Not thread-safe.
/// </summary>
internal sealed class TopicReads(CursorOwnership owner, TopicId topic, bool areLent)
{
    private readonly Dictionary<PartitionNumber, (Offset At, Task<PartitionRead> Read)> _late = [];
    private readonly HashSet<PartitionNumber> _slow = []; // They answer, but late.

    /// <summary>What a partition has from <paramref name="at"/> on; unavailable, too, when that is not known soon.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<PartitionRead> ReadAsync(PartitionNumber partition, Offset at, int bytesMax, CancellationToken cancellationToken)
    {
        if (_late.TryGetValue(partition, out (Offset At, Task<PartitionRead> Read) late))
        {
            if (!late.Read.IsCompleted)
            {
                return IsLate(partition);
            }

            _late.Remove(partition);
            PartitionRead brought = await late.Read;
            if (brought.Fate != ReadFate.Unavailable)
            {
                _slow.Add(partition);
            }

            if (late.At == at && brought.Fate != ReadFate.AtEnd)
            {
                return brought; // There may be more than at the end of then; whether it still counts, PartitionRead.Newest tells.
            }

            brought.Lent?.LetGo();
        }

        TimeSpan patience = _slow.Contains(partition) ? Limits.SlowPartitionReadPatience : Limits.PartitionReadPatience;
        Task<PartitionRead> read = ReadOnceAsync(partition, at, owner.Parts.Budget.ReadBytes(bytesMax), cancellationToken).AsTask();
        if (read.IsCompleted || owner.Parts.View.State.FindTopic(topic) is { Partitions.Length: 1 })
        {
            return await read;
        }

        long began = owner.Parts.Time.GetTimestamp();
        try
        {
            PartitionRead brought = await read.WaitAsync(patience, owner.Parts.Time, cancellationToken);
            if (owner.Parts.Time.GetElapsedTime(began) < Limits.PartitionReadPatience)
            {
                _slow.Remove(partition);
            }

            return brought;
        }
        catch (TimeoutException)
        {
            _slow.Remove(partition);
            _late.Add(partition, (at, read));
            return IsLate(partition);
        }
    }

    /// <summary>One read, however long it takes. May be called at any time.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<PartitionRead> ReadOnceAsync(PartitionNumber partition, Offset at, int bytesMax, CancellationToken cancellationToken)
    {
        try
        {
            PartitionId id = new(topic, partition);
            return await (areLent ? owner.Parts.Reader.LendAsync(id, at, bytesMax, cancellationToken) : owner.Parts.Reader.ReadAsync(id, at, bytesMax, cancellationToken));
        }
        catch (StorageException e)
        {
            return new PartitionRead(ReadFate.Unavailable, [], default, e.Message);
        }
    }

    /// <summary>Discards the results of late reads.</summary>
    public void Clear()
    {
        foreach ((_, Task<PartitionRead> read) in _late.Values)
        {
            _ = LetGoAsync(read);
        }

        _late.Clear();
    }

    private static PartitionRead IsLate(PartitionNumber partition) => new(ReadFate.Unavailable, [], default, $"partition {partition} has not answered yet");

    private static async Task LetGoAsync(Task<PartitionRead> read)
    {
        await read.Quietly();
        if (read.IsCompletedSuccessfully)
        {
            (await read).Lent?.LetGo();
        }
    }
}
